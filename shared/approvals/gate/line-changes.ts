/** A refused change that concerns one line. It names the line by id and by place, so that changing either does not hide it. */

import { canonicalJson } from '../../json/canonical-json.ts';
import { isPlainMap } from '../../json/json-value.ts';
import type { ActiveLine } from '../../model/config/plan.ts';
import { digestOf } from './refused-values.ts';

/** A line's place is what it writes to: its op, its provider and its parameters other than maps, such as `target`. */
export function placeOf({ adapter, op, provider, params }: ActiveLine): string {
  const plain = Object.entries(params).filter(([, value]) => !isPlainMap(value));
  return canonicalJson([adapter, op, provider, Object.fromEntries(plain)]);
}

const shortDigest = (text: string): string => digestOf(text).slice(0, 8);

/** @param differences gives the digests of what has changed in a line. `before` is absent for a new line. */
export function changesOf(
  mark: string,
  earlier: readonly ActiveLine[],
  lines: readonly ActiveLine[],
  differences: (before: ActiveLine | undefined, line: ActiveLine) => readonly string[],
): string[] {
  const gone = earlier.filter(({ id }) => !lines.some((line) => line.id === id));
  return lines.flatMap((line) => {
    const before = earlier.find(({ id }) => id === line.id) ?? gone.find((one) => placeOf(one) === placeOf(line));
    const name = [mark, shortDigest((before ?? line).id), shortDigest(placeOf(line))].join(' ');
    return differences(before, line).map((digest) => `${name} ${digest}`);
  });
}

export interface LineChange {
  /** The entry in the hold's `refused` list. */
  readonly value: string;
  readonly digest: string;
  readonly line: ActiveLine;
}

/** Pairs each refused change with its line. If no line has both its id and its place, with every line that has either. */
export function changesIn(mark: string, plan: readonly ActiveLine[], refused: readonly string[]): LineChange[] {
  const marked = refused.filter((one) => one.startsWith(`${mark} `));
  if (marked.length === 0) return [];
  const named = plan.map((line) => ({ line, id: shortDigest(line.id), place: shortDigest(placeOf(line)) }));
  return marked.flatMap((value) => {
    const [, id, place, digest = ''] = value.split(' ');
    const alike = named.filter((one) => one.id === id || one.place === place);
    const same = alike.find((one) => one.id === id && one.place === place);
    return (same ? [same] : alike).map(({ line }) => ({ value, digest, line }));
  });
}
