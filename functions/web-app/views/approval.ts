import { say } from '../../../shared/advice/sentences.ts';
import { problemOf } from '../../../shared/errors/error.ts';
import { replacementOf } from '../../../shared/intake/console/button-gate.ts';
import { type Decision, verdicts } from '../../../shared/model/approval/decision.ts';
import { isWrite } from '../../../shared/model/approval/effect.ts';
import type { ApprovedDifference } from '../../../shared/model/approval/review.ts';
import { hasEnded } from '../../../shared/model/phase/phase.ts';
import { purposeIf } from '../../../shared/model/run/purpose/purpose.ts';
import type { ReportedApprovalRequest, RunReport } from '../../../shared/model/run/report.ts';
import { hasRequest, type Run, type RunWithRequest } from '../../../shared/model/run/run.ts';
import { among } from '../../../shared/model/run/status/possible-approvers.ts';
import { lineNotes } from '../../../shared/render/terminal/plan-text.ts';
import {
  approvalsText,
  approversText,
  resourceLabelsOf,
  stopText,
} from '../../../shared/render/text/approval/approval-text.ts';
import { placeText } from '../../../shared/render/text/approval/review-text.ts';
import { summaryOfRuling } from '../../../shared/render/text/approval/ruling-text.ts';
import { formatUtc } from '../../../shared/render/text/labels.ts';
import { plannedText } from '../../../shared/render/text/run/outcome.ts';
import { selectionTexts } from '../../../shared/render/text/run/selection.ts';
import { type ReadReport, readIn } from '../../../shared/render/text/shown-report.ts';
import { isToolLine } from '../../../shared/render/text/values-hint.ts';
import { howToDecide } from '../../../shared/render/view/decide.ts';
import { plainRows } from '../../../shared/render/view/plain-view.ts';
import type { Rows } from '../../../shared/render/view/shorten.ts';
import { whyEnded } from '../../../shared/reporting/status/waits.ts';
import type { ApprovalRequest } from '../../../shared/store/approvals/approval-request.ts';
import { readDecisions } from '../../../shared/store/approvals/decision.ts';
import { findPlan, type PlanWithRequests } from '../../../shared/store/approvals/find-plan.ts';
import { findActiveFreeze } from '../../../shared/store/freezes/active-freeze.ts';
import { readRun } from '../../../shared/store/runs/run-store.ts';
import { isoTime } from '../../../shared/time/timestamps.ts';
import { approvalsOf } from '../../queries/approval-list.ts';
import { diffPlans, showPlan } from '../../queries/plans.ts';
import { readerOf, type View } from '../../queries/reader.ts';
import { plainScreen } from '../../queries/result.ts';
import { loadRunReport } from '../../queries/run-report.ts';
import { withButtons } from '../buttons/offer.ts';
import { type RunOffer, runButtons } from '../buttons/run-buttons.ts';
import { decisionRefusals, isAwaited } from '../buttons/user.ts';
import type { ApprovalView, Badge, Pair } from '../model/views.ts';
import { contextOf, effectsOf, objectionsTo, unknownsOf, warningsOf } from './approval-warnings.ts';
import { changesOf, migrationsOf, onlyDiffering } from './changes.ts';
import { commitsOf } from './commits.ts';
import { awaitedDigest, kindText, pairsOf, placeOf, placeOfRun, runBadge } from './display.ts';
import { describedName, type Page } from './page.ts';
import { previewBadge, starterOf, summarizeRun } from './run-list.ts';
import { schemaView } from './schema.ts';
import { withSubjects } from './subjects.ts';

/** The state of a plan's latest approval request. */
interface RequestState {
  readonly request: ApprovalRequest | undefined;
  readonly run: Run | undefined;
  /** The digest of the plan that its run has made since. */
  readonly replacedBy: string | undefined;
  /** The run, while the request takes decisions. */
  readonly asking: RunWithRequest | undefined;
  /** Why it takes none although its run has not closed it. */
  readonly lapse?: 'expired' | 'pull-request-closed';
}

async function requestStateOf(
  { store, project }: Page,
  { digest, approvalRequests }: PlanWithRequests,
): Promise<RequestState> {
  const request = approvalRequests.findLast(({ state }) => state === 'open') ?? approvalRequests.at(-1);
  const run = request && (await readRun(store.table, request.run));
  const replacedBy = run?.approval.request?.digest === digest ? undefined : run?.approval.request?.digest;
  const closed = { request, run, replacedBy, asking: undefined };
  if (request?.state !== 'open' || !run || !hasRequest(run) || replacedBy !== undefined) return closed;
  const { review } = run.approval;
  if (review ? request.takenBy !== undefined : run.phase !== 'awaiting') return closed;
  if (review && (await project?.isOpen?.(review.pullRequest)) === false)
    return { ...closed, lapse: 'pull-request-closed' };
  const hasExpired =
    run.approval.request.expiresAt <= store.clock.now() && !(await findActiveFreeze(store, run))?.window;
  return hasExpired ? { ...closed, lapse: 'expired' } : { ...closed, asking: run };
}

function badgeOf({ run, replacedBy, asking, lapse }: RequestState): Badge {
  if (lapse === 'expired') return { text: 'expired', tone: 'neutral' };
  if (run && !replacedBy && !run.approval.review) return runBadge(run);
  return asking ? previewBadge : { text: replacedBy ? 'out of date' : 'closed', tone: 'neutral' };
}

/** @throws LockkeeperError as {@link findPlan} does. */
export async function approvalView(given: Page, wanted: string): Promise<ApprovalView> {
  const { store, repository } = given;
  const plan = await findPlan(store, repository.id, wanted);
  const { digest, document } = plan;
  const state = await requestStateOf(given, plan);
  const { request, run, asking } = state;
  const isPreview = run?.approval.review !== undefined;
  const offered = await buttonsOf(given, state);
  const page = withButtons(given, offered.buttons);
  const stored = asking ? await loadRunReport(store, asking) : plan.shown;
  const report = stored && readIn('console', { ...stored, reader: readerOf(page.flags, stored) });
  const pending = asking && report?.approvalRequest;
  const changes = changesOf(plan);
  const rows = report ? plainRows(asking ? report : { ...report, status: 'complete' }) : [];
  const schema = plan.shown && schemaView(page, plan.shown);
  const from = run && purposeIf(run, 'rollback')?.from.commit;
  return {
    ...(run ? placeOfRun(run) : placeOf({ ...document, plan: document.plan.name })),
    ...offered,
    ...(await onwardOf(page, state)),
    ...(asking && report && (await decidingOf(page, asking, report))),
    digest,
    kind: run && !isPreview ? kindText(run) : (document.kind ?? 'apply'),
    commit: document.commit,
    release: run ? (await summarizeRun(page, run)).named : await describedName(page, document.commit),
    from: from === undefined ? undefined : await describedName(page, from, run?.settings.commits?.[from]),
    by: run && starterOf(run),
    askedAt: request?.askedAt,
    run: run?.id,
    badge: badgeOf(state),
    isPreview,
    expiresAt: asking && request && isoTime(request.expiresAt),
    q: request?.q,
    summary: report && plannedText(report),
    commits: run && (await commitsOf(page, run, asking !== undefined)),
    previous: report && (await previousPlan(page, digest, report)),
    details: [
      ...pairsOf({
        Approvals: pending && approvalsText(pending),
        Approvers: pending && (page.flags.installation === undefined ? 'You, as the local user' : approversOf(pending)),
      }),
      ...(request ? await readDecisions(store.table, request) : []).map(decisionPair),
    ],
    context: report ? contextOf(asking ? report : { ...report, lines: [] }) : [],
    unknowns: unknownsOf(plan, await migrationsOf(page, plan)),
    schema,
    effects: asking && report ? effectsOf(asking, report) : [],
    objections: asking && report ? await withSubjects(page, await objectionsTo(page, asking, rows)) : [],
    warnings: [
      ...(state.lapse === 'pull-request-closed'
        ? [`Pull request #${run?.approval.review?.pullRequest} is closed or merged.`]
        : []),
      ...(report?.promotion?.verifies === undefined ? selectionTexts(document.selection) : []),
      ...(report ? [...reviewTexts(report, rows), ...warningsOf(rows)] : (document.warnings ?? [])),
      ...(report && !asking ? report.warnings.map(({ message }) => message) : []),
    ],
    notes: notesOf(plan),
    changes,
    difference: differenceView(plan, pending?.difference),
    destructive: changes.filter(({ badge }) => badge.tone === 'bad').length + (schema?.losses.length ?? 0),
    unchanged: document.lines.flatMap(({ effects }) => effects).filter((effect) => !isWrite(effect)).length,
    hasToolDiff: document.lines.some((line) => isToolLine(line) && line.effects.some(isWrite)),
  };
}

/** While people still have to decide, rejecting is the way to stop the run. */
async function buttonsOf(page: Page, { run, replacedBy, asking }: RequestState): Promise<RunOffer> {
  if (!run || replacedBy || run.approval.review) return { buttons: [], hotfix: undefined };
  const { buttons, hotfix, refusal } = await runButtons(page, run);
  const isUndecided = asking !== undefined && !approvalsOf(asking).approved;
  return {
    buttons: buttons.filter(({ action }) => action !== 'confirm' && (action !== 'cancel' || (asking && !isUndecided))),
    hotfix,
    refusal: asking ? undefined : refusal,
  };
}

/** Why its run did not apply all of it, and what has followed. */
async function onwardOf(
  page: Page,
  { run, replacedBy, lapse }: RequestState,
): Promise<Pick<ApprovalView, 'replacedBy' | 'ending'>> {
  if (lapse === 'expired') return { replacedBy, ending: { text: 'The request has expired.', laterRun: undefined } };
  if (!run || replacedBy || run.approval.review || !hasEnded(run) || run.outcome === 'complete') return { replacedBy };
  const [{ text, advice = [] }, later] = await Promise.all([whyEnded(page.store, run), replacementOf(page.store, run)]);
  return {
    replacedBy: later && awaitedDigest(later),
    ending: { text: say(readerOf(page.flags), text, ...(later ? [] : advice)), laterRun: later?.id },
  };
}

async function decidingOf(
  page: Page,
  run: RunWithRequest,
  report: ReadReport,
): Promise<Pick<ApprovalView, 'refusals' | 'elsewhere'>> {
  const { user } = page;
  if (!user) return {};
  const refusals = await decisionRefusals({ ...page, user }, run);
  const { digest, channels: through, barred = [], barredAuthors } = report.approvalRequest ?? {};
  // With AWS credentials, the console cannot ask GitHub who wrote the commit. The request recorded that,
  // and for a rollback so did the run.
  if (user.person.through === 'aws' && !barredAuthors && among(barred, user.person.name))
    return { refusals: { approve: 'You wrote the commit or started the run, and may not approve it.', ...refusals } };
  if (!refusals.approve || !(await isAwaited({ ...page, user }, run))) return { refusals };
  const decisions = verdicts.map((verb) => ({ verb, digest, through }));
  return { refusals, elsewhere: howToDecide(decisions, { ...report.reader, hasConsole: false }) };
}

/** The page's own buttons tell the channel. */
const approversOf = ({ channels: _channels, ...request }: ReportedApprovalRequest): string => approversText(request);

/** The rules that ask for this review. */
function reviewTexts({ ruling }: RunReport, view: readonly Rows[]): string[] {
  const rows = view.find(({ section }) => section.name === 'rules')?.rows ?? [];
  return ruling && rows.length > 0 ? [`Rules: ${summaryOfRuling(ruling)}.`, ...rows.slice(0, maxVerdicts)] : [];
}

const maxVerdicts = 10;

/** The complete diff of each stack. It is a separate query because it needs a permission that not every reader has. */
export async function toolDiffs(view: View, digest: string): Promise<Pair[]> {
  const { document } = await showPlan({ ...view, digest, full: true });
  return (document['diffs'] as { line: string; diff: string }[]).map(({ line, diff }) => ({ name: line, value: diff }));
}

function differenceView(plan: PlanWithRequests, from: ApprovedDifference | undefined): ApprovalView['difference'] {
  if (!from) return undefined;
  return {
    changes: changesOf(onlyDiffering(plan, from)),
    texts: [`Only the difference from the approved ${placeText(from)} is shown.`, ...from.reasons],
  };
}

function notesOf({ document, shown }: PlanWithRequests): Pair[] {
  const { label } = resourceLabelsOf(shown);
  const reported = new Map(shown?.lines.map((line) => [line.id, line]));
  return document.lines.flatMap((line) => {
    const texts = lineNotes(line, label, reported.get(line.id)?.notes ?? {}).map((text) =>
      text.replace(/^[ =!]+/, '').replace(/^Note \(because\):/, 'Reason:'),
    );
    return texts.length === 0 ? [] : [{ name: line.id, value: texts.join('\n') }];
  });
}

function decisionPair({ verdict, person, at, ignored, withdrawn, from, reason }: Decision): Pair {
  const remark = withdrawn ? ' (withdrawn)' : ignored ? ` (does not count: ${ignored})` : '';
  const value = `${person.name} at ${formatUtc(at)}${from ? `, as ${placeText(from)}` : ''}${remark}${reason ? `: ${reason}` : ''}`;
  return { name: verdict === 'approve' ? 'Approved by' : 'Rejected by', value };
}

async function previousPlan(view: View, digest: string, report: RunReport): Promise<ApprovalView['previous']> {
  const stop = report.stops?.findLast(({ replanned }) => replanned === digest);
  const earlier = stop?.approved ?? report.approvalRequest?.earlier?.digest;
  if (!earlier) return undefined;
  // An unreadable earlier plan must not block a decision on this one.
  const comparison = await diffPlans({ ...view, digest: earlier, other: digest }).then(
    ({ text }) => text(plainScreen),
    (error: unknown) => `The plans cannot be compared. ${problemOf(error).message}`,
  );
  return {
    digest: earlier,
    wasApproved: stop !== undefined,
    reason: stop
      ? stopText(stop, report.round, resourceLabelsOf(report))
      : 'This plan replaces an earlier approval request.',
    comparison,
  };
}
