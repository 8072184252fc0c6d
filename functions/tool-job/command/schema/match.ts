/** Finds each object of one snapshot in the other. */

import type { CatalogObject } from '../../../../shared/platform/postgres/catalog/objects.ts';
import type { After, Before } from '../../../../shared/platform/postgres/catalog/snapshot.ts';
import { fullName, type Objects } from './names.ts';

/** One object. Only a dropped one lacks `now`, and only a new one lacks `was`. */
export type Pair =
  | { readonly was: CatalogObject; readonly now?: undefined }
  | { readonly was?: undefined; readonly now: CatalogObject }
  | { readonly was: CatalogObject; readonly now: CatalogObject };

export interface Matched {
  readonly pairs: readonly Pair[];
  readonly was: Objects;
  readonly now: Objects;
  /** Both ways: an object in the other snapshot. */
  readonly partners: ReadonlyMap<CatalogObject, CatalogObject>;
}

/** Dropping one of these loses rows or a counter, even if another takes its name. */
const holdsState = ({ kind }: CatalogObject): boolean => kind === 'table' || kind === 'column' || kind === 'sequence';

const byId = (objects: readonly CatalogObject[]): Objects => new Map(objects.map((object) => [object.id, object]));

/** By id, and then by name, because a column's new type gives its indexes and constraints new ids. */
export function matchObjects(before: Before, after: After): Matched {
  const [was, now] = [byId(before.objects), byId(after.objects)];
  const partners = new Map<CatalogObject, CatalogObject>();
  const pair = (old: CatalogObject, current: CatalogObject | undefined): void => {
    if (current && !partners.has(current)) partners.set(old, current).set(current, old);
  };
  if (before.database === after.database) for (const old of before.objects) pair(old, now.get(old.id));

  const unmatched = (objects: readonly CatalogObject[]): CatalogObject[] =>
    objects.filter((object) => !partners.has(object) && !holdsState(object));
  function keyOf(object: CatalogObject, objects: Objects): string {
    const within = objects.get(object.within);
    // Its table may have been renamed.
    const place = within && (partners.has(within) ? within.id : fullName(within, objects, String));
    return JSON.stringify([object.kind, place, object.name, object.kind === 'function' && object.arguments]);
  }
  const added = new Map(unmatched(after.objects).map((object) => [keyOf(object, now), object]));
  const dropped = unmatched(before.objects).map((object) => [keyOf(object, was), object] as const);
  for (const [key, old] of dropped) pair(old, added.get(key));

  const pairs = [
    ...before.objects.map((old): Pair => {
      const current = partners.get(old);
      return current ? { was: old, now: current } : { was: old };
    }),
    ...after.objects.filter((object) => !partners.has(object)).map((object) => ({ now: object })),
  ];
  return { pairs, was, now, partners };
}
