/** Finds parts, such as a role's inline policies, in a pulled state. */
import { type Instance, managedBy, mirrorsOf, partsOf } from '../../../drift/readers/refresh/parts.ts';
import type { AttributeUses } from '../../../drift/readers/refresh/refreshed.ts';
import { isPlainMap, type JsonMap } from '../../../json/json-value.ts';

interface StateBlock {
  readonly module?: string | undefined;
  readonly mode: string;
  readonly type: string;
  readonly name: string;
  readonly instances: readonly Readonly<Record<string, unknown>>[];
}

export const instancesIn = (blocks: readonly StateBlock[]): (Instance & { readonly block: string })[] =>
  blocks.flatMap(({ module, mode, type, name, instances }) =>
    instances.flatMap(({ attributes }) =>
      mode === 'managed' && isPlainMap(attributes)
        ? [{ block: `${module ? `${module}.` : ''}${type}.${name}`, type, values: attributes as JsonMap }]
        : [],
    ),
  );

/** Whether the state has recorded a part that none of its resources declares. The tool reports no drift for that. */
export function hasUndeclaredParts(blocks: readonly StateBlock[], uses: AttributeUses): boolean {
  const instances = instancesIn(blocks);
  const managed = new Set(instances.flatMap(managedBy).map(({ id }) => id));
  return instances.some(({ block, type, values }) =>
    mirrorsOf(type).some(
      (mirror) =>
        mirror.madeBy === 'user' &&
        [...partsOf(mirror, values)].some(([id, part]) => !managed.has(id) && !mirror.isDefault?.(part)) &&
        uses(block, mirror.attribute) === 'omits',
    ),
  );
}
