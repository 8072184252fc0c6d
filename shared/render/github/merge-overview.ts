/** The order and the common headline of a comment's merge previews. An installation and CI share them. */

import { code } from '../text/escape.ts';
import { count } from '../text/labels.ts';
import { listBlock, shorten } from '../text/shorten.ts';

/** The states of a merge preview, most urgent first. None is green: a plan is there to be read. Comments store the glyphs. */
export const mergeStates = {
  failed: { glyph: '❌', counted: 'failed' },
  denied: { glyph: '⛔', counted: 'denied or rejected' },
  planning: { glyph: '⏳', counted: 'not planned yet' },
  incomplete: { glyph: '⚠️', counted: 'incomplete' },
  unplanned: { glyph: '❔', counted: 'not planned' },
  destructive: { glyph: '🗑️', counted: 'with deletions' },
  planned: { glyph: '🔎', counted: undefined },
  closed: { glyph: '⏹️', counted: undefined },
} as const;

export type MergeState = keyof typeof mergeStates;

export const isInState = ({ glyph }: { readonly glyph: string }, ...states: MergeState[]): boolean =>
  states.some((state) => mergeStates[state].glyph === glyph);

export interface MergeTarget {
  /** Empty if the text is about every plan. */
  readonly plan: string;
  readonly environment: string;
  /** The pull request's head. */
  readonly commit: string;
}

export interface MergeSummary extends MergeTarget {
  readonly glyph: string;
  /** Markdown. */
  readonly title: string;
}

/** `text` is Markdown that starts with its headline. */
export type MergeText = MergeSummary & { readonly text: string };

/** The glyph of a later version comes first. */
const urgencyOf = ({ glyph }: MergeSummary): number =>
  Object.values(mergeStates).findIndex((state) => state.glyph === glyph);

const nameOf = ({ environment, plan }: MergeTarget): string => `${environment} ${plan}`;

export const byUrgency = (one: MergeSummary, other: MergeSummary): number =>
  urgencyOf(one) - urgencyOf(other) || (nameOf(one) < nameOf(other) ? -1 : 1);

const planName = (plan: string): string => (plan === 'main' || plan === '' ? '' : ` (plan ${code(plan, 60)})`);

export const mergeHeadline = ({ glyph, environment, plan, title }: MergeSummary): string =>
  `### ${glyph} Lockkeeper, ${code(environment, 60)}${planName(plan)} after merge: ${title}.`;

const maxTableLength = 10_000;

/** A headline for all, with the most urgent state, and a row for each. Empty for a single one, whose own headline leads. */
export function mergeOverview(summaries: readonly MergeSummary[]): string {
  const sorted = summaries.toSorted(byUrgency);
  const [first, second] = sorted;
  if (!first || !second) return '';
  const counts = Object.values(mergeStates).flatMap(({ glyph, counted }) => {
    const n = sorted.filter((summary) => summary.glyph === glyph).length;
    return n === 0 || counted === undefined ? [] : [`, ${n} ${counted}`];
  });
  const rows = sorted.map(
    ({ glyph, environment, plan, title, commit }) =>
      `| ${glyph} | ${code(environment, 60)}${planName(plan)} | ${title} | ${isInState({ glyph }, 'unplanned') ? '' : code(commit.slice(0, 7))} |`,
  );
  const table = { ...listBlock(rows, 'row'), head: '\n| | Environment | After merge | Commit |\n|---|---|---|---|\n' };
  const { text, left } = shorten([table], maxTableLength);
  const omitted = left.length === 0 ? '' : `\nOmitted for length: ${left.join('')}.\n`;
  return `### ${first.glyph} Lockkeeper, after merge: ${count(sorted.length, 'plan')}${counts.join('')}.\n${text}${omitted}`;
}
