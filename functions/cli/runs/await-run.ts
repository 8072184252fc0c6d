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

/** How one waits. */
export interface Patience {
  readonly progress: Progress;
  /** Aborted by Ctrl-C. */
  readonly signal: AbortSignal;
  /** How often one looks, ms; where every look costs a request, less often. */
  readonly everyMs?: number;
  /** For how long one stays with a run that waits for another one's lease, seconds; absent: until it has it. */
  readonly leaseSeconds?: number;
}

/** How long `--wait` stays where nothing else is said, seconds. */
export const defaultWait = 600;

export const boundOf = ({ wait, waitTimeout }: Pick<Invocation, 'wait' | 'waitTimeout'>): Pick<Patience, 'leaseSeconds'> =>
  wait ? { leaseSeconds: waitTimeout ?? defaultWait } : {};

const lookEveryMs = 100;
const countEveryMs = 1_000;
const wakeEveryMs = 1_000;

/** A run that stands still until something outside happens: an event, or a person's answer. */
export const rests = ({ phase }: Pick<Run, 'phase'>): boolean => phase === 'done' || phase === 'waiting' || phase === 'awaiting';

const isBeingSuperseded = ({ phase, stopping }: Run): boolean => phase === 'awaiting' && stopping?.cause === 'superseded';

/** Whether it rests for good reason: a question counts when it can be answered, and is not the one that was. */
async function isAtRest(store: Store, run: Run, answered: number | undefined): Promise<boolean> {
  // One that a person has stopped has yet to hear of it.
  if (isCancelled(run) && run.phase !== 'done') return false;
  if (isBeingSuperseded(run)) return false;
  if (run.phase !== 'awaiting' || !run.question) return rests(run);
  const { digest, q } = run.question;
  if (q === answered) return staysAnswered(store, run);
  return (await readApprovalRequest(store.table, digest, run.id, q)) !== undefined;
}

/**
 * Waits until a run rests. One that is older than the stack was left by a process that is gone: it is woken until it moves,
 * which is harmless however often, rather than waiting for its messages to become visible again.
 *
 * @param answered number of the question that was answered: a run that is still parked at it has yet to go on.
 * @throws Interrupted; LockkeeperError NOT_FOUND when there is no such run.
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
      if (!run) throw new LockkeeperError({ code: 'NOT_FOUND', message: `There is no run ${id} any more.` });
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

/**
 * Whether a run stays at a question that was answered: its step has heard the answer, and a freeze keeps it there; or it has heard that the
 * answer was taken back. What the run says of a freeze was so when its step looked, and that may be over: then it is on its way.
 */
async function staysAnswered(store: Store, run: Run): Promise<boolean> {
  const { q, expiresAt } = approvalRequestOf(run);
  if (expiresAt <= store.clock.now()) return false;
  const approvals = run.approvals?.q === q ? run.approvals : undefined;
  if (!(await isAnswered(store, run))) return approvals === undefined || approvals.by.length === 0;
  const isHeard = approvals !== undefined && approvals.by.length >= approvals.required;
  return isHeard && run.frozen?.q === q && (await findActiveFreeze(store, run)) !== undefined;
}

function leaseTaken({ id }: Run, seconds: number): LockkeeperError {
  const message = `After ${seconds} s, run ${id.slice(0, 12)} still waits for another run to give the lease back.`;
  return new LockkeeperError({ code: 'WAIT_TIMEOUT', message, hint: `It goes on by itself: \`lockkeeper log ${id.slice(0, 12)}\` tells how far it is.` });
}

/** The same for the run a command is about: whoever interrupts it is told which run stays where it is. */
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

/** Left by somebody else, and no step of it at work: its claim, like that of its lines, ends by itself. */
const isLeft = (session: Session, run: Run): boolean =>
  session.holds && Date.parse(run.startedAt) < session.since && (run.step?.until ?? 0) < session.store.clock.now();

const steps: Partial<Record<Run['phase'], string>> = {
  preparing: 'Preparing',
  planning: 'Planning',
  awaiting: 'At its question',
  guarding: 'Comparing with what was approved',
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

/** Runs that are at work, oldest first: whoever has just taken the folder knows that nobody works on them. */
export async function openRuns(store: Store): Promise<Run[]> {
  const listed = await store.table.list({ index: 'due', partition: 'open' });
  const runs = await Promise.all(listed.map((item) => readRun(store.table, parseRun(item).id)));
  return runs.filter((run) => run !== undefined && !rests(run)) as Run[];
}
