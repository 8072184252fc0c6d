/** The values in a plan file's lines, as digests that do not depend on how they are typed or ordered. */

import { canonicalJson } from '../../json/canonical-json.ts';
import { isPlainMap } from '../../json/json-value.ts';
import type { ActiveLine } from '../../model/config/plan.ts';
import { changesIn, changesOf, placeOf } from './line-changes.ts';
import { declaredMark, digestsOf, removalMark } from './refused-values.ts';

/** A member of a map or an item of a list, at any depth. An item has the path of its list. */
interface Part {
  readonly path: readonly string[];
  readonly value: unknown;
  readonly isItem: boolean;
}

/** A provider gets the same text for `0` and `"0"`. */
const textOf = (value: unknown): string => (typeof value === 'object' ? canonicalJson(value) : String(value));

const isScalar = ([, value]: readonly [string, unknown]): boolean => typeof value !== 'object';

/**
 * What is nested in an item is also listed under each of the item's scalars. So a CIDR in the rule with `port: 22` differs
 * from the same CIDR in the rule with `port: 443`.
 * @param isNamed the path has such a scalar already. A second would multiply the number of parts.
 */
function partsOf(whole: unknown, outer: readonly string[], isNamed = false): Part[] {
  if (isPlainMap(whole))
    return Object.entries(whole).flatMap(([key, value]) => {
      const path = [...outer, key];
      return [{ path, value, isItem: false }, ...partsOf(value, path, isNamed)];
    });
  if (!Array.isArray(whole)) return [];
  return whole.flatMap((value) => {
    const members = isPlainMap(value) && !isNamed ? Object.entries(value) : [];
    const nested = Object.fromEntries(members.filter((one) => !isScalar(one)));
    const named = members
      .filter(isScalar)
      .flatMap(([key, name]) => partsOf(nested, [...outer, key, textOf(name)], true));
    return [{ path: outer, value, isItem: true }, ...partsOf(value, outer, isNamed), ...named];
  });
}

const valuesOf = (whole: unknown, outer: readonly string[]): string[] =>
  digestsOf(
    partsOf(whole, outer)
      .filter(({ value, isItem }) => isItem || !isPlainMap(value))
      .map(({ path, value }) => [...path, textOf(value)]),
  );

const mapsOf = ({ params }: ActiveLine): Record<string, unknown> =>
  Object.fromEntries(Object.entries(params).filter(([, value]) => isPlainMap(value)));

/** Each value without its line's place. Those in maps also with it, which identifies them in another plan. */
export const valuesIn = (lines: readonly ActiveLine[]): string[] =>
  lines.flatMap((line) => [
    ...valuesOf(line.params, [line.adapter, line.op]).map((one) => `${declaredMark}${one}`),
    ...valuesOf(mapsOf(line), [placeOf(line)]),
  ]);

/** What a line can lose: an item, or a member whatever its value. A member that is `null` is lost. */
const contentsOf = ({ params }: ActiveLine): Set<string> =>
  new Set(
    digestsOf(
      partsOf(params, [])
        .filter(({ value }) => value !== null)
        .map(({ path, value, isItem }) => (isItem ? [...path, textOf(value)] : path)),
    ),
  );

/** What the lines have lost since their earlier form. */
export const removedFrom = (earlier: readonly ActiveLine[], lines: readonly ActiveLine[]): string[] =>
  changesOf(removalMark, earlier, lines, (before, line) => {
    const kept = contentsOf(line);
    return before ? [...contentsOf(before)].filter((one) => !kept.has(one)) : [];
  });

/** The refused removals that a plan's writing lines have, whichever commit made them. */
export function removalsIn(
  plan: readonly ActiveLine[],
  writing: ReadonlySet<string>,
  refused: readonly string[],
): string[] {
  const removals = changesIn(removalMark, plan, refused).filter(({ line }) => writing.has(line.id));
  return [...Map.groupBy(removals, ({ line }) => line)].flatMap(([line, own]) => {
    const contents = contentsOf(line);
    return own.filter(({ digest }) => !contents.has(digest)).map(({ value }) => value);
  });
}
