import { effectText, type VerdictRow } from '../text/approval/ruling-text.ts';
import { plain } from '../text/escape.ts';
import { wrap } from '../text/wrap.ts';
import type { Painter } from './paint.ts';

const tones = { allow: 'done', review: 'open', deny: 'bad' } as const;

/** Each effect's verdict, with its reason below. Resources are never split, so that they can be copied into a rule. */
export const verdictRows = (rows: readonly VerdictRow[], paint: Painter, width: number): string[] =>
  rows.flatMap((row) => [
    `  ${paint(tones[row.verdict], row.verdict.padEnd(6))}  ${plain(row.line || 'the plan')}  ${plain(effectText(row))}`.trimEnd(),
    ...wrap(plain(row.reason), ' '.repeat(10), width, ' '.repeat(10)),
  ]);
