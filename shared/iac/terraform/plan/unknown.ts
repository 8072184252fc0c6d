import { markAt } from '../../../drift/readers/parsing/sensitive-marks.ts';
import type { AttributePath } from '../../../json/attribute-path.ts';
import { isList, isMap, type Json } from '../../../json/json-value.ts';

/** Prunes a plan's `after_unknown` tree to its unknown parts. Returns undefined if everything is known. */
export function unknownIn(marks: Json | undefined): Json | undefined {
  if (marks === true) return true;
  if (isList(marks)) {
    const parts = marks.map((mark) => unknownIn(mark) ?? false);
    return parts.some((part) => part !== false) ? parts : undefined;
  }
  if (!isMap(marks)) return undefined;
  const parts = Object.entries(marks).flatMap(([key, mark]) => {
    const part = unknownIn(mark);
    return part === undefined ? [] : [[key, part] as const];
  });
  return parts.length === 0 ? undefined : Object.fromEntries(parts);
}

/** Whether the value at this path is known only after the apply. */
export const isUnknown = (marks: Json | undefined, path: AttributePath): boolean => markAt(marks, path) === true;
