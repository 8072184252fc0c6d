/** What merging a pull request would do in one environment, as a section of its comment. An installation and CI share it. */

import type { Reader } from '../../advice/reader.ts';
import type { Problem } from '../../errors/error.ts';
import { modeOf } from '../../model/run/mode.ts';
import { hasHeldBackChanges } from '../../model/run/report.ts';
import { isRejectedPreview } from '../text/approval/review-text.ts';
import { consolePage, pageLink } from '../text/console-page.ts';
import { code, prose } from '../text/escape.ts';
import { count } from '../text/labels.ts';
import { plannedChanges } from '../text/planned-changes.ts';
import { publicProblem, publicReport } from '../text/public-report.ts';
import { outcomeOf, plannedText } from '../text/run/outcome.ts';
import { type Block, listBlock, shorten } from '../text/shorten.ts';
import { type ReadReport, readIn, type ShownReport } from '../text/shown-report.ts';
import { viewOf } from '../view/run-view.ts';
import type { Section, SectionName } from '../view/section.ts';
import { omissionNote } from './comment.ts';
import { markdown, markdownBlocks, problemText } from './markdown-view.ts';
import {
  countsTable,
  destroysResource,
  destructiveBlock,
  lineBlocks,
  unplannedBlock,
  unplannedLines,
} from './merge-changes.ts';
import { type MergeState, type MergeTarget, type MergeText, mergeHeadline, mergeStates } from './merge-overview.ts';

interface Verdict {
  readonly state: MergeState;
  /** Markdown. */
  readonly title: string;
}

function textOf({ plan, environment, commit }: MergeTarget, { state, title }: Verdict, body: string): MergeText {
  const summary = { plan, environment, commit, glyph: mergeStates[state].glyph, title };
  return { ...summary, text: `${mergeHeadline(summary)}\n${body}` };
}

/** Space for the note on what was omitted, without its link. */
const omissionLength = 600;
const maxNamedOmissions = 6;

/** Renders a masked report. If it is longer than `longest`, errors and then deletions are the last to be cut. */
export const renderMergeSection = (report: ShownReport, longest: number): MergeText => mergeRenderer(report)(longest);

/** Like {@link renderMergeSection}, for several lengths of one report. */
export function mergeRenderer(shown: ShownReport): (longest: number) => MergeText {
  const report = readIn('comment', publicReport(shown));
  const target = { ...report, plan: report.plan.name };
  const [verdict, blocks] = [verdictOf(report), blocksOf(report)];
  const link = pageLink(consolePage(report, report.run), ' · ');
  const foot = `\n<sub>${footer(report)}${link}</sub>\n`;
  const lead = report.problem?.code === 'RULE_DENIED' ? `\n${outlook(report, 'be denied')}\n` : '';
  const frame = textOf(target, verdict, lead + foot).text.length + omissionLength + link.length;
  return (longest) => {
    const { text, left } = shorten(blocks, longest - frame, ({ length }) => length);
    const named = left.length > maxNamedOmissions ? [...left.slice(0, maxNamedOmissions), 'and more'] : left;
    return textOf(target, verdict, lead + text + omissionText(named, report) + foot);
  };
}

const outlook = ({ commit }: Pick<MergeTarget, 'commit'>, end: 'be denied' | 'fail'): string =>
  `If commit ${code(commit.slice(0, 7))} is merged as it is, its release will ${end}.`;

/** A CI job keeps no record of its merge preview. */
const omissionText = (left: readonly string[], report: ReadReport): string =>
  left.length > 0 && modeOf(report.reader).runsInJobs
    ? `\nOmitted for length: ${left.join(', ')}. See the job’s log.\n`
    : omissionNote(left, report);

/** With these, the merge may do more or less than the plan shows. */
const gapWarnings: ReadonlySet<Problem['code']> = new Set(['SECRET_STAND_IN', 'DEPENDENCY_UNDECLARED']);

function verdictOf(report: ReadReport): Verdict {
  const { glyph, title } = outcomeOf(report);
  if (report.status === 'failed') return { state: glyph === '⛔' ? 'denied' : 'failed', title: prose(title) };
  if (report.status !== 'complete') return { state: 'incomplete', title: prose(title) };
  const planned = plannedText(report);
  if (isRejectedPreview(report)) return { state: 'denied', title: `Rejected: ${planned}` };
  const changes = plannedChanges(report);
  const unplanned = unplannedLines(report).length;
  if (unplanned > 0 && unplanned === report.lines.length && changes.length === 0)
    return { state: 'incomplete', title: `Not planned: ${planned}` };
  if (unplanned > 0 || report.incomplete || report.warnings.some(({ code }) => gapWarnings.has(code)))
    return { state: 'incomplete', title: `Partly planned: ${planned}` };
  if (changes.length === 0)
    return { state: 'planned', title: report.lines.some(hasHeldBackChanges) ? prose(title) : 'No changes' };
  return { state: changes.some(destroysResource) ? 'destructive' : 'planned', title: planned };
}

function footer({ commit, run, lines }: ReadReport): string {
  const unchanged = lines.filter(({ status }) => status === 'unchanged').length;
  const rest = unchanged === 0 ? '' : ` · ${count(unchanged, 'line')} unchanged`;
  return `Commit ${code(commit.slice(0, 7))} · run ${code(run, 40)}${rest} · Nothing is applied before the merge.`;
}

/** Lower ranks get space first. */
const ranks = {
  context: -1,
  errors: 0,
  destroys: 1,
  gaps: 2,
  decision: 3,
  counts: 4,
  notes: 5,
  changes: 6,
  hints: 7,
} as const;

/** The sections of the view that have a place of their own. Any other important one stands above the changes. */
const places: { readonly [Name in SectionName]?: keyof typeof ranks | 'none' } = {
  'earlier-merges': 'context',
  problems: 'errors',
  losses: 'destroys',
  incomplete: 'gaps',
  assumed: 'hints',
  review: 'decision',
  request: 'decision',
  values: 'hints',
  drift: 'hints',
  release: 'none',
  lines: 'none',
};

function placeOf({ name, importance }: Section, { ruling, status }: ReadReport): keyof typeof ranks | 'none' {
  if (name === 'rules' && ruling?.verdict === 'deny') return 'errors';
  // That a failed plan cannot be approved goes without saying.
  if (name === 'review' && status === 'failed') return 'none';
  return places[name] ?? (importance === 'important' ? 'notes' : 'none');
}

/** No list may take all the room from the lists that follow it. */
function blocksOf(report: ReadReport): Block[] {
  const view = viewOf(report, markdown);
  const sectionsAt = (place: keyof typeof ranks): Block[] =>
    markdownBlocks(
      report,
      view.filter((section) => placeOf(section, report) === place),
    ).map((block) => ({ ...block, rank: ranks[place], ...(place === 'errors' && { share: 0.6 }) }));
  const lines = lineBlocks(report);
  const bySize = lines.toSorted((one, other) => one.items.length - other.items.length);
  return [
    ...sectionsAt('context'),
    ...sectionsAt('errors'),
    ...sectionsAt('destroys'),
    { ...destructiveBlock(report), rank: ranks.destroys, share: 0.7 },
    { ...unplannedBlock(report), rank: ranks.gaps, share: 0.3 },
    ...sectionsAt('gaps'),
    ...sectionsAt('notes'),
    { ...countsTable(report), rank: ranks.counts },
    // Short lines are shown whole before a long one takes the rest.
    ...lines.map((block) => ({ ...block, rank: ranks.changes + bySize.indexOf(block) / lines.length })),
    ...sectionsAt('hints'),
    ...sectionsAt('decision'),
  ];
}

/** Why a merge has no report to show. */
export type MergeNotice =
  | { readonly is: 'planning' }
  /** @param how Markdown that says how to get a plan. */
  | { readonly is: 'unplanned'; readonly how: string }
  /** The release would be refused before it plans anything. The problems must be masked. */
  | { readonly is: 'failed'; readonly problems: readonly Problem[]; readonly reader: Reader }
  /** The attempt to plan failed, which says nothing about the release. The problems must be masked. */
  | { readonly is: 'job-failed'; readonly problems: readonly Problem[]; readonly reader: Reader }
  /** @param was the title of the last plan. */
  | { readonly is: 'closed'; readonly isMerged: boolean; readonly was?: string | undefined };

export function renderMergeNotice(target: MergeTarget, notice: MergeNotice, longest = 12_000): MergeText {
  const commit = code(target.commit.slice(0, 7));
  const say = (state: MergeState, title: string, body: string): MergeText =>
    textOf(target, { state, title }, `\n${body}\n`);
  switch (notice.is) {
    case 'planning':
      return say('planning', 'Not planned yet', `The plan for commit ${commit} will appear here.`);
    case 'unplanned':
      return say('unplanned', 'Not planned', notice.how);
    case 'failed': {
      const isDenied = notice.problems.every(({ code }) => code === 'RULE_DENIED');
      const body = `${outlook(target, isDenied ? 'be denied' : 'fail')}\n${errorsText(notice, longest)}`;
      return isDenied ? say('denied', 'Denied by a rule', body) : say('failed', 'The release would fail', body);
    }
    case 'job-failed':
      return say('failed', 'Not planned', `Commit ${commit} could not be planned.\n${errorsText(notice, longest)}`);
    case 'closed': {
      const was = notice.was === undefined ? '' : ` The plan for commit ${commit} said: ${notice.was}.`;
      return notice.isMerged
        ? say('closed', 'Merged', `The release plans again, and reports on the merge commit’s check.${was}`)
        : say('closed', 'Closed without merging', `Nothing was changed.${was}`);
    }
  }
}

function errorsText({ problems, reader }: Extract<MergeNotice, { problems: unknown }>, longest: number): string {
  const rows = problems.map((problem) => `- ${problemText(publicProblem(problem), reader)}`);
  const { text, left } = shorten([listBlock(rows, 'error')], longest - omissionLength, ({ length }) => length);
  return left.length === 0 ? text : `${text}\nOmitted for length: ${left.join('')}.\n`;
}
