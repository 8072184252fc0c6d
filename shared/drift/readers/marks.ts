import type { Masking } from '../masking.ts';
import { isList, isMap, type Json, memberOf } from './json.ts';
import type { Way } from './paths.ts';

/** Registers the sensitive parts of `value`. `marks` mirrors the value's shape, with `true` for each sensitive subtree. */
export function markBy(masking: Pick<Masking, 'mark'>, value: Json | undefined, marks: Json | undefined): void {
  if (marks === true) masking.mark(value);
  else if (isList(marks) && isList(value)) for (const [index, mark] of marks.entries()) markBy(masking, value[index], mark);
  else if (isMap(marks) && isMap(value)) for (const [key, mark] of Object.entries(marks)) markBy(masking, memberOf(value, key), mark);
}

/** Whether the value at this path, or any part of it, is marked. */
export const isMarked = (marks: Json | undefined, way: Way): boolean => holdsMark(markAt(marks, way));

/** Returns the marks at this path, or `true` if an ancestor is marked. */
export function markAt(marks: Json | undefined, way: Way): Json | undefined {
  let mark = marks;
  for (const step of way) {
    if (mark === true) return true;
    if (isList(mark)) mark = mark[Number(step)];
    else if (isMap(mark)) mark = memberOf(mark, String(step));
    else return undefined;
  }
  return mark;
}

function holdsMark(mark: Json | undefined): boolean {
  if (isList(mark)) return mark.some(holdsMark);
  return mark === true || (isMap(mark) && Object.values(mark).some(holdsMark));
}
