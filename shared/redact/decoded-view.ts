/** Decoded text with a mapping back to offsets in the original. */
export interface DecodedView {
  readonly text: string;
  /** Start offset in the original of the decoded character at `at`. */
  startOf(at: number): number;
  /** Exclusive end offset in the original of the decoded character at `at`. */
  endOf(at: number): number;
  /** Moves an original offset back to the start of the escape sequence that contains it, if any. */
  alignOffset(offset: number): number;
  /** Decoded offset of the first removed separator between `start` and `end`. */
  breakIn(start: number, end: number): number | undefined;
}

export const identityView = (text: string): DecodedView => ({
  text,
  startOf: (at) => at,
  endOf: (at) => at + 1,
  alignOffset: (offset) => offset,
  breakIn: () => undefined,
});

/** Maps the range `at`..`to` in the decoded text to `from`..`until` in the base text. */
interface Replacement {
  readonly at: number;
  readonly to: number;
  readonly from: number;
  readonly until: number;
}

/**
 * Replaces each match of `pattern` with the result of `decode`: undefined keeps the match, and an empty string removes it as a separator.
 * Returns undefined if nothing was replaced.
 */
export function decodeView(
  base: DecodedView,
  pattern: RegExp,
  decode: (match: RegExpExecArray) => string | undefined,
): DecodedView | undefined {
  const replacements: Replacement[] = [];
  const parts: string[] = [];
  let [copied, length] = [0, 0];
  for (const match of base.text.matchAll(pattern)) {
    const read = decode(match);
    if (read === undefined) continue;
    parts.push(base.text.slice(copied, match.index), read);
    const at = length + match.index - copied;
    copied = match.index + match[0].length;
    length = at + read.length;
    replacements.push({ at, to: length, from: match.index, until: copied });
  }
  if (replacements.length === 0) return undefined;
  parts.push(base.text.slice(copied));

  /** The last replacement that starts at or before `at`. */
  const replacementAt = (at: number): Replacement | undefined =>
    replacements[lastWhere(replacements, (replacement) => replacement.at <= at)];
  /** Maps an offset outside any replacement to the base text. */
  const baseOffset = (at: number, replacement: Replacement | undefined): number =>
    replacement ? replacement.until + at - replacement.to : at;

  return {
    text: parts.join(''),
    startOf(at) {
      const replacement = replacementAt(at);
      return base.startOf(replacement && at < replacement.to ? replacement.from : baseOffset(at, replacement));
    },
    endOf(at) {
      const replacement = replacementAt(at);
      return base.endOf(replacement && at < replacement.to ? replacement.until - 1 : baseOffset(at, replacement));
    },
    alignOffset(offset) {
      const around = base.alignOffset(offset);
      const replacement = replacements[lastWhere(replacements, ({ from }) => base.startOf(from) < around)];
      return replacement && around < base.endOf(replacement.until - 1) ? base.startOf(replacement.from) : around;
    },
    breakIn(start, end) {
      const replacement = replacements[lastWhere(replacements, ({ at }) => at <= start) + 1];
      return replacement && replacement.at < end && replacement.at === replacement.to ? replacement.at : undefined;
    },
  };
}

/** Binary search for the last item that satisfies a predicate that holds for a prefix of the list. Returns -1 if none does. */
function lastWhere<T>(items: readonly T[], predicate: (item: T) => boolean): number {
  let [low, high] = [0, items.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (predicate(items[middle] as T)) low = middle + 1;
    else high = middle;
  }
  return low - 1;
}
