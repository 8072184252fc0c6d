import type { ShownValue } from '../../model/op/value.ts';
import { plain } from './escape.ts';
import { showLiteral } from './literal.ts';

/** The old or new value of a change: a visible `literal`, or a placeholder (`mark`). */
type ValueDisplay = { readonly literal: string } | { readonly mark: string };

/** A placeholder can contain a line id, so the caller must escape it. */
function displayOf(shown: ShownValue): ValueDisplay {
  switch (shown.state) {
    case 'literal':
      return { literal: String(shown.value) };
    case 'secret':
      return { mark: '(secret)' };
    case 'sensitive':
      return { mark: shown.ref === undefined ? '(sensitive)' : `(sensitive ← ${shown.ref})` };
    case 'pending':
      return { mark: `(pending ← ${shown.ref})` };
    case 'kept':
      return { mark: '(unchanged)' };
    case 'absent':
      return { mark: '(none)' };
    case 'unshown':
      return { mark: shown.unknown ? '(known after apply)' : '(not shown)' };
  }
}

/** Formats a value as plain text. Literals are quoted, so they cannot imitate a placeholder. */
export function shownValueText(shown: ShownValue, other?: ShownValue, longest = 200): string {
  const display = displayOf(shown);
  if ('mark' in display) return plain(display.mark);
  const { quoted, note } = showLiteral(display.literal, longest);
  return quoted + note + typeNote(shown, other);
}

/** Whether both sides would show the same placeholder. All that is known then is that the value changes. */
export function isHiddenPair(before: ShownValue, after: ShownValue): boolean {
  const [left, right] = [displayOf(before), displayOf(after)];
  return 'mark' in left && 'mark' in right && left.mark === right.mark;
}

/** For example `"a" → "b"`, `changed (not shown)` or `"a" (unchanged)`. @param show formats one value for the channel. */
export function pairText(
  before: ShownValue,
  after: ShownValue,
  show: (shown: ShownValue, other: ShownValue) => string = shownValueText,
): string {
  if (isHiddenPair(before, after)) return `changed ${show(after, before)}`;
  const isSame = before.state === 'literal' && after.state === 'literal' && before.value === after.value;
  return isSame ? `${show(after, before)} (unchanged)` : `${show(before, after)} → ${show(after, before)}`;
}

/** A channel's formatters for literals and placeholders. Both must escape their input. */
export interface ValueMarkup {
  readonly code: (text: string, longest: number) => string;
  readonly mark: (text: string) => string;
  readonly longest: number;
}

/** Formats the old or new value of a change for a channel. @param other the opposite value. */
export function shownValueMarkup(shown: ShownValue, other: ShownValue, { code, mark, longest }: ValueMarkup): string {
  const display = displayOf(shown);
  if ('mark' in display) return mark(display.mark);
  const { bare, note } = showLiteral(display.literal, longest);
  return code(bare, bare.length) + note + typeNote(shown, other);
}

/** Names the type when two values differ only in type, such as `5` and `"5"`. */
function typeNote(shown: ShownValue, other: ShownValue | undefined): string {
  if (shown.state !== 'literal' || other?.state !== 'literal') return '';
  return shown.value !== other.value && String(shown.value) === String(other.value) ? ` (${typeof shown.value})` : '';
}
