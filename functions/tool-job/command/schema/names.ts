import type { CatalogObject } from '../../../../shared/platform/postgres/catalog/objects.ts';

export type Mask = (text: string) => string;

/** A catalog's objects by id. */
export type Objects = ReadonlyMap<string | null, CatalogObject>;

/** Without quotes, the table `a.b` would read as a column. */
const quoted = (name: string): string => (/[."\s]/.test(name) ? `"${name.replaceAll('"', '""')}"` : name);

export const withoutPublic = (types: string): string => types.replace(/(^|\(|, )public\./g, '$1');

/** As in `billing.invoices.total`. Masks each part first, because quoting would hide a secret from the mask. */
export function fullName(object: CatalogObject, objects: Objects, mask: Mask): string {
  const signature = object.kind === 'function' ? `(${withoutPublic(mask(object.arguments))})` : '';
  const own = `${quoted(mask(object.name))}${signature}`;
  const within = objects.get(object.within);
  if (!within || (within.kind === 'schema' && within.name === 'public')) return own;
  return `${fullName(within, objects, mask)}.${own}`;
}
