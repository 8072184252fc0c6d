import { withRestoreRedeploys } from '../engine/restore/redeploy.ts';
import { restoredByRollback } from '../engine/restore/selection.ts';
import { isPermanent, problemOf } from '../errors/error.ts';
import { isWaitOver } from '../lifecycle/control/poll-deployment.ts';
import { isFromOldExecution, receiveTask, type StateMachineTask } from '../lifecycle/control/receive-task.ts';
import { releaseAndWake } from '../lifecycle/control/release.ts';
import { resumeRun } from '../lifecycle/control/resume.ts';
import { completeAllTasks, completeObsoleteTasks } from '../lifecycle/control/task-tokens.ts';
import { watchRedeploy } from '../lifecycle/control/watch-redeploy.ts';
import { closeEarly } from '../lifecycle/finish/close-early.ts';
import { afterWait } from '../lifecycle/finish/end-run.ts';
import { failIfLedgerUnreadable } from '../lifecycle/finish/end-unreadable.ts';
import { endWaiting } from '../lifecycle/finish/end-waiting.ts';
import { finalizePlan, finalizeRun, runningToolJobs } from '../lifecycle/finish/finalize.ts';
import { destroyLines } from '../lifecycle/prepare/destroy-lines.ts';
import type { LedgerLine } from '../model/ledger/entry.ts';
import type { Run } from '../model/run/run.ts';
import { isCancelled } from '../model/run/run.ts';
import { runScope } from '../model/run/run-scope.ts';
import { wakeDashboardRequests } from '../reporting/dashboard/finish-request.ts';
import { rescanFromStoredReport } from '../reporting/dashboard/rescan-after-run.ts';
import { publishLockWaits } from '../reporting/publish/publish.ts';
import { publishAfterOutage } from '../reporting/publish/publish-after-outage.ts';
import { repairCard } from '../reporting/publish/slack-card.ts';
import { mustRollBack, roundStatus } from '../reporting/report/build-report.ts';
import type { Ports } from '../runtime/ports.ts';
import { closeApprovalRequest } from '../store/approvals/approval-request.ts';
import { isStale } from '../store/approvals/stale-plans.ts';
import { enterLease } from '../store/lease/lease.ts';
import { createdByRun } from '../store/ledger/created-by-run.ts';
import { readHead } from '../store/ledger/head.ts';
import { readLedger } from '../store/ledger/ledger-line.ts';
import { addDeadlineToStoredWait } from '../store/runs/deploy-wait.ts';
import { enterPhase } from '../store/runs/enter-phase.ts';
import { completeLine, queueLines, readOpenWork } from '../store/runs/phase.ts';
import { logEvent } from '../store/runs/run-log.ts';
import { claimStep, freeStep, readLinesOfRound, readRun, saveRunOrRetry } from '../store/runs/run-store.ts';
import { stopRecordedJobs } from '../store/tool-jobs/stop-recorded-jobs.ts';
import { checkApprovalOrBreakGlass } from '../workflows/approval/break-glass.ts';
import { processApprovalRequest } from '../workflows/approval/process-request.ts';
import { replan } from '../workflows/approval/replan.ts';
import { finishPlanning } from '../workflows/approval/request-approval.ts';
import { prepare } from '../workflows/prepare.ts';
import { finalizeScan } from '../workflows/scan/finalize-scan.ts';

/**
 * Runs one control step. The stored phase decides what to do, not the message (P2).
 * @throws RetryLater if the message must be redelivered.
 */
export async function advance(ports: Ports, id: string, arrival?: StateMachineTask): Promise<void> {
  const run = await readRun(ports.table, id);
  if (!run) return;
  if (run.phase === 'waiting' || run.phase === 'done') return resumeOrCleanUp(ports, run, arrival);
  const claimed = await claimStep(ports, run, await completeObsoleteTasks(ports, run));
  try {
    const now = arrival ? await receiveTask(ports, claimed, arrival) : claimed;
    await step(ports, now, arrival && !isFromOldExecution(claimed, arrival) ? arrival : undefined);
  } catch (error) {
    // The step may have saved the run since its claim. Failing the run needs the claim at once.
    const latest = isPermanent(problemOf(error)) ? await readRun(ports.table, id) : undefined;
    await freeStep(ports, latest && latest.step?.attempt === claimed.step?.attempt ? latest : claimed);
    throw error;
  }
}

/** Resumes a paused run if it is due. Otherwise completes cleanup that a crash may have interrupted, and releases any waiting Step Functions task. */
async function resumeOrCleanUp(ports: Ports, run: Run, arrival?: StateMachineTask): Promise<void> {
  if (arrival) await ports.machine.succeed(arrival.token, { next: 'done' });
  await completeAllTasks(ports, run);
  // A crash just after the run ended can leave its approval request open.
  if (run.phase === 'done' && run.question && run.honoured?.q !== run.question.q) await closeApprovalRequest(ports, { ...run.question, run: run.id });
  if (run.phase === 'waiting' && isCancelled(run)) return void (await endWaiting(ports, run, 'cancelled', run.stopping?.problem));
  await repairCard(ports, run);
  if (isResumeDue(ports, run) || (await isWaitOver(ports, run))) return void (await resumeRun(ports, run));
  await (run.phase === 'waiting' ? afterWait(ports, run) : releaseAndWake(ports, run));
  await publishAfterOutage(ports, run);
  await addDeadlineToStoredWait(ports, run);
  if (run.phase !== 'done') return;
  await wakeDashboardRequests(ports, run);
  await rescanFromStoredReport(ports, run);
  await watchRedeploy(ports, run);
}

/** A provider's rate limit has ended, or a failed destroy is due for retry. */
const isResumeDue = (ports: Ports, run: Run): boolean => run.resumeAt !== undefined && run.resumeAt <= ports.clock.now();

async function step(ports: Ports, run: Run, arrival?: StateMachineTask): Promise<void> {
  if (run.phase === 'awaiting') return processApprovalRequest(ports, run, arrival?.step === 'ask' ? arrival : undefined);
  if (run.phase === 'guarding' || run.phase === 'preparing') {
    if (isCancelled(run)) return endCancelled(ports, run);
    const due = run.phase === 'guarding' ? checkApprovalOrBreakGlass : prepare;
    return hasCrashed(run) ? endCrashedPrepare(ports, run) : failIfLedgerUnreadable(ports, run, () => due(ports, run));
  }
  if (run.phase === 'settling') return settleAsKind(ports, run);
  const open = await readOpenWork(ports, run);
  // mutation-point: phase.done-check
  if (open.length === 0) return phaseDone(ports, run);
  await requeueOpenWork(ports, run, open);
  return freeStep(ports, run);
}

function settleAsKind(ports: Ports, run: Run): Promise<void> {
  if (run.kind === 'drift') return finalizeScan(ports, run);
  return run.kind === 'plan' ? finalizePlan(ports, run) : finalizeRun(ports, run);
}

const endCancelled = (ports: Ports, run: Run): Promise<void> => closeEarly(ports, run, 'cancelled', 'The run was cancelled.', run.stopping?.problem);

const hasCrashed = (run: Run): boolean => run.stopping?.cause === 'died';

/** Rolls back earlier rounds, or ends the run if they created nothing (P1). Approved changes from earlier rounds are kept, as after any failed replan. */
async function endCrashedPrepare(ports: Ports, run: Run): Promise<void> {
  if (run.kind === 'apply' && !run.gated && (await rollBack(ports, run))) return;
  await closeEarly(ports, run, 'failed', 'The run crashed while preparing.', run.problem);
}

/** Chooses the next phase once every line has a result, so no job can still be running (P1.4). */
async function phaseDone(ports: Ports, run: Run): Promise<void> {
  if (run.phase === 'planning' && isCancelled(run)) return endCancelled(ports, run);
  if (run.phase === 'planning' && run.gated) return finishPlanning(ports, run, await readLinesOfRound(ports.table, run));
  if (run.phase === 'applying' && run.gated && !isCancelled(run) && (await isStaleWithoutFailure(ports, run))) return replan(ports, run);
  if (run.phase === 'applying' && (await needsRollback(ports, run)) && (await rollBack(ports, run))) return;
  await step(ports, await saveRunOrRetry(ports, run, { phase: 'settling', since: new Date(ports.clock.now()).toISOString() }));
}

/** A stale plan is replanned unless a line or an awaited event also failed (P7). */
async function isStaleWithoutFailure(ports: Ports, run: Run): Promise<boolean> {
  const status = roundStatus(run, await readLinesOfRound(ports.table, run));
  // mutation-point: phase.failure-beats-stale
  return (await isStale(ports, run)) && status !== 'failed' && status !== 'superseded';
}

async function needsRollback(ports: Ports, run: Run): Promise<boolean> {
  if (run.kind !== 'apply' || isCancelled(run)) return false;
  return hasCrashed(run) || mustRollBack(run, await readLinesOfRound(ports.table, run));
}

/** Rollback must not start while a tool job is running. @throws RetryLater until the jobs have stopped. */
async function stopOwnToolJobs(ports: Ports, run: Run, ledger: readonly LedgerLine[]): Promise<void> {
  const running = runningToolJobs(run, ledger);
  if (running.length === 0) return;
  const entry = await enterLease(ports, runScope(run), run.id);
  if (entry.ours) await stopRecordedJobs(ports, runScope(run), entry.tenure.fence, running);
}

/** Starts rolling back the changes of all rounds. Returns false if there are none. */
async function rollBack(ports: Ports, run: Run): Promise<boolean> {
  const scope = runScope(run);
  const head = await readHead(ports.table, scope);
  const [made, updated] = [createdByRun(run.id, head), restoredByRollback(run, head)];
  const ledger = await readLedger(ports.table, scope);
  await stopOwnToolJobs(ports, run, ledger);
  const lines = destroyLines(ledger, (line) => line.entries.some(made) || line.entries.some(updated));
  if (lines.length === 0) return false;
  const specs = new Map((await readLinesOfRound(ports.table, run)).map((line) => [line.spec.id, line.spec]));
  const inPlanOrder = lines.map((line) => ({ ...line, spec: { ...line.spec, order: specs.get(line.spec.id)?.order ?? line.spec.order } }));
  const entered = await enterPhase(ports, run, { phase: 'rolling-back', lines: withRestoreRedeploys(run, inPlanOrder, ledger, updated), change: {}, fence: 0 });
  if (entered) await logEvent(ports, entered, 'rolling back', { detail: `${lines.length} lines` });
  return true;
}

/** Recovers from lost messages: repeats the completion step of finished lines and queues ready lines that have no live claim (P2). */
async function requeueOpenWork(ports: Ports, run: Run, open: readonly { line: string; after: readonly string[] }[]): Promise<void> {
  const lines = (await readLinesOfRound(ports.table, run)).filter((line) => line.phase === run.phase);
  await publishLockWaits(ports, run, lines);
  const finished = lines.filter((line) => line.result !== undefined);
  const holding = new Set(open.flatMap((work) => [work.line, ...work.after]));
  // mutation-point: phase.repeat-tails
  for (const line of finished.filter((one) => holding.has(one.spec.id))) await completeLine(ports, run, line);
  const now = ports.clock.now();
  const idle = new Set(lines.filter((line) => line.result === undefined && line.until + 2 * ports.timing.skew < now).map((line) => line.spec.id));
  await queueLines(
    ports,
    run,
    // mutation-point: phase.requeue-ready
    open.filter((work) => work.after.length === 0 && idle.has(work.line)).map((work) => work.line),
  );
}
