/**
 * The text of a pull request's one comment: a marker, then a section for each plan and environment. A section starts
 * with a hidden label that says what it reports and how new it is, so a job needs no state to update the comment.
 * What the merge would do in protected environments comes first.
 */
import { z } from 'zod';
import { orUndefined } from '../../../shared/errors/error.ts';
import {
  byUrgency,
  type MergeSummary,
  mergeOverview,
  mergeStates,
} from '../../../shared/render/github/merge-overview.ts';

const marker = '<!-- lockkeeper ci -->';
const labelLine = /^<!-- lockkeeper section: ([\w-]+) -->$/m;

const label = z.object({
  environment: z.string(),
  path: z.string(),
  /** The plan's name in the ledger. It outlasts a move of the file. */
  name: z.string().optional(),
  /** The id of the workflow run or pipeline. A later event has a higher one, and a re-run keeps it. */
  job: z.number(),
  /** When the command ended, in epoch ms by the runner's clock. */
  at: z.number(),
  /** When its run ended, by the state's clock. Only for a run that worked on the scope's resources. */
  wroteAt: z.number().optional(),
  /** Set if the section says what merging `commit` would do. */
  merge: z.object({ plan: z.string(), commit: z.string(), glyph: z.string(), title: z.string() }).optional(),
});

export type Label = z.infer<typeof label>;

export interface Section {
  readonly label: Label;
  readonly text: string;
}

export const isOurComment = (body: string): boolean => body.startsWith(marker);

/** Skips a section whose label was damaged by an edit. */
export function sectionsOf(body: string): Section[] {
  const [, ...parts] = body.replaceAll('\r\n', '\n').split(labelLine);
  return parts.flatMap((part, at) => {
    const read = (): Label => label.parse(JSON.parse(Buffer.from(part, 'base64url').toString()));
    const found = at % 2 === 0 ? orUndefined(read) : undefined;
    return found ? [{ label: found, text: (parts[at + 1] ?? '').trim() }] : [];
  });
}

const sectionText = ({ label: fields, text }: Section): string =>
  `\n<!-- lockkeeper section: ${Buffer.from(JSON.stringify(fields)).toString('base64url')} -->\n${text.trim()}\n`;

const summaryOf = ({ label: { environment, merge } }: Section): MergeSummary | undefined =>
  merge && { ...merge, environment };

/** The overview stands before the first label, so it is never read back. */
export function commentBody(sections: readonly Section[]): string {
  const overview = mergeOverview(sections.flatMap((section) => summaryOf(section) ?? []));
  return marker + (overview && `\n${overview}`) + sections.map(sectionText).join('');
}

export const isPlanning = ({ merge }: Label): boolean => merge?.glyph === mergeStates.planning.glyph;

const isSameSubject = (one: Label, other: Label): boolean =>
  one.environment === other.environment &&
  (one.path === other.path || (one.name !== undefined && one.name === other.name));

/** Of two runs that wrote, the later one describes what exists, whichever job started first. */
function isLater(one: Label, other: Label): boolean {
  // A re-run of an older job plans the same head with a newer default branch.
  if (one.merge || other.merge) return one.at > other.at && !(isPlanning(one) && isPlanning(other));
  const written = one.wroteAt !== undefined && other.wroteAt !== undefined ? one.wroteAt - other.wroteAt : 0;
  return (written || one.job - other.job || one.at - other.at) > 0;
}

/** Whether the sections lack this report and any later one. */
export const isNews = (sections: readonly Section[], news: Label): boolean =>
  sections.every((old) => !isSameSubject(old.label, news) || isLater(news, old.label));

/** Keeps the latest section of each plan and environment, in a stable order. */
export function latestSections(sections: readonly Section[]): Section[] {
  let kept: Section[] = [];
  for (const section of sections)
    if (isNews(kept, section.label))
      kept = [...kept.filter((old) => !isSameSubject(old.label, section.label)), section];
  return kept.sort(inOrder);
}

function inOrder(one: Section, other: Section): number {
  const [left, right] = [summaryOf(one), summaryOf(other)];
  if (left && right) return byUrgency(left, right);
  if (left || right) return left ? -1 : 1;
  const keyOf = ({ label: { environment, path } }: Section): string => `${environment} ${path}`;
  return keyOf(one) < keyOf(other) ? -1 : 1;
}

/** The part of the comment that merge previews share. */
const mergeShare = 0.75;

/**
 * How long a new section's text may be. A merge preview gets an equal part of their share, so that a later one fits too.
 * Any other gets what the others leave, and at least an equal part of what the merge previews leave.
 */
export function roomFor(sections: readonly Section[], news: Label, maxLength: number): number {
  const others = sections.filter((old) => !isSameSubject(old.label, news));
  const merges = others.filter((old) => old.label.merge);
  const equalPart = (maxLength - commentBody(merges).length) / (others.length - merges.length + 1);
  const room = news.merge
    ? (maxLength * mergeShare) / (merges.length + 1)
    : Math.max(maxLength - commentBody(others).length, equalPart);
  return room - commentBody([{ label: news, text: '' }]).length;
}

const omitted = 'Details omitted for length. The job’s log has them.';

/** Merge previews are given up last. */
const mergesLast = (one: Section, other: Section): number => Number(!!one.label.merge) - Number(!!other.label.merge);

/** Cuts the longest sections down to their heading until the comment fits. As a last resort, drops the oldest. */
export function fitted(sections: readonly Section[], maxLength: number): readonly Section[] {
  let shown = sections;
  const fits = (): boolean => commentBody(shown).length <= maxLength;
  for (const long of sections.toSorted((one, other) => mergesLast(one, other) || other.text.length - one.text.length)) {
    if (fits()) return shown;
    const text = `${/^### .*/m.exec(long.text)?.[0] ?? ''}\n\n${omitted}`;
    shown = shown.map((one) => (one === long ? { ...one, text } : one));
  }
  for (const old of shown.toSorted((one, other) => mergesLast(one, other) || one.label.at - other.label.at))
    if (!fits()) shown = shown.filter((one) => one !== old);
  return shown;
}
