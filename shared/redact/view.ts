/** Decoded text with a mapping back to offsets in the original. */
export interface View {
  readonly text: string;
  /** Start offset in the original of the decoded character at `at`. */
  startOf(at: number): number;
  /** Exclusive end offset in the original of the decoded character at `at`. */
  endOf(at: number): number;
  /** Moves an original offset back to the start of the escape sequence that contains it, if any. */
  whole(place: number): number;
  /** Decoded offset of the first removed separator between `start` and `end`. */
  breakIn(start: number, end: number): number | undefined;
}

export const asItIs = (text: string): View => ({
  text,
  startOf: (at) => at,
  endOf: (at) => at + 1,
  whole: (place) => place,
  breakIn: () => undefined,
});

/** Maps the range `at`..`to` in the decoded text to `from`..`until` in the base text. */
interface Undone {
  readonly at: number;
  readonly to: number;
  readonly from: number;
  readonly until: number;
}

/**
 * Replaces each match of `pattern` with the result of `decode`: undefined keeps the match, and an empty string removes it as a separator.
 * Returns undefined if nothing was replaced.
 */
export function undone(under: View, pattern: RegExp, undo: (match: RegExpExecArray) => string | undefined): View | undefined {
  const marks: Undone[] = [];
  const parts: string[] = [];
  let [copied, length] = [0, 0];
  for (const match of under.text.matchAll(pattern)) {
    const read = undo(match);
    if (read === undefined) continue;
    parts.push(under.text.slice(copied, match.index), read);
    const at = length + match.index - copied;
    copied = match.index + match[0].length;
    length = at + read.length;
    marks.push({ at, to: length, from: match.index, until: copied });
  }
  if (marks.length === 0) return undefined;
  parts.push(under.text.slice(copied));

  /** The last replacement that starts at or before `at`. */
  const markAt = (at: number): Undone | undefined => marks[lastWhere(marks, (mark) => mark.at <= at)];
  /** Maps an offset outside any replacement to the base text. */
  const plain = (at: number, mark: Undone | undefined): number => (mark ? mark.until + at - mark.to : at);

  return {
    text: parts.join(''),
    startOf(at) {
      const mark = markAt(at);
      return under.startOf(mark && at < mark.to ? mark.from : plain(at, mark));
    },
    endOf(at) {
      const mark = markAt(at);
      return under.endOf(mark && at < mark.to ? mark.until - 1 : plain(at, mark));
    },
    whole(place) {
      const around = under.whole(place);
      const mark = marks[lastWhere(marks, ({ from }) => under.startOf(from) < around)];
      return mark && around < under.endOf(mark.until - 1) ? under.startOf(mark.from) : around;
    },
    breakIn(start, end) {
      const mark = marks[lastWhere(marks, ({ at }) => at <= start) + 1];
      return mark && mark.at < end && mark.at === mark.to ? mark.at : undefined;
    },
  };
}

/** Binary search for the last item that satisfies a predicate that holds for a prefix of the list. Returns -1 if none does. */
function lastWhere<T>(things: readonly T[], holds: (thing: T) => boolean): number {
  let [low, high] = [0, things.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (holds(things[middle] as T)) low = middle + 1;
    else high = middle;
  }
  return low - 1;
}
