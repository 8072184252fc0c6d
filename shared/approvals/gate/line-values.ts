/** The values in a plan file's lines, as digests that do not depend on how they are typed or ordered. */

import { canonicalJson } from '../../json/canonical-json.ts';
import type { ActiveLine } from '../../model/config/plan.ts';
import { declaredMark, digestOf, removalMark } from './refused-values.ts';

const isMap = (value: unknown): value is object => typeof value === 'object' && value !== null && !Array.isArray(value);

/** A provider gets the same text for `0` and `"0"`. */
const textOf = (value: unknown): string => (typeof value === 'object' ? canonicalJson(value) : String(value));

/** An item's contents count for the whole list, and for the item that its plain members name, such as the rule of one port. */
function pathsInto(item: unknown, path: readonly string[]): string[][] {
  const names = Object.entries(isMap(item) ? item : {}).filter(([, member]) => typeof member !== 'object');
  const isNested = isMap(item) && names.length < Object.keys(item).length;
  return [[...path, '[]'], ...(isNested ? [[...path, canonicalJson(Object.fromEntries(names))]] : [])];
}

/** A list's item has no position. It is a value, and so is everything inside it. */
function leavesOf(value: unknown, path: readonly string[]): string[] {
  if (isMap(value)) return Object.entries(value).flatMap(([key, member]) => leavesOf(member, [...path, key]));
  if (!Array.isArray(value)) return [digestOf(...path, textOf(value))];
  const items = value.flatMap((one) => [
    digestOf(...path, '[]', textOf(one)),
    ...pathsInto(one, path).flatMap((inner) => leavesOf(one, inner)),
  ]);
  return [digestOf(...path, textOf(value)), ...items];
}

/** Each parameter by itself, and each member of a map together with the provider and parameters that say where it goes. */
export function valuesIn(lines: readonly ActiveLine[]): string[] {
  return lines.flatMap(({ adapter, op, provider, params }) => {
    const [maps, plain] = [true, false].map((wanted) =>
      Object.fromEntries(Object.entries(params).filter(([, value]) => isMap(value) === wanted)),
    );
    const placed = leavesOf(maps, [adapter, op, canonicalJson([provider, plain])]);
    return [...leavesOf(params, [adapter, op]).map((one) => `${declaredMark}${one}`), ...placed];
  });
}

/** The members of maps, whatever their values, and the items of lists. */
function partsOf(value: unknown, path: readonly string[]): string[] {
  if (isMap(value))
    return Object.entries(value).flatMap(([key, member]) => [
      digestOf(...path, key),
      ...partsOf(member, [...path, key]),
    ]);
  if (!Array.isArray(value)) return [];
  return value.flatMap((one) => [
    digestOf(...path, '[]', textOf(one)),
    ...pathsInto(one, path).flatMap((inner) => partsOf(one, inner)),
  ]);
}

/** What the lines have lost since their earlier form. */
export function removedFrom(earlier: readonly ActiveLine[], lines: readonly ActiveLine[]): string[] {
  return lines.flatMap(({ id, adapter, op, params }) => {
    const kept = new Set(partsOf(params, [adapter, op]));
    const before = partsOf(earlier.find((one) => one.id === id)?.params, [adapter, op]);
    return before.filter((one) => !kept.has(one)).map((one) => `${removalMark}${one}`);
  });
}
