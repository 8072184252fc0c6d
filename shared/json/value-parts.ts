/** Splits a JSON value into parts that do not depend on how they are typed or ordered. */

import { canonicalJson } from './canonical-json.ts';
import { isPlainMap } from './json-value.ts';

/** A member of a map or an item of a list, at any depth. An item has the path of its list. */
export interface Part {
  readonly path: readonly string[];
  readonly value: unknown;
  readonly isItem: boolean;
  /**
   * `nested`: it is inside an item, and its path does not say which. `named`: its path includes a scalar of that item.
   * Absent outside items.
   */
  readonly within?: 'nested' | 'named' | undefined;
}

/** Treats `0` and `"0"` as one value, since both reach a provider as the same text. */
const textOf = (value: unknown): string => (typeof value === 'object' ? canonicalJson(value) : String(value));

const isScalar = ([, value]: readonly [string, unknown]): boolean => typeof value !== 'object';

export function partsOf(whole: unknown, outer: readonly string[] = [], within?: Part['within']): Part[] {
  if (isPlainMap(whole))
    return Object.entries(whole).flatMap(([key, value]) => {
      const path = [...outer, key];
      return [{ path, value, isItem: false, within }, ...partsOf(value, path, within)];
    });
  if (!Array.isArray(whole)) return [];
  return whole.flatMap((value) => [{ path: outer, value, isItem: true, within }, ...partsInItem(value, outer, within)]);
}

/**
 * What is nested in an item is also listed under each of the item's scalars. So a CIDR in the rule with `port: 22` differs
 * from the same CIDR in the rule with `port: 443`.
 */
function partsInItem(item: unknown, list: readonly string[], within: Part['within']): Part[] {
  if (!isPlainMap(item)) return partsOf(item, list, within);
  // A pair such as an environment variable: its value means nothing without its name.
  const { name, ...rest } = item;
  if (typeof name === 'string' && 'value' in rest) return partsOf(rest, [...list, name], within);
  // A second scalar in the path would multiply the number of parts.
  if (within === 'named') return partsOf(item, list, within);
  const members = Object.entries(item);
  const nested = Object.fromEntries(members.filter((one) => !isScalar(one)));
  return [
    ...partsOf(item, list, 'nested'),
    ...members.filter(isScalar).flatMap(([key, value]) => partsOf(nested, [...list, key, textOf(value)], 'named')),
  ];
}

/** Each part with its value. A member that is a map counts only through its own members. */
export const valueFacts = (parts: readonly Part[]): string[][] =>
  parts.filter(({ value, isItem }) => isItem || !isPlainMap(value)).map(({ path, value }) => [...path, textOf(value)]);

/** Identifies a part in order to detect its removal: a list's item by its value, and a map's member by its path alone. */
export const contentFact = ({ path, value, isItem }: Part): readonly string[] =>
  isItem ? [...path, textOf(value)] : path;
