import { setTimeout } from 'node:timers/promises';
import { isPlanLine } from '../../../shared/engine/redeploy/line-results.ts';
import { LockkeeperError } from '../../../shared/errors/error.ts';
import { approvalRequestOf, isCancelled, parseRun, type Run } from '../../../shared/model/run/run.ts';
import { isRemoval } from '../../../shared/model/run/run-kind.ts';
import type { RunLine } from '../../../shared/model/run/run-line.ts';
import { plain } from '../../../shared/render/text/escape.ts';
import { count } from '../../../shared/render/text/labels.ts';
import { lockWaits } from '../../../shared/render/text/lock-waits.ts';
import { readApprovalRequest } from '../../../shared/store/approvals/approval-request.ts';
import { findActiveFreeze } from '../../../shared/store/freezes/active-freeze.ts';
import { queueStep } from '../../../shared/store/runs/phase.ts';
import { readRun, readRunLines } from '../../../shared/store/runs/run-store.ts';
import type { Progress } from '../model/context.ts';
import type { Invocation } from '../model/input.ts';
import { Interrupted, throwIfInterrupted } from '../model/interrupted.ts';
import type { LastingSession, Session, Store } from '../model/session.ts';
import { isAnswered } from './decided-runs.ts';

export interface Patience {
  readonly progress: Progress;
  /** Aborted by Ctrl-C. */
  readonly signal: AbortSignal;
  /** The polling interval. */
  readonly everyMs?: number;
  /** How long to wait for another run's lease. Unlimited if omitted. */
  readonly leaseSeconds?: number;
}

export const defaultWait = 600;

export const boundOf = ({ wait, waitTimeout }: Pick<Invocation, 'wait' | 'waitTimeout'>): Pick<Patience, 'leaseSeconds'> =>
  wait ? { leaseSeconds: waitTimeout ?? defaultWait } : {};

const lookEveryMs = 100;
const countEveryMs = 1_000;
const wakeEveryMs = 1_000;

export const rests = ({ phase }: Pick<Run, 'phase'>): boolean => phase === 'done' || phase === 'waiting' || phase === 'awaiting';

const isBeingSuperseded = ({ phase, stopping }: Run): boolean => phase === 'awaiting' && stopping?.cause === 'superseded';

/** An awaiting run counts as paused only once its approval request is stored and any decision just made has been processed. */
async function isAtRest(store: Store, run: Run, answered: number | undefined): Promise<boolean> {
  // The run has not processed its cancellation yet.
  if (isCancelled(run) && run.phase !== 'done') return false;
  if (isBeingSuperseded(run)) return false;
  if (run.phase !== 'awaiting' || !run.question) return rests(run);
  const { digest, q } = run.question;
  if (q === answered) return staysAnswered(store, run);
  return (await readApprovalRequest(store.table, digest, run.id, q)) !== undefined;
}

/**
 * Polls until a run pauses or finishes. Wakes a run abandoned by an earlier process, which is safe to repeat and faster than the queue's
 * visibility timeout.
 * @param decidedRequest the number of the approval request that was just decided.
 * @throws Interrupted; LockkeeperError NOT_FOUND, WAIT_TIMEOUT
 */
export async function untilRest(
  sessions: LastingSession,
  id: string,
  { progress, signal, everyMs = lookEveryMs, leaseSeconds }: Patience,
  answered?: number,
): Promise<Run> {
  const began = Date.now();
  let [counted, woken] = [0, 0];
  let countedPhase = '';
  let lines: readonly RunLine[] = [];
  for (;;) {
    throwIfInterrupted(signal);
    try {
      const session = sessions.current();
      const run = await readRun(session.store.table, id);
      if (!run) throw new LockkeeperError({ code: 'NOT_FOUND', message: `Run ${id} no longer exists.` });
      if (await isAtRest(session.store, run, answered)) return run;
      if (leaseSeconds !== undefined && run.waitsUntil !== undefined && run.phase === 'preparing' && Date.now() - began > leaseSeconds * 1000)
        throw leaseTaken(run, leaseSeconds);
      if (Date.now() - woken > wakeEveryMs && isLeft(session, run)) {
        woken = Date.now();
        await queueStep(session.store, run);
      }
      if (Date.now() - counted > countEveryMs || countedPhase !== `${run.round} ${run.phase}`) {
        lines = await linesOfPhase(session, run);
        counted = Date.now();
        countedPhase = `${run.round} ${run.phase}`;
      }
      const waits = plain(lockWaits(lines).join(' '));
      if (waits === '') progress.show(stepOf(run), doneText(run, lines));
      else progress.show(waits);
    } catch (error) {
      if (error instanceof LockkeeperError && (error.code === 'NOT_FOUND' || error.code === 'WAIT_TIMEOUT')) throw error;
      if (!(await sessions.recover())) throw error;
    }
    await setTimeout(everyMs);
  }
}

/** Whether the run has processed a withdrawal, or is approved but blocked by a freeze. Reads the freeze again, because the run's copy may be out of date. */
async function staysAnswered(store: Store, run: Run): Promise<boolean> {
  const { q, expiresAt } = approvalRequestOf(run);
  if (expiresAt <= store.clock.now()) return false;
  const approvals = run.approvals?.q === q ? run.approvals : undefined;
  if (!(await isAnswered(store, run))) return approvals === undefined || approvals.by.length === 0;
  const isHeard = approvals !== undefined && approvals.by.length >= approvals.required;
  return isHeard && run.frozen?.q === q && (await findActiveFreeze(store, run)) !== undefined;
}

function leaseTaken({ id }: Run, seconds: number): LockkeeperError {
  const message = `Timed out after ${seconds} s: run ${id.slice(0, 12)} is still waiting for another run to release the lease.`;
  return new LockkeeperError({ code: 'WAIT_TIMEOUT', message, hint: `The run stays queued. Check on it with \`lockkeeper log ${id.slice(0, 12)}\`.` });
}

/** Like `pollRun`, for the command's own run: an interruption reports the run's id. */
export async function restOf(sessions: LastingSession, id: string, patience: Patience, answered?: number): Promise<Run> {
  return untilRest(sessions, id, patience, answered).catch((error: unknown) => {
    throw error instanceof Interrupted ? new Interrupted(id) : error;
  });
}

/** Waits for those of the runs that were superseded. Each ends in a step of its own, which would not run after the command has exited. */
export async function finishSuperseded(sessions: LastingSession, ids: readonly string[], patience: Patience): Promise<void> {
  for (const id of ids) {
    const run = await readRun(sessions.current().store.table, id);
    if (run && isBeingSuperseded(run)) await untilRest(sessions, id, patience);
  }
}

/** Whether an earlier process started the run and no step holds a live claim on it. */
const isLeft = (session: Session, run: Run): boolean =>
  session.holds && Date.parse(run.startedAt) < session.since && (run.step?.until ?? 0) < session.store.clock.now();

const steps: Partial<Record<Run['phase'], string>> = {
  preparing: 'Preparing',
  planning: 'Planning',
  awaiting: 'Waiting for approval',
  guarding: 'Checking the approved plan',
  applying: 'Applying',
  'rolling-back': 'Rolling back',
};

const stepOf = (run: Run): string => (run.phase === 'applying' && isRemoval(run.kind) ? 'Removing' : (steps[run.phase] ?? 'Finishing'));

async function linesOfPhase({ store }: Session, run: Run): Promise<RunLine[]> {
  return (await readRunLines(store.table, run.id)).filter((line) => isPlanLine(line) && line.round === run.round && line.phase === run.phase);
}

function doneText(run: Run, lines: readonly RunLine[]): string {
  const done = lines.filter((line) => line.result !== undefined).length;
  return lines.length === 0 ? `run ${run.id.slice(0, 8)}` : `${done} of ${count(lines.length, 'line')}, run ${run.id.slice(0, 8)}`;
}

/** Lists the runs that are neither paused nor finished, oldest first. */
export async function openRuns(store: Store): Promise<Run[]> {
  const listed = await store.table.list({ index: 'due', partition: 'open' });
  const runs = await Promise.all(listed.map((item) => readRun(store.table, parseRun(item).id)));
  return runs.filter((run) => run !== undefined && !rests(run)) as Run[];
}
