import type { Reader } from '../../advice/reader.ts';
import { say } from '../../advice/sentences.ts';
import { type ActivePreview, isWithheld, type PreviewState } from '../../model/run/preview-state.ts';
import { isReadOnly } from '../../model/run/purpose/purpose.ts';
import { onlyDifference } from '../text/approval/review-text.ts';
import { consolePage, linked, pageLink } from '../text/console-page.ts';
import { code, message, prose } from '../text/escape.ts';
import { outcomeOf } from '../text/run/outcome.ts';
import { previewText, removalText } from '../text/run/preview-state.ts';
import { managedCount } from '../text/run/progress-summary.ts';
import { shorten } from '../text/shorten.ts';
import { type ReadReport, readIn, type ShownReport } from '../text/shown-report.ts';
import { detailsSection } from './lines-table.ts';
import { markdownBlocks } from './markdown-view.ts';
import { requestText } from './request-comment.ts';

/** GitHub rejects bodies over 65,536 characters and can truncate those near the limit. */
export const MAX_COMMENT_LENGTH = 60_000;

/** Space reserved for {@link omissionNote}. */
const OMISSION_NOTE_LENGTH = 600;

interface CommentOptions {
  readonly longest?: number;
  readonly marker?: string;
  /** Markdown below the headline. */
  readonly note?: string;
}

export interface Comment {
  /** Hidden text, unique per plan and environment, that later runs use to find the comment. */
  readonly marker: string;
  readonly body: string;
}

/**
 * Renders a plan's report for the pull request comment. Deterministic. If it is too long, drops the least important sections first,
 * and notes the omission.
 */
export function renderComment(shown: ShownReport, options: CommentOptions = {}): Comment {
  const report = readIn('comment', shown);
  const marker = options.marker ?? commentMarker(report.plan.name, report.environment);
  // The sweep replaces this note, so it has a fixed place.
  const state = previewNote(report.previewState, report.reader);
  const [above, below] = isWithheld(report.previewState) ? [state, ''] : ['', state];
  const head = `${marker}\n${headline(shown)}\n${above}${options.note ? `\n${options.note}\n` : ''}`;
  const foot = `${below}\n${footer(report)}\n`;
  const room =
    (options.longest ?? MAX_COMMENT_LENGTH) -
    head.length -
    foot.length -
    OMISSION_NOTE_LENGTH -
    pageLink(consolePage(report, report.run)).length;
  if (report.status === 'awaiting' && report.approvalRequest && !report.review) {
    const { text, left } = requestText(report, footer({ ...report, consoleUrl: undefined }), room);
    return { marker, body: head + text + omissionNote(left, report) + below };
  }
  const blocks = [
    ...markdownBlocks(report).filter((block) => block.name !== 'preview-state'),
    detailsSection(onlyDifference(report)),
  ];
  const { text, left } = shorten(blocks, room, (part) => part.length);
  return { marker, body: head + text + omissionNote(left, report) + foot };
}

export const commentMarker = (plan: string, environment: string): string =>
  `<!-- lockkeeper: ${pair(plan, environment)} -->`;

/** Prunes get their own comment, so that they do not overwrite the apply result. */
export const pruneCommentMarker = (plan: string, environment: string): string =>
  `<!-- lockkeeper pruned: ${pair(plan, environment)} -->`;

/** Marks the comment that reports the merge commit's run on a merged pull request. */
export const mergeCommentMarker = (plan: string, environment: string): string =>
  `<!-- lockkeeper after the merge: ${pair(plan, environment)} -->`;

/** Each partial run has a comment of its own, because several can be open beside the whole release. */
export const partialCommentMarker = (run: string): string => `<!-- lockkeeper partial run: ${run} -->`;

/** Names are percent-encoded, so that none can end the comment or look like another pair of names. */
function pair(plan: string, environment: string): string {
  const part = (name: string) => encodeURIComponent(name.toWellFormed()).replaceAll('-', '%2D');
  return `${part(plan)}/${part(environment)}`;
}

/** Says what was omitted and where to find it. Empty if everything fits. */
export function omissionNote(
  left: readonly string[],
  report: Pick<ReadReport, 'run' | 'reader' | 'consoleUrl' | 'repository'>,
): string {
  if (left.length === 0) return '';
  const page = consolePage(report, report.run);
  const whole = page
    ? `For the full output, ${linked('open the run in the console', page)}.`
    : message(say(report.reader, { verb: 'receipt', run: report.run, when: 'For the full output' }));
  return `\nOmitted for length: ${left.join(', ')}. ${whole}\n`;
}

function headline(report: ShownReport): string {
  const { glyph, title } = outcomeOf(report);
  const plan = report.plan.name === 'main' ? '' : ` (plan ${code(report.plan.name, 60)})`;
  return `### ${glyph} Lockkeeper, ${code(report.environment, 60)}${plan}: ${prose(title)}.`;
}

function footer(report: ShownReport): string {
  const took =
    report.tookOver === undefined
      ? ''
      : ` It took over the lease of run ${code(report.tookOver, 40)}, which had stopped.`;
  const run = `Commit ${code(report.commit.slice(0, 7))} · run ${code(report.run, 40)}`;
  const managed = isReadOnly(report.kind) ? 'scope' : `${managedCount(report)} managed in`;
  return `<sub>${run} · ${managed} ${code(report.scope, 100)}.${took}${pageLink(consolePage(report, report.run), ' ')}</sub>`;
}

const marker = '<!-- lockkeeper preview -->';

const paragraph = (text: string, lead = ''): string => (text === '' ? '' : `\n${lead}${message(text)} ${marker}\n`);

/** The paragraph about a preview's state. In a comment it is marked, so that the sweep can replace it. */
export const previewNote = (preview: PreviewState | undefined, reader: Reader): string =>
  paragraph(preview ? previewText(preview, reader) : '');

export const expiryWarning = (preview: ActivePreview, reader: Reader): string =>
  paragraph(removalText(preview, reader), '⚠️ **Expires soon.** ');

/** Replaces the note in a plan's comment. `top` is below the marker and the headline, `bottom` above the footer. */
export function withPreviewNote(body: string, note: string, place: 'top' | 'bottom'): string {
  const without = body.replace(new RegExp(`\\n.* ${marker}\\n`), '');
  return place === 'top'
    ? without.replace(/^.*\n.*\n/, (head) => head + note)
    : without.replace(/(?:\n<sub>.*\n?)?$/, (foot) => note + foot);
}
