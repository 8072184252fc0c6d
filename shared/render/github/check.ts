import { formatButtonId } from '../../../events/check-button.ts';
import { commandOf } from '../../advice/command.ts';
import type { Reader, StateOptions, Topic } from '../../advice/reader.ts';
import { spellReport } from '../../advice/report.ts';
import { hintOf } from '../../advice/sentences.ts';
import type { Problem } from '../../errors/error.ts';
import { isWithheld } from '../../model/run/preview-state.ts';
import { appliesPlan, isReadOnly, type RunKind } from '../../model/run/purpose/purpose.ts';
import type { RunReport } from '../../model/run/report.ts';
import type { CheckAction, CheckConclusion } from '../../ports/code-host.ts';
import { approvalRequestTag } from '../../store/approvals/approval-request.ts';
import { offersChannel, shortDigest } from '../text/approval/approval-text.ts';
import { isRejectedPreview, onlyDifference } from '../text/approval/review-text.ts';
import { asciiJson, code, jsonBlock, message, plain, prose } from '../text/escape.ts';
import { count } from '../text/labels.ts';
import { isUnapproved, outcomeOf, waitsForManualStep } from '../text/run/outcome.ts';
import { managedCount } from '../text/run/progress-summary.ts';
import { listBlock, shorten } from '../text/shorten.ts';
import { readIn, type ShownReport } from '../text/shown-report.ts';
import type { SectionName } from '../view/section.ts';
import { omissionNote } from './comment.ts';
import { detailsSection } from './lines-table.ts';
import { markdownBlocks } from './markdown-view.ts';
import { statusBlock } from './status-block.ts';

/** GitHub allows 65,535 bytes each for a check's summary and text. These limits leave a margin. */
const MAX_SUMMARY_BYTES = 30_000;
export const MAX_CHECK_TEXT_BYTES = 40_000;

/** A rendered check run. `title` is short plain text; `summary` and `text` are Markdown. */
export interface Check {
  readonly name: string;
  readonly title: string;
  readonly summary: string;
  readonly text: string;
  readonly conclusion: CheckConclusion;
  readonly actions?: readonly CheckAction[];
}

/** A check run that is still in progress. */
type OpenCheck = Pick<Check, 'name' | 'title' | 'summary'>;

/**
 * Renders the check for a paused or finished run: problems in the summary, then the lines and machine-readable JSON in the text.
 * @param note Markdown placed first, such as the response to a button click.
 */
export function renderCheck(shown: ShownReport, note = ''): Check {
  const whole = readIn('check', shown);
  const report = onlyDifference(whole);
  const { glyph, title } = outcomeOf(whole);
  const view = markdownBlocks(whole);
  const top = shorten(
    view.filter(({ name }) => !inText.has(name)),
    MAX_SUMMARY_BYTES,
  );
  // Approvers need the attribute diff next to the buttons.
  const each = report.status === 'awaiting' || report.kind === 'plan' ? [detailsSection(report)] : [];
  const rest = shorten([...view.filter(({ name }) => inText.has(name)), ...each], MAX_CHECK_TEXT_BYTES);
  const managed = isReadOnly(report.kind) ? 'Scope' : `${managedCount(report)} managed in`;
  const summary = `${note}${note === '' ? '' : '\n'}${glyph} ${prose(title)}. ${managed} ${code(report.scope, 100)}; run ${code(report.run, 40)}.\n${top.text}`;
  const left = [...top.left, ...rest.left];
  return {
    name: checkName(report.plan.name, report.environment, report.kind),
    title: plain(title, 200),
    summary,
    text: `${rest.text}${omissionNote(left, report)}\n${statusBlock(spellReport(shown, { ...whole.reader, channel: 'terminal' }))}\n`,
    conclusion: conclusionOf(report),
    actions: checkActions(report),
  };
}

/** @param why masked. */
export const slackFailureNote = (why: string): string =>
  `⚠️ **Slack was not updated.** Lockkeeper tries again every 15 minutes. ${prose(why)}\n`;

/** These can be long, so they go below the summary. */
const inText: ReadonlySet<SectionName> = new Set(['lines', 'values', 'drift', 'unmanaged']);

/** The check run at the start of a run. */
export function renderInProgress(run: {
  readonly plan: string;
  readonly environment: string;
  readonly kind: RunKind;
  readonly run: string;
  readonly commit: string;
}): OpenCheck {
  const doing = {
    plan: 'Planning',
    apply: 'Applying',
    destroy: 'Removing',
    prune: 'Pruning',
    recover: 'Recovering',
    drift: 'Scanning',
  }[run.kind];
  const summary = `${doing} ${code(run.commit.slice(0, 7))}; run ${code(run.run, 40)}.`;
  return { name: checkName(run.plan, run.environment), title: `${doing}…`, summary };
}

/** The check run of a run that waits for the holder of its scope's lease, whose commit is unknown if its run has expired. */
export function renderQueued(
  run: { readonly id: string; readonly commit: string },
  ahead: { readonly id: string; readonly commit?: string },
): Omit<OpenCheck, 'name'> {
  const of = ahead.commit === undefined ? '' : ` of commit ${code(ahead.commit.slice(0, 7))}`;
  return {
    title: `Waiting for run ${plain(ahead.id.slice(0, 12))}`,
    summary: `Run ${code(ahead.id, 40)}${of} is still in progress. Run ${code(run.id, 40)} of commit ${code(run.commit.slice(0, 7))} starts by itself afterwards.`,
  };
}

/** Ends the check of a run that has no report, because its own item is damaged. */
export const renderDamagedRun = (problem: Problem, reader: Reader): Omit<Check, 'name'> => ({
  title: 'Stopped, the run is damaged',
  summary: `❌ ${code(problem.code)} ${message(problem.message)} **Next:** ${message(hintOf(problem, reader))}`,
  text: 'Lockkeeper cannot tell which lines were applied. The next run reads that from the ledger.',
  conclusion: 'failure',
});

interface StillManaged {
  readonly plan: { readonly name: string; readonly path: string };
  readonly environment: string;
  readonly scope: string;
  readonly commit: string;
  readonly ofPullRequest: boolean;
  /** The scope and installation, for suggested commands. */
  readonly at?: Topic & StateOptions;
  /** The resource keys in the ledger, by line. */
  readonly lines: readonly { readonly id: string; readonly keys: readonly string[] }[];
}

/** Renders the check for a commit that has no plan file while its scope still has a ledger. */
export function renderStillManaged(shown: StillManaged): Check {
  const { plan, environment, scope, commit, ofPullRequest, at, lines: managed } = shown;
  const resources = managed.reduce((sum, line) => sum + line.keys.length, 0);
  const rows = managed.flatMap((line) => line.keys.map((key) => `- ${code(key)} (line ${code(line.id)})`));
  const rest = shorten([listBlock(rows, 'resource')], MAX_CHECK_TEXT_BYTES);
  const status = {
    format: 1,
    status: 'no-plan',
    plan: plan.name.slice(0, 200),
    environment: environment.slice(0, 200),
    scope: scope.slice(0, 200),
    commit,
    managed: resources,
  };
  const show = code(commandOf({ verb: 'list-resources' }, { ...at, environment, plan: plan.path }), 1000);
  const left =
    rest.left.length === 0 ? '' : `\nOmitted for length: ${rest.left.join(', ')}. Run ${show} for the full list.\n`;
  return {
    name: checkName(plan.name, environment),
    title: resources === 0 ? 'No plan file' : `No plan file; ${count(resources, 'resource')} still managed`,
    summary: `${code(plan.path)} is not in this commit, so nothing was done. ${stillManagedText(resources, scope, ofPullRequest)}`,
    text: `${rest.text}${left}\n${jsonBlock(asciiJson(status))}\n`,
    conclusion: 'neutral',
  };
}

function stillManagedText(resources: number, scope: string, ofPullRequest: boolean): string {
  if (resources === 0) return `Nothing is managed in ${code(scope, 100)}.`;
  const stays = `${count(resources, 'resource')} in ${code(scope, 100)} ${resources === 1 ? 'is' : 'are'} still managed`;
  return `${stays}. Restore the file${ofPullRequest ? ', or close the pull request to remove the resources that Lockkeeper created' : ''}.`;
}

/** One check per plan and environment. The default plan name, `main`, is omitted. */
export function checkName(plan: string, environment: string, kind?: RunKind): string {
  const parts = plan === 'main' ? ['lockkeeper', environment] : ['lockkeeper', plan, environment];
  if (kind === 'prune') parts.push(kind);
  return parts.map((part) => plain(part, 60)).join(' / ');
}

export function conclusionOf(report: RunReport): CheckConclusion {
  const { previewState } = report;
  if (isWithheld(previewState)) {
    // A failed removal is retried, and says nothing about the commit.
    const isRefused = report.kind === 'destroy' ? previewState.planError !== undefined : report.status === 'failed';
    return isRefused || (previewState.state === 'expired' && previewState.incomplete) ? 'failure' : 'neutral';
  }
  if (isUnapproved(report)) return 'action_required';
  // mutation-point: preview.incomplete-check
  if (report.incomplete && report.status === 'complete') return 'neutral';
  if (report.selection && !report.promotion?.verifies && report.status === 'complete') return 'neutral';
  return report.status === 'partial' && waitsForManualStep(report) ? 'action_required' : conclusions[report.status];
}

const conclusions: Readonly<Record<RunReport['status'], CheckConclusion>> = {
  complete: 'success',
  awaiting: 'action_required',
  expired: 'timed_out',
  rejected: 'failure',
  partial: 'neutral',
  cancelled: 'cancelled',
  superseded: 'neutral',
  stale: 'neutral',
  skipped: 'neutral',
  failed: 'failure',
  'fenced-out': 'failure',
};

/**
 * The buttons of a check run. GitHub allows three, with 20 characters for labels and identifiers and 40 for descriptions. Approval buttons
 * carry the request tag and digest, so a click applies only to the displayed plan.
 */
export function checkActions(report: RunReport): readonly CheckAction[] {
  if ((report.status === 'awaiting' || report.review) && report.approvalRequest) {
    if (!offersChannel(report, 'check') || isRejectedPreview(report)) return [];
    const request = { run: report.run, q: report.approvalRequest.q ?? 1 };
    const names = { digest: shortDigest(report.approvalRequest.digest), requestTag: approvalRequestTag(request) };
    return [
      {
        label: 'Approve',
        description: 'Approve the changes in this plan',
        identifier: formatButtonId({ verb: 'approve', ...names }),
      },
      {
        label: 'Reject',
        description: report.review ? 'Reject the changes in this plan' : 'End the run; nothing more is applied',
        identifier: formatButtonId({ verb: 'reject', ...names }),
      },
    ];
  }
  if (linesBlockedByDrift(report).length === 0) return [];
  const description = 'Revert changes made outside Lockkeeper';
  return [{ label: 'Reconcile', description, identifier: formatButtonId({ verb: 'reconcile' }) }];
}

export const linesBlockedByDrift = ({ kind, lines }: RunReport): string[] =>
  appliesPlan(kind) ? lines.filter(({ problem }) => problem?.code === 'DRIFT_CHANGED').map(({ id }) => id) : [];
