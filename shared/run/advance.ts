import { closeQuestion } from '../approvals/question.ts';
import { lookAfterRest } from '../dashboard/look-after-end.ts';
import { isPermanent, problemOf } from '../errors/error.ts';
import { guardOrBreakGlass } from '../guard/break-glass.ts';
import { planAgain } from '../guard/plan-again.ts';
import { isStale } from '../guard/stale.ts';
import { enterLease } from '../lease/lease.ts';
import type { LedgerLine } from '../ledger/entry.ts';
import { readHead } from '../ledger/head.ts';
import { readLedger } from '../ledger/ledger-line.ts';
import { madeBy } from '../ledger/made-by.ts';
import { watchRedeploy } from '../redeploys/watch-redeploy.ts';
import { withRestoreRedeploys } from '../restore/redeploy.ts';
import { restoredByRollback } from '../restore/selection.ts';
import { settleScan } from '../scans/settle-scan.ts';
import { endRecorded } from '../stacks/end-recorded.ts';
import { wakeTickers } from '../ticks/look-after.ts';
import { type Arrival, arrive, isLeftBehind } from './arrive.ts';
import { ask } from './ask.ts';
import { mustRollBack, statusOf } from './assemble.ts';
import { isCancelled } from './cancel.ts';
import { mendCard } from './card.ts';
import { closeEarly } from './close-early.ts';
import { timeStoredWait } from './deploy-wait.ts';
import { destroyLines } from './destroy-lines.ts';
import { orEndUnreadable } from './end-unreadable.ts';
import { endWaiting } from './end-waiting.ts';
import { afterWait } from './ending.ts';
import { enterPhase } from './enter-phase.ts';
import type { Run } from './items.ts';
import { isWaitOver } from './look-for-event.ts';
import { queueLines, readOpenWork, tail } from './phase.ts';
import { prepare } from './prepare.ts';
import { publishLockWaits } from './publish.ts';
import { releaseAndWake } from './release.ts';
import { resumeRun } from './resume.ts';
import { logEvent } from './run-log.ts';
import { runScope } from './run-scope.ts';
import { claimStep, freeStep, readLinesOfRound, readRun, saveOrAgain } from './run-store.ts';
import { ownJobs, settle, settlePlan } from './settle.ts';
import { tellAtLast } from './tell-at-last.ts';
import { dismissMachine, tellMachine } from './tell-machine.ts';
import { tendQuestion } from './tend-question.ts';
import type { ControlWorld } from './world.ts';

/**
 * Runs one control step. The stored phase decides what to do, not the message (P2).
 * @throws RetryLater if the message must be redelivered.
 */
export async function advance(world: ControlWorld, id: string, arrival?: Arrival): Promise<void> {
  const run = await readRun(world.table, id);
  if (!run) return;
  if (run.phase === 'waiting' || run.phase === 'done') return atRest(world, run, arrival);
  const claimed = await claimStep(world, run, await tellMachine(world, run));
  try {
    const now = arrival ? await arrive(world, claimed, arrival) : claimed;
    await step(world, now, arrival && !isLeftBehind(claimed, arrival) ? arrival : undefined);
  } catch (error) {
    // The step may have saved the run since its claim. Failing the run needs the claim at once.
    const latest = isPermanent(problemOf(error)) ? await readRun(world.table, id) : undefined;
    await freeStep(world, latest && latest.step?.attempt === claimed.step?.attempt ? latest : claimed);
    throw error;
  }
}

/** Resumes a paused run if it is due. Otherwise completes cleanup that a crash may have interrupted, and releases any waiting Step Functions task. */
async function atRest(world: ControlWorld, run: Run, arrival?: Arrival): Promise<void> {
  if (arrival) await world.machine.succeed(arrival.token, { next: 'done' });
  await dismissMachine(world, run);
  // A crash just after the run ended can leave its approval request open.
  if (run.phase === 'done' && run.question && run.honoured?.q !== run.question.q) await closeQuestion(world, { ...run.question, run: run.id });
  if (run.phase === 'waiting' && isCancelled(run)) return void (await endWaiting(world, run, 'cancelled', run.stopping?.problem));
  await mendCard(world, run);
  if (isDueAgain(world, run) || (await isWaitOver(world, run))) return void (await resumeRun(world, run));
  await (run.phase === 'waiting' ? afterWait(world, run) : releaseAndWake(world, run));
  await tellAtLast(world, run);
  await timeStoredWait(world, run);
  if (run.phase !== 'done') return;
  await wakeTickers(world, run);
  await lookAfterRest(world, run);
  await watchRedeploy(world, run);
}

/** A provider's rate limit has ended, or a failed destroy is due for retry. */
const isDueAgain = (world: ControlWorld, run: Run): boolean => run.resumeAt !== undefined && run.resumeAt <= world.clock.now();

async function step(world: ControlWorld, run: Run, arrival?: Arrival): Promise<void> {
  if (run.phase === 'awaiting') return tendQuestion(world, run, arrival?.step === 'ask' ? arrival : undefined);
  if (run.phase === 'guarding' || run.phase === 'preparing') {
    if (isCancelled(run)) return endCancelled(world, run);
    const due = run.phase === 'guarding' ? guardOrBreakGlass : prepare;
    return hasDied(run) ? endDeadPrepare(world, run) : orEndUnreadable(world, run, () => due(world, run));
  }
  if (run.phase === 'settling') return settleAsKind(world, run);
  const open = await readOpenWork(world, run);
  // mutation-point: phase.done-check
  if (open.length === 0) return phaseDone(world, run);
  await tendOpenWork(world, run, open);
  return freeStep(world, run);
}

function settleAsKind(world: ControlWorld, run: Run): Promise<void> {
  if (run.kind === 'drift') return settleScan(world, run);
  return run.kind === 'plan' ? settlePlan(world, run) : settle(world, run);
}

const endCancelled = (world: ControlWorld, run: Run): Promise<void> => closeEarly(world, run, 'cancelled', 'The run was cancelled.', run.stopping?.problem);

const hasDied = (run: Run): boolean => run.stopping?.cause === 'died';

/** Rolls back earlier rounds, or ends the run if they created nothing (P1). Approved changes from earlier rounds are kept, as after any failed replan. */
async function endDeadPrepare(world: ControlWorld, run: Run): Promise<void> {
  if (run.kind === 'apply' && !run.gated && (await rollBack(world, run))) return;
  await closeEarly(world, run, 'failed', 'The run crashed while preparing.', run.problem);
}

/** Chooses the next phase once every line has a result, so no job can still be running (P1.4). */
async function phaseDone(world: ControlWorld, run: Run): Promise<void> {
  if (run.phase === 'planning' && isCancelled(run)) return endCancelled(world, run);
  if (run.phase === 'planning' && run.gated) return ask(world, run, await readLinesOfRound(world.table, run));
  if (run.phase === 'applying' && run.gated && !isCancelled(run) && (await movedOnly(world, run))) return planAgain(world, run);
  if (run.phase === 'applying' && (await mustUndo(world, run)) && (await rollBack(world, run))) return;
  await step(world, await saveOrAgain(world, run, { phase: 'settling', since: new Date(world.clock.now()).toISOString() }));
}

/** A stale plan is replanned unless a line or an awaited event also failed (P7). */
async function movedOnly(world: ControlWorld, run: Run): Promise<boolean> {
  const status = statusOf(run, await readLinesOfRound(world.table, run));
  // mutation-point: phase.failure-beats-stale
  return (await isStale(world, run)) && status !== 'failed' && status !== 'superseded';
}

async function mustUndo(world: ControlWorld, run: Run): Promise<boolean> {
  if (run.kind !== 'apply' || isCancelled(run)) return false;
  return hasDied(run) || mustRollBack(run, await readLinesOfRound(world.table, run));
}

/** Rollback must not start while a tool job is running. @throws RetryLater until the jobs have stopped. */
async function endOwnJobs(world: ControlWorld, run: Run, ledger: readonly LedgerLine[]): Promise<void> {
  const atWork = ownJobs(run, ledger);
  if (atWork.length === 0) return;
  const entry = await enterLease(world, runScope(run), run.id);
  if (entry.ours) await endRecorded(world, runScope(run), entry.tenure.fence, atWork);
}

/** Starts rolling back the changes of all rounds. Returns false if there are none. */
async function rollBack(world: ControlWorld, run: Run): Promise<boolean> {
  const scope = runScope(run);
  const head = await readHead(world.table, scope);
  const [made, updated] = [madeBy(run.id, head), restoredByRollback(run, head)];
  const ledger = await readLedger(world.table, scope);
  await endOwnJobs(world, run, ledger);
  const lines = destroyLines(ledger, (line) => line.entries.some(made) || line.entries.some(updated));
  if (lines.length === 0) return false;
  const specs = new Map((await readLinesOfRound(world.table, run)).map((line) => [line.spec.id, line.spec]));
  const inPlanOrder = lines.map((line) => ({ ...line, spec: { ...line.spec, order: specs.get(line.spec.id)?.order ?? line.spec.order } }));
  const entered = await enterPhase(world, run, { phase: 'rolling-back', lines: withRestoreRedeploys(run, inPlanOrder, ledger, updated), change: {}, fence: 0 });
  if (entered) await logEvent(world, entered, 'rolling back', { detail: `${lines.length} lines` });
  return true;
}

/** Recovers from lost messages: repeats the completion step of finished lines and queues ready lines that have no live claim (P2). */
async function tendOpenWork(world: ControlWorld, run: Run, open: readonly { line: string; after: readonly string[] }[]): Promise<void> {
  const lines = (await readLinesOfRound(world.table, run)).filter((line) => line.phase === run.phase);
  await publishLockWaits(world, run, lines);
  const finished = lines.filter((line) => line.result !== undefined);
  const holding = new Set(open.flatMap((work) => [work.line, ...work.after]));
  // mutation-point: phase.repeat-tails
  for (const line of finished.filter((one) => holding.has(one.spec.id))) await tail(world, run, line);
  const now = world.clock.now();
  const idle = new Set(lines.filter((line) => line.result === undefined && line.until + 2 * world.timing.skew < now).map((line) => line.spec.id));
  await queueLines(
    world,
    run,
    // mutation-point: phase.requeue-ready
    open.filter((work) => work.after.length === 0 && idle.has(work.line)).map((work) => work.line),
  );
}
