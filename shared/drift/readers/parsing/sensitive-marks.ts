import type { AttributePath } from '../../../json/attribute-path.ts';
import { isList, isMap, type Json, memberOf } from '../../../json/json-value.ts';
import type { Masking } from '../../format/masking.ts';

/** Registers the sensitive parts of `value`. `marks` mirrors the value's shape, with `true` for each sensitive subtree. */
export function markSensitive(masking: Pick<Masking, 'mark'>, value: Json | undefined, marks: Json | undefined): void {
  if (marks === true) masking.mark(value);
  else if (isList(marks) && isList(value))
    for (const [index, mark] of marks.entries()) markSensitive(masking, value[index], mark);
  else if (isMap(marks) && isMap(value))
    for (const [key, mark] of Object.entries(marks)) markSensitive(masking, memberOf(value, key), mark);
}

/** Whether the value at this path, or any part of it, is marked. */
export const isMarked = (marks: Json | undefined, path: AttributePath): boolean => holdsMark(markAt(marks, path));

/** Returns the marks at this path, or `true` if an ancestor is marked. */
export function markAt(marks: Json | undefined, path: AttributePath): Json | undefined {
  let mark = marks;
  for (const step of path) {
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
