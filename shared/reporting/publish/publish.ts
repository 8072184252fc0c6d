import { hasEnded, isAwaitingApproval, isIdle } from '../../model/phase/phase.ts';
import type { CheckWait } from '../../model/run/check-wait.ts';
import { isOpaqueLine } from '../../model/run/lines/line-spec.ts';
import type { RunLine } from '../../model/run/lines/run-line.ts';
import { isSkippedForPaths } from '../../model/run/preview-state.ts';
import { appliesPlan, hasPurpose } from '../../model/run/purpose/purpose.ts';
import { traitsOf } from '../../model/run/purpose/purpose-traits.ts';
import { isPartialRun, isVerification } from '../../model/run/purpose/selection.ts';
import type { RunReport } from '../../model/run/report.ts';
import { reportedDecisions } from '../../model/run/reported-decisions.ts';
import { isDashboardRun, isRechecking, type Run, runAddress, runScope } from '../../model/run/run.ts';
import type { ConsumedApproval } from '../../model/run/run-approval.ts';
import { MAX_CHECK_TEXT_BYTES, renderInProgress, renderQueued } from '../../render/github/check.ts';
import { type CommentTopic, renderPlanSection, showsRemoval } from '../../render/github/plans-comment.ts';
import { checkWaitText, checkWaitTitle } from '../../render/text/approval/check-wait.ts';
import { message, plain, prose } from '../../render/text/escape.ts';
import { lockWaits, memoryWait } from '../../render/text/run/lock-waits.ts';
import { shorten } from '../../render/text/shorten.ts';
import type { ShownReport } from '../../render/text/shown-report.ts';
import type { Ports } from '../../runtime/ports.ts';
import { countManagedResources } from '../../store/ledger/ledger-line.ts';
import { storeEndedRun } from '../../store/receipts/ended-run.ts';
import { withDetails } from '../../store/runs/lines/line-detail.ts';
import { queueStep } from '../../store/runs/phase.ts';
import { readCurrentReport } from '../../store/runs/reports.ts';
import { readIntactLinesOfRound, readIntactRun, saveRun } from '../../store/runs/run-store.ts';
import { clearUnpublished, markUnpublished, readUnpublished } from '../../store/runs/unpublished.ts';
import { ledgerPrefix, lineOfKey, scopePartition } from '../../table/keys.ts';
import type { Read } from '../../table/read-ahead.ts';
import { buildReport } from '../report/build-report.ts';
import { showDroppedCommand } from './github/dropped-command.ts';
import { showMergeResult } from './github/merge-comment.ts';
import { commentOnMergedPullRequest } from './github/merged-comment.ts';
import { showPartialComment } from './github/partial-comment.ts';
import { commentRead, readSection, showSection } from './github/plans-comment.ts';
import {
  hasOwnCheck,
  isPublished,
  noteOnFormerCheck,
  type ShownCheck,
  shownInComment,
  showOnCheck,
  showReportOnCheck,
} from './github/run-check.ts';
import { formerPlans, showDeploymentResult } from './github/run-deployment.ts';
import { originOfProgress, originOfQueue, originOfReport } from './outbox/origin.ts';
import { type OutboxPorts, republishForMs } from './outbox/outbox.ts';
import { logRefusal, tryPublish, withChainState } from './outbox/published.ts';
import { showResultOnCard } from './slack/slack-card.ts';
import { postHotfixNotice } from './slack/slack-hotfix.ts';

/**
 * Publishes a report in Slack, on the pull request and on the commit's check. Their errors never fail the run: the outbox repeats a refused
 * check or comment, and the sweep publishes the run again if anything else was left undone (P12).
 */
export async function publish(ports: Ports, run: Run, report: RunReport): Promise<void> {
  if (await publishOnce(ports, run, report)) return;
  await markUnpublished(ports, run);
  await queueStep(ports, run, retrySeconds);
}

/** One early retry, before the sweep takes over. */
const retrySeconds = 60;

/** Returns false if something that the outbox does not repeat was left undone. */
async function publishOnce(ports: Ports, run: Run, result: RunReport): Promise<boolean> {
  const report = isPublished(ports, run) ? await withChainState(ports, run, result) : result;
  const isHotfixPosted = await postHotfixNotice(ports, run);
  const isInSlack = (await showResultOnCard(ports, run, report)) && isHotfixPosted;
  const isCommented = (await showOnPullRequest(ports, run, report)) && (await showDroppedCommand(ports, run, report));
  const isMergeShown = await showMergeResult(ports, run, report);
  const isOnlyEnded = hasNothingToReport(report) && !hasOwnCheck(run) && !traitsOf(run).hasReadOnlyAccess;
  await showReportOnCheck(ports, run, report, isOnlyEnded ? { when: (writer) => ownsCheck(run, writer) } : {});
  const isRecorded = await showDeploymentResult(ports, run, report);
  return isInSlack && isCommented && isMergeShown && isRecorded;
}

const showOnPullRequest = async (ports: Ports, run: Run, report: ShownReport): Promise<boolean> =>
  (isPartialRun(run) && !isVerification(run)) || traitsOf(run).appliesReleased
    ? showPartialComment(ports, run, report)
    : !isPublished(ports, run) || isDashboardRun(run) || showComment(ports, run, report);

/** Replaces the approval request in the pull request's comment, once its lines start. A resumed run has none to replace. */
export async function publishApproved(ports: Ports, run: Run, consumed: ConsumedApproval): Promise<void> {
  if (!ports.codeHost.channels || run.progress.report === undefined) return;
  await tryPublish(ports, run, async () => {
    const { approvalRequest, frozen: _frozen, ...report } = await readCurrentReport(ports, run);
    if (report.status !== 'awaiting' || approvalRequest?.q !== consumed.q) return;
    // A reason could quote one of the run's secrets, which this step has not read.
    const decisions = reportedDecisions(consumed.decisions).map(({ reason: _reason, ...decision }) => decision);
    await showOnPullRequest(ports, run, { ...report, decisions, started: true });
  });
}

/** What {@link publish} reads before it can write the comment. */
export const readsOfPublish = (ports: Pick<Ports, 'codeHost'>, run: Run): Read[] =>
  run.pullRequest !== undefined && isPublished(ports, run)
    ? [commentRead(placeOf(run, run.pullRequest, 'result'))]
    : [];

/** Such runs post no comment and only complete a check they already started. */
const hasNothingToReport = (report: RunReport): boolean =>
  report.status === 'superseded' ||
  report.status === 'stale' ||
  (report.status === 'complete' && report.kind === 'destroy' && report.lines.length === 0 && !report.previewState);

/** Whether this run, or the run it retries, started the check and no other run has taken it over. */
const ownsCheck = (run: Run, writer: string | undefined): boolean =>
  writer === undefined
    ? appliesPlan(run.kind) || run.request.retryOf !== undefined
    : writer === run.id || writer === run.request.retryOf;

const placeOf = ({ repository, environment }: Run, pullRequest: number, topic: CommentTopic) => ({
  repository,
  pullRequest,
  topic,
  environment,
});

/** Prunes have their own comment, so that they do not replace the result of the apply. */
async function showComment(ports: Ports, run: Run, report: RunReport): Promise<boolean> {
  const show = async (pullRequest: number | undefined, topic: CommentTopic): Promise<void> => {
    if (pullRequest === undefined) return;
    // A plan that a pull request does not concern only corrects what it said before.
    const isUnconcerned = report.status === 'skipped' && isSkippedForPaths(report.previewState);
    if (isUnconcerned && !(await readSection(ports, placeOf(run, pullRequest, topic), run.plan.name))) return;
    const section = renderPlanSection(topic, await shownInComment(ports, run, report));
    const origin = originOfReport(run, report);
    const former = formerPlans(ports, run.repository);
    const isFormer = async (plan: string): Promise<boolean> =>
      topic === 'result' && former({ ...runAddress(run), plan });
    await logRefusal(ports, run, await showSection(ports, placeOf(run, pullRequest, topic), section, origin, isFormer));
  };
  return tryPublish(ports, run, async () => {
    if (report.kind === 'prune') return show(run.pullRequest ?? (await pullRequestOfPrune(ports, run)), 'prune');
    await commentOnMergedPullRequest(ports, run, report);
    if (!hasNothingToReport(report) || (await endsShownPreview(ports, run, report)))
      await show(run.pullRequest, 'result');
  });
}

/** A removal that finds nothing still replaces the preview's result, which would go on offering its steps. */
async function endsShownPreview(ports: Ports, run: Run, { status }: RunReport): Promise<boolean> {
  if (status !== 'complete' || run.pullRequest === undefined) return false;
  const stored = await readSection(ports, placeOf(run, run.pullRequest, 'result'), run.plan.name);
  return stored !== undefined && !showsRemoval(stored.section);
}

/** A GitHub user's prune on the default branch is answered on the pull request that merged its commit. */
const pullRequestOfPrune = async ({ codeHost }: Pick<Ports, 'codeHost'>, run: Run): Promise<number | undefined> =>
  run.request.triggeredBy !== undefined && run.branch === run.repository.defaultBranch
    ? codeHost.mergedPullRequest(run.repository, run.commit)
    : undefined;

/** Completes the check of a run that lost its lease, unless the new holder runs the same commit and so owns the check. */
export async function publishFencedOut(ports: Ports, run: Run, report: RunReport, holder: string): Promise<void> {
  if (!appliesPlan(run.kind) && !run.settings.gated) return;
  await showDeploymentResult(ports, run, report);
  if ((await readIntactRun(ports.table, holder))?.commit === run.commit) return;
  // The comment would go on saying that the run is applying.
  if (run.approval.consumed) await tryPublish(ports, run, () => commentOnMergedPullRequest(ports, run, report));
  await (run.pullRequest === undefined ? publish(ports, run, report) : showReportOnCheck(ports, run, report));
}

/** Marks the commit's check as in progress. */
export async function publishStart(ports: OutboxPorts, run: Run): Promise<void> {
  if (isPublished(ports, run) && !hasOwnCheck(run))
    await showOnCheck(ports, run, inProgress(run), originOfProgress(run, ports.clock.now()));
}

/** Gives a run that waits for its turn a queued check. A check that another run has written for this commit stays. */
export async function publishQueued(ports: OutboxPorts, run: Run, holder: string): Promise<void> {
  const isStarting = run.phase === 'preparing' && !isRechecking(run) && !hasPurpose(run, 'preview-check');
  if (!isStarting || !isPublished(ports, run) || hasOwnCheck(run)) return;
  const ahead = await readIntactRun(ports.table, holder);
  if (ahead?.commit === run.commit && !hasOwnCheck(ahead)) return;
  const shown = { ...renderQueued(run, ahead ?? { id: holder }), status: 'queued' } as const;
  const isFree = (writer: string | undefined): boolean => writer === undefined || ownsCheck(run, writer);
  await showOnCheck(ports, run, shown, originOfQueue(run, ports.clock.now()), isFree);
}

/** Names on the run's check what `wait_for` still lacks. */
export async function publishCheckWait(ports: Ports, run: Run, wait: CheckWait): Promise<void> {
  if (!isPublished(ports, run) || hasOwnCheck(run)) return;
  const title = plain(ports.redactor.mask(checkWaitTitle(wait)), 200);
  const summary = `${message(ports.redactor.mask(checkWaitText(wait)))} Run \`${run.id}\` continues by itself.`;
  const originOf = run.phase === 'preparing' ? originOfQueue : originOfProgress;
  await showOnCheck(ports, run, { title, summary, status: 'queued' }, originOf(run, ports.clock.now()));
}

/** Names on the run's check the locks or the memory that its lines wait for, and removes the note afterwards. `progress` is added. */
export async function publishLockWaits(
  ports: OutboxPorts,
  run: Run,
  lines: readonly RunLine[],
  progress?: Pick<ShownCheck, 'title' | 'summary'>,
): Promise<void> {
  if (!isPublished(ports, run) || hasOwnCheck(run) || !(progress || lines.some(({ lockWait }) => lockWait))) return;
  const locks = lockWaits(lines);
  const items = [...locks.slice(0, 20), memoryWait(lines) ?? []].flat().map((text) => `${prose(text)}\n`);
  const note = shorten([{ head: '', items, tail: '', left: String, rank: 0 }], MAX_CHECK_TEXT_BYTES).text;
  const isLocked = lockWaits(lines.filter(({ spec }) => !isOpaqueLine(spec))).length > 0;
  const title = `Waiting for ${isLocked ? 'a state lock' : locks.length > 0 ? 'a removal' : 'memory'}`;
  const start = inProgress(run);
  const working = progress
    ? { ...start, title: `${start.title} ${progress.title}`, summary: `${start.summary}\n\n${progress.summary}` }
    : start;
  const shown = note === '' ? working : { ...withNote(working, note), title };
  // A destroy opens no check at its start. For any other run, another run's check means that a newer one has taken over.
  const isOwn = (writer: string | undefined): boolean =>
    writer === undefined || writer === run.id || run.kind === 'destroy';
  await showOnCheck(ports, run, shown, originOfProgress(run, ports.clock.now()), isOwn);
}

/** Adds a note to the run's check in response to a button click. The run's next update replaces it. */
export async function publishNote(ports: Ports, run: Run, note: string, clicked: number): Promise<void> {
  if (!isPublished(ports, run) && !run.approval.review) return;
  await tryPublish(ports, run, async () => {
    if (!isAwaitingApproval(run) && !isIdle(run))
      return showOnCheck(ports, run, withNote(inProgress(run), note), originOfProgress(run, ports.clock.now()));
    const report = await readCurrentReport(ports, run);
    if (!(await noteOnFormerCheck(ports, run, report, note, clicked)))
      await showReportOnCheck(ports, run, report, { note });
  });
}

const withNote = (shown: ShownCheck, note: string): ShownCheck => ({ ...shown, summary: `${note}\n${shown.summary}` });

const inProgress = (run: Run): ShownCheck => ({
  ...renderInProgress({
    plan: run.plan.name,
    environment: run.environment,
    kind: run.kind ?? 'apply',
    run: run.id,
    commit: run.commit,
  }),
  status: 'in_progress',
});

/**
 * Publishes a paused or ended run again, if something was left undone (P12). Whatever a later run has published since stays.
 * @returns whether it was tried.
 */
export async function republish(ports: Ports, run: Run): Promise<boolean> {
  if (run.progress.unpublished && isIdle(run)) await convertOldMark(ports, run);
  const mark = await readUnpublished(ports.table, run.id);
  if (!mark) return false;
  let isDone = false;
  await tryPublish(ports, run, async () => {
    isDone = await publishOnce(ports, run, await currentReport(ports, run, mark.since));
  });
  const isAbandoned = !isDone && ports.clock.now() - Date.parse(mark.since) > republishForMs;
  if (isAbandoned) ports.log.error('gave up publishing to GitHub or Slack', { run: run.id });
  if (isDone || isAbandoned) await clearUnpublished(ports, mark);
  return true;
}

/** Older versions marked the run itself, after a break-glass approval. */
async function convertOldMark(ports: Ports, run: Run): Promise<void> {
  await markUnpublished(ports, run);
  // A run with a timer shares these attributes, and keeps them.
  const status = hasEnded(run) ? (run.outcome ?? 'failed') : 'waiting';
  await saveRun(
    ports,
    run,
    { status },
    run.timers.resumeAt === undefined && hasEnded(run) ? ['progress.unpublished', 'since'] : ['progress.unpublished'],
  );
}

/** A run that the dead-letter function ended has no report of its failure, and no record in the audit trail. */
async function currentReport(ports: Ports, run: Run, finishedAt: string): Promise<RunReport> {
  const stored =
    run.progress.report === undefined ? undefined : await readCurrentReport(ports, run).catch(() => undefined);
  if (!hasEnded(run) || !run.outcome || stored?.status === run.outcome) return stored ?? readCurrentReport(ports, run);
  if (stored && run.outcome !== 'failed') return { ...stored, status: run.outcome };
  const lines = await withDetails(ports, await readIntactLinesOfRound(ports.table, run));
  const [managed, notUndone] = [await countManagedResources(ports, run), await writtenLines(ports, run)];
  const report = ports.redactor.maskJson(
    buildReport(run, { status: run.outcome, lines, managed, notUndone, finishedAt }),
  );
  await storeEndedRun(ports, run, report);
  return report;
}

/** Taken from the ledger, because a run whose lines are damaged would seem to have changed nothing. */
async function writtenLines({ table }: Ports, run: Run): Promise<string[]> {
  if (!appliesPlan(run.kind) || run.progress.problem?.code !== 'RECEIPT_CORRUPT') return [];
  const written = (await table.query(scopePartition(runScope(run)), ledgerPrefix)).filter(
    ({ lastRun, entries }) => lastRun === run.id && Array.isArray(entries) && entries.length > 0,
  );
  return written.map((item) => `line ${lineOfKey(item, ledgerPrefix)} (it may have been applied)`);
}
