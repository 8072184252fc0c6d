import { isList, isMap, type Json, jsonEquals, memberOf } from './json.ts';

/** A path into a JSON value, as object keys and list indexes. */
export type AttributePath = readonly (string | number)[];

/** Formats a path as `a.b`, `a["b.c"]` or `a[0]`. */
export function formatAttributePath(way: AttributePath): string {
  return way
    .map((step, index) => {
      if (typeof step === 'number') return `[${step}]`;
      if (!/^[A-Za-z_$][\w$-]*$/.test(step)) return `[${JSON.stringify(step)}]`;
      return index === 0 ? step : `.${step}`;
    })
    .join('');
}

/** Returns undefined for an invalid path. */
export function parseAttributePath(path: string): AttributePath | undefined {
  const way: (string | number)[] = [];
  const step = /(?:^|(?<=.)\.)([^.[\]"]+)|\[(\d{1,9})\]|\[("(?:[^"\\]|\\.)*")\]/sy;
  while (step.lastIndex < path.length) {
    const found = step.exec(path);
    if (found === null) return undefined;
    const [, plain, position, quoted] = found;
    if (quoted === undefined) way.push(position === undefined ? (plain ?? '') : Number(position));
    else {
      const key = keyIn(quoted);
      if (key === undefined) return undefined;
      way.push(key);
    }
  }
  return way.length === 0 ? undefined : way;
}

function keyIn(quoted: string): string | undefined {
  try {
    return JSON.parse(quoted) as string;
  } catch {
    return undefined;
  }
}

export function valueAt(value: Json | undefined, way: AttributePath): Json | undefined {
  let found = value;
  for (const step of way) {
    if (typeof step === 'number' && isList(found)) found = found[step];
    else if (isMap(found)) found = memberOf(found, String(step));
    else return undefined;
  }
  return found;
}

/** A difference between two values, at the deepest path (`way`) where they can be compared. */
export interface Difference {
  readonly way: AttributePath;
  readonly before: Json | undefined;
  readonly after: Json | undefined;
}

export function differences(before: Json | undefined, after: Json | undefined, way: AttributePath = []): Difference[] {
  if (isMap(before) && isMap(after)) {
    const keys = [...new Set([...Object.keys(before), ...Object.keys(after)])];
    return keys.flatMap((key) => differences(memberOf(before, key), memberOf(after, key), [...way, key]));
  }
  if (isList(before) && isList(after)) {
    const length = Math.max(before.length, after.length);
    return Array.from({ length }).flatMap((_, index) => differences(before[index], after[index], [...way, index]));
  }
  return jsonEquals(before, after) ? [] : [{ way, before, after }];
}
