import type { Side } from '../../model/op/value.ts';
import { plain } from './escape.ts';
import { showLiteral } from './literal.ts';

/** The old or new value of a change: a visible `literal`, or a placeholder (`mark`). */
type SideDisplay = { readonly literal: string } | { readonly mark: string };

/** A placeholder can contain a line id, so the caller must escape it. */
function displaySide(side: Side): SideDisplay {
  switch (side.state) {
    case 'literal':
      return { literal: String(side.value) };
    case 'secret':
      return { mark: '(secret)' };
    case 'sensitive':
      return { mark: side.ref === undefined ? '(sensitive)' : `(sensitive ← ${side.ref})` };
    case 'pending':
      return { mark: `(pending ← ${side.ref})` };
    case 'kept':
      return { mark: '(unchanged)' };
    case 'absent':
      return { mark: '(none)' };
    case 'unshown':
      return { mark: side.unknown ? '(known after apply)' : '(not shown)' };
  }
}

/** Formats a value as plain text. Literals are quoted, so they cannot imitate a placeholder. */
export function sideText(side: Side, other?: Side, longest = 200): string {
  const display = displaySide(side);
  if ('mark' in display) return plain(display.mark);
  const { quoted, note } = showLiteral(display.literal, longest);
  return quoted + note + typeNote(side, other);
}

/** Whether both sides would show the same placeholder. All that is known then is that the value changes. */
export function isHiddenPair(before: Side, after: Side): boolean {
  const [one, other] = [displaySide(before), displaySide(after)];
  return 'mark' in one && 'mark' in other && one.mark === other.mark;
}

/** For example `"a" → "b"`, `changed (not shown)` or `"a" (unchanged)`. @param show formats one side for the channel. */
export function pairText(before: Side, after: Side, show: (side: Side, other: Side) => string = sideText): string {
  if (isHiddenPair(before, after)) return `changed ${show(after, before)}`;
  const isSame = before.state === 'literal' && after.state === 'literal' && before.value === after.value;
  return isSame ? `${show(after, before)} (unchanged)` : `${show(before, after)} → ${show(after, before)}`;
}

/** A channel's formatters for literals and placeholders. Both must escape their input. */
export interface SideMarkup {
  readonly code: (text: string, longest: number) => string;
  readonly mark: (text: string) => string;
  readonly longest: number;
}

/** Formats the old or new value of a change for a channel. @param other the opposite value. */
export function sideMarkup(side: Side, other: Side, { code, mark, longest }: SideMarkup): string {
  const display = displaySide(side);
  if ('mark' in display) return mark(display.mark);
  const { bare, note } = showLiteral(display.literal, longest);
  return code(bare, bare.length) + note + typeNote(side, other);
}

/** Names the type when two values differ only in type, such as `5` and `"5"`. */
function typeNote(side: Side, other: Side | undefined): string {
  if (side.state !== 'literal' || other?.state !== 'literal') return '';
  return side.value !== other.value && String(side.value) === String(other.value) ? ` (${typeof side.value})` : '';
}
