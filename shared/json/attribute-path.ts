import { isList, isMap, type Json, jsonEquals, memberOf, tryParseJson } from './json-value.ts';

/** A path into a JSON value, as object keys and list indexes. */
export type AttributePath = readonly (string | number)[];

/** Formats a path as `a.b`, `a["b.c"]` or `a[0]`. */
export function formatAttributePath(segments: AttributePath): string {
  return segments
    .map((step, index) => {
      if (typeof step === 'number') return `[${step}]`;
      if (!/^[A-Za-z_$][\w$-]*$/.test(step)) return `[${JSON.stringify(step)}]`;
      return index === 0 ? step : `.${step}`;
    })
    .join('');
}

/** Returns undefined for an invalid path. chant's `Tags[#demo]`, an item named by its key, has the step `#demo`. */
export function parseAttributePath(path: string): AttributePath | undefined {
  const segments: (string | number)[] = [];
  const step = /(?:^|(?<=.)\.)([^.[\]"]+)|\[(\d{1,9})\]|\[("(?:[^"\\]|\\.)*")\]|\[(#.*?)\](?=$|[.[])/sy;
  while (step.lastIndex < path.length) {
    const found = step.exec(path);
    if (found === null) return undefined;
    const [, plain, position, quoted, keyed] = found;
    if (quoted === undefined) segments.push(position === undefined ? (plain ?? keyed ?? '') : Number(position));
    else {
      const key = tryParseJson(quoted) as string | undefined;
      if (key === undefined) return undefined;
      segments.push(key);
    }
  }
  return segments.length === 0 ? undefined : segments;
}

/** Like `parseAttributePath`. `[*]` becomes the step `*`, which stands for every item or key. */
export const parseFieldPattern = (path: string): AttributePath | undefined =>
  parseAttributePath(path.replaceAll('[*]', '["*"]'));

export function valueAt(value: Json | undefined, segments: AttributePath): Json | undefined {
  let found = value;
  for (const step of segments) {
    if (typeof step === 'number' && isList(found)) found = found[step];
    else if (isMap(found)) found = memberOf(found, String(step));
    else return undefined;
  }
  return found;
}

/** A difference between two values, at the deepest path (`segments`) where they can be compared. */
export interface Difference {
  readonly segments: AttributePath;
  readonly before: Json | undefined;
  readonly after: Json | undefined;
}

export function differences(
  before: Json | undefined,
  after: Json | undefined,
  segments: AttributePath = [],
): Difference[] {
  if (isMap(before) && isMap(after)) {
    const keys = [...new Set([...Object.keys(before), ...Object.keys(after)])];
    return keys.flatMap((key) => differences(memberOf(before, key), memberOf(after, key), [...segments, key]));
  }
  if (isList(before) && isList(after)) {
    const length = Math.max(before.length, after.length);
    return Array.from({ length }).flatMap((_, index) => differences(before[index], after[index], [...segments, index]));
  }
  return jsonEquals(before, after) ? [] : [{ segments, before, after }];
}
