/** The values in a plan file's lines, as digests that do not depend on how they are typed or ordered. */

import { canonicalJson } from '../../json/canonical-json.ts';
import { isPlainMap } from '../../json/json-value.ts';
import type { ActiveLine } from '../../model/config/plan.ts';
import { declaredMark, digestOf, removalMark } from './refused-values.ts';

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

/** Numbers each repetition, so that a second copy of a value differs from the first. */
function digestsOf(facts: readonly (readonly string[])[]): string[] {
  const repetitions = Map.groupBy(facts, (fact) => digestOf(...fact));
  return [...repetitions].flatMap(([digest, all]) => all.map((_, n) => (n === 0 ? digest : digestOf(digest, `${n}`))));
}

const valuesOf = (whole: unknown, outer: readonly string[]): string[] =>
  digestsOf(
    partsOf(whole, outer)
      .filter(({ value, isItem }) => isItem || !isPlainMap(value))
      .map(({ path, value }) => [...path, textOf(value)]),
  );

const paramsWhere = ({ params }: ActiveLine, test: (value: unknown) => boolean): Record<string, unknown> =>
  Object.fromEntries(Object.entries(params).filter(([, value]) => test(value)));

/** Where a line's maps go, such as the project and target of its variables. */
const placeOf = (line: ActiveLine): string =>
  canonicalJson([line.adapter, line.op, line.provider, paramsWhere(line, (value) => !isPlainMap(value))]);

/** Each value without its line's place. Those in maps also with it, which identifies them in another plan. */
export const valuesIn = (lines: readonly ActiveLine[]): string[] =>
  lines.flatMap((line) => [
    ...valuesOf(line.params, [line.adapter, line.op]).map((one) => `${declaredMark}${one}`),
    ...valuesOf(paramsWhere(line, isPlainMap), [placeOf(line)]),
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

const shortDigest = (text: string): string => digestOf(text).slice(0, 8);

/** What the lines have lost since their earlier form. Each loss names its line by id and by place. */
export function removedFrom(earlier: readonly ActiveLine[], lines: readonly ActiveLine[]): string[] {
  const gone = earlier.filter(({ id }) => !lines.some((line) => line.id === id));
  return lines.flatMap((line) => {
    const before = earlier.find(({ id }) => id === line.id) ?? gone.find((one) => placeOf(one) === placeOf(line));
    if (!before) return [];
    const [kept, name] = [
      contentsOf(line),
      [removalMark, shortDigest(before.id), shortDigest(placeOf(line))].join(' '),
    ];
    return [...contentsOf(before)].filter((one) => !kept.has(one)).map((one) => `${name} ${one}`);
  });
}

/**
 * The refused removals that a plan's writing lines have, whichever commit made them. If no line has both the id and the
 * place of a removal, it concerns every line that has either.
 */
export function removalsIn(
  plan: readonly ActiveLine[],
  writing: ReadonlySet<string>,
  refused: readonly string[],
): string[] {
  const removals = refused.filter((one) => one.startsWith(removalMark));
  const lines = (removals.length === 0 ? [] : plan).map((line) => ({
    id: shortDigest(line.id),
    place: shortDigest(placeOf(line)),
    contents: writing.has(line.id) ? contentsOf(line) : undefined,
  }));
  return removals.filter((one) => {
    const [, id, place, lost = ''] = one.split(' ');
    const alike = lines.filter((line) => line.id === id || line.place === place);
    const same = alike.find((line) => line.id === id && line.place === place);
    return (same ? [same] : alike).some(({ contents }) => contents && !contents.has(lost));
  });
}
