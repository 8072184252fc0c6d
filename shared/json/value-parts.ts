/** Splits a JSON value into parts that do not depend on how they are typed or ordered. */

import { canonicalJson } from './canonical-json.ts';
import { isPlainMap } from './json-value.ts';

/** A member of a map or an item of a list, at any depth. An item has the path of its list. */
export interface Part {
  readonly path: readonly string[];
  readonly value: unknown;
  readonly isItem: boolean;
  /** Its path includes a scalar of the item that contains it. */
  readonly isNamed: boolean;
}

/** A provider gets the same text for `0` and `"0"`. */
const textOf = (value: unknown): string => (typeof value === 'object' ? canonicalJson(value) : String(value));

const isScalar = ([, value]: readonly [string, unknown]): boolean => typeof value !== 'object';

/**
 * What is nested in an item is also listed under each of the item's scalars. So a CIDR in the rule with `port: 22` differs
 * from the same CIDR in the rule with `port: 443`.
 * @param isNamed the path has such a scalar already. A second would multiply the number of parts.
 */
export function partsOf(whole: unknown, outer: readonly string[] = [], isNamed = false): Part[] {
  if (isPlainMap(whole))
    return Object.entries(whole).flatMap(([key, value]) => {
      const path = [...outer, key];
      return [{ path, value, isItem: false, isNamed }, ...partsOf(value, path, isNamed)];
    });
  if (!Array.isArray(whole)) return [];
  return whole.flatMap((value) => {
    const members = isPlainMap(value) && !isNamed ? Object.entries(value) : [];
    const nested = Object.fromEntries(members.filter((one) => !isScalar(one)));
    const named = members
      .filter(isScalar)
      .flatMap(([key, name]) => partsOf(nested, [...outer, key, textOf(name)], true));
    return [{ path: outer, value, isItem: true, isNamed }, ...partsOf(value, outer, isNamed), ...named];
  });
}

/** Each part with its value. A member that is a map counts only through its own members. */
export const valueFacts = (parts: readonly Part[]): string[][] =>
  parts.filter(({ value, isItem }) => isItem || !isPlainMap(value)).map(({ path, value }) => [...path, textOf(value)]);

/** What can be removed: an item, or a member whatever its value. */
export const contentFact = ({ path, value, isItem }: Part): readonly string[] =>
  isItem ? [...path, textOf(value)] : path;
