import { setTimeout } from 'node:timers/promises';
import { isHeldSinceRequest } from '../../../shared/approvals/gate/holds-of-run.ts';
import { isPlanLine } from '../../../shared/engine/redeploy/line-results.ts';
import { codedError, type LockkeeperError } from '../../../shared/errors/error.ts';
import { checkWaitOf } from '../../../shared/model/run/check-wait.ts';
import { type RunLine, runningLine } from '../../../shared/model/run/lines/run-line.ts';
import { isRemoval } from '../../../shared/model/run/purpose/purpose.ts';
import { isCancelled, type Run, type RunWithRequest, requestKeyOf } from '../../../shared/model/run/run.ts';
import { runIdOfItem } from '../../../shared/model/run/run-codec.ts';
import { checkWaitProgress } from '../../../shared/render/text/approval/check-wait.ts';
import { plain } from '../../../shared/render/text/escape.ts';
import { count } from '../../../shared/render/text/labels.ts';
import { lockWaits, memoryWait, runAhead } from '../../../shared/render/text/run/lock-waits.ts';
import { readApprovalRequest } from '../../../shared/store/approvals/approval-request.ts';
import { readDecisions } from '../../../shared/store/approvals/decision.ts';
import { listPendingApprovals } from '../../../shared/store/approvals/find-request.ts';
import { findActiveFreeze } from '../../../shared/store/freezes/active-freeze.ts';
import { queueStep } from '../../../shared/store/runs/phase.ts';
import { readIntactLines, readIntactRun, readRun } from '../../../shared/store/runs/run-store.ts';
import { Interrupted, throwIfInterrupted } from '../../queries/interrupted.ts';
import type { Store } from '../../queries/reader.ts';
import type { Progress } from '../model/context.ts';
import type { Invocation } from '../model/input.ts';
import type { EnvironmentScope, RecoverableSession, Session } from '../model/session.ts';

export interface PollOptions {
  readonly progress: Progress;
  /** Aborted by Ctrl-C. */
  readonly signal: AbortSignal;
  /** The polling interval. */
  readonly everyMs?: number;
  /** How long to wait for another run's lease. Unlimited if omitted. */
  readonly leaseSeconds?: number;
}

export const defaultWaitSeconds = 600;

export const leaseTimeout = ({
  wait,
  waitTimeout,
}: Pick<Invocation, 'wait' | 'waitTimeout'>): Pick<PollOptions, 'leaseSeconds'> =>
  wait ? { leaseSeconds: waitTimeout ?? defaultWaitSeconds } : {};

const defaultPollMs = 100;
/** Counting reads every line, so a large run is counted less often. */
const countEveryMs = (lines: number): number => Math.max(1_000, 2 * lines);
/** Each check of a shared state is a request, so a long run is checked less often. */
const sharedPollMs = (waitedMs: number): number => Math.min(1_000, 30 + waitedMs / 20);
/** Line jobs have their own messages, so one wake is enough to find any that are missing. A wait for checks has its own too. */
const wakeEveryMs = (run: Run): number => (hasLineJobs(run) || checkWaitOf(run) ? 30_000 : 1_000);

export const hasLineJobs = ({ phase }: Pick<Run, 'phase'>): boolean =>
  ['planning', 'applying', 'rolling-back'].includes(phase);

export const isPausedOrDone = ({ phase }: Pick<Run, 'phase'>): boolean =>
  phase === 'done' || phase === 'waiting' || phase === 'awaiting';

export const isSamePlace = (one: EnvironmentScope, other: EnvironmentScope): boolean =>
  one.repository.id === other.repository.id && one.environment === other.environment && one.scope === other.scope;

const isBeingSuperseded = ({ phase, progress }: Run): boolean =>
  phase === 'awaiting' && progress.stopping?.cause === 'superseded';

/** An awaiting run counts as paused only once its approval request is stored and any decision just made has been processed. */
async function canStopPolling(store: Store, run: Run, decidedRequest: number | undefined): Promise<boolean> {
  // The run has not processed its cancellation yet.
  if (isCancelled(run) && run.phase !== 'done') return false;
  if (isBeingSuperseded(run)) return false;
  if (run.phase !== 'awaiting') return isPausedOrDone(run);
  const { digest, q } = run.approval.request;
  if (q === decidedRequest) return remainsAwaiting(store, run);
  const request = await readApprovalRequest(store.table, digest, run.id, q);
  if (!request || !expiresBeforeWindow(run)) return request !== undefined;
  // The step that stores the token also moves the expiry. Locally it would not run once this command has exited.
  return request.token !== undefined && !isInStep(store, run);
}

const expiresBeforeWindow = ({ approval: { request, freeze } }: RunWithRequest): boolean =>
  freeze?.window?.opens !== undefined && request.expiresAt < Date.parse(freeze.until);

const isInStep = ({ clock }: Store, { progress }: Run): boolean => (progress.step?.until ?? 0) > clock.now();

/** Waits until a run that was just woken has taken a step, and returns it. */
export async function pollStep(
  store: Store,
  woken: Run,
  { signal, everyMs = defaultPollMs }: PollOptions,
): Promise<Run> {
  for (;;) {
    throwIfInterrupted(signal);
    const run = (await readRun(store.table, woken.id)) as Run;
    if (run.phase !== woken.phase || (run.version !== woken.version && !isInStep(store, run))) return run;
    await setTimeout(everyMs);
  }
}

/**
 * Polls until a run pauses or finishes. Wakes a run abandoned by an earlier process, which is safe to repeat and faster than the queue's
 * visibility timeout.
 * @param decidedRequest the number of the approval request that was just decided.
 * @throws Interrupted; LockkeeperError NOT_FOUND, WAIT_TIMEOUT
 */
export async function pollRun(
  sessions: RecoverableSession,
  id: string,
  { progress, signal, everyMs = defaultPollMs, leaseSeconds }: PollOptions,
  decidedRequest?: number,
): Promise<Run> {
  const began = Date.now();
  let [counted, woken] = [0, 0];
  let countedPhase = '';
  let lineCount = 0;
  let leaseSince = began;
  for (;;) {
    throwIfInterrupted(signal);
    const session = sessions.current();
    const run = await readRun(session.store.table, id);
    if (!run) throw codedError('NOT_FOUND', `Run ${id} no longer exists.`);
    if (await canStopPolling(session.store, run, decidedRequest)) return run;
    await session.runner?.serve(run);
    const waitsForLease = run.timers.leaseRetryAt !== undefined && run.phase === 'preparing';
    if (checkWaitOf(run) && !waitsForLease) leaseSince = Date.now();
    if (waitsForLease && leaseSeconds !== undefined && Date.now() - leaseSince > leaseSeconds * 1000)
      throw leaseTimeoutError(run, leaseSeconds);
    if (Date.now() - woken > wakeEveryMs(run) && isAbandoned(session, run)) {
      woken = Date.now();
      await queueStep(session.store, run);
    }
    if (Date.now() - counted > countEveryMs(lineCount) || countedPhase !== `${run.round} ${run.phase}`) {
      const lines = await linesOfPhase(session, run);
      lineCount = lines.length;
      counted = Date.now();
      countedPhase = `${run.round} ${run.phase}`;
      showProgress(progress, run, lines);
    }
    await setTimeout(session.runner ? sharedPollMs(Date.now() - began) : everyMs);
  }
}

/** Whether the run has processed a withdrawal, or is approved but blocked by a freeze. Reads the freeze again, because the run's copy may be out of date. */
export async function remainsAwaiting(store: Store, run: RunWithRequest): Promise<boolean> {
  const { q, expiresAt } = run.approval.request;
  if (expiresAt <= store.clock.now()) return false;
  const approvals = run.approval.partial?.q === q ? run.approval.partial : undefined;
  if (!(await hasDecision(store, run))) return approvals === undefined || approvals.by.length === 0;
  const decisions = await readDecisions(store.table, requestKeyOf(run));
  const counting = decisions.filter(({ ignored }) => ignored === undefined);
  // A run that has its approvals must still take note of a rejection, a withdrawal or a hold.
  const isOutdated =
    counting.some(({ verdict }) => verdict === 'reject') || decisions.length < (approvals?.by.length ?? 0);
  if (approvals && approvals.by.length >= approvals.required)
    return (
      !isOutdated &&
      run.approval.freeze?.q === q &&
      (await findActiveFreeze(store, run)) !== undefined &&
      !(await isHeldSinceRequest(store.table, run))
    );
  // A hotfix does not release a run whose approvals are too few, or do not count.
  if (!approvals?.by.length) return counting.length === 0;
  // CI jobs can add up approvals, so a local decision may be one that the run has yet to count.
  return counting.every(
    ({ verdict, person: { through, ci, name } }) =>
      through !== 'machine' || (ci && verdict === 'approve' && approvals.by.includes(name)),
  );
}

function leaseTimeoutError({ id }: Run, seconds: number): LockkeeperError {
  const message = `Timed out after ${seconds} s: run ${id.slice(0, 12)} is still waiting for another run to release the lease.`;
  return codedError('WAIT_TIMEOUT', message, 'The run stays queued.', { verb: 'log', run: id, to: 'check on it' });
}

/** Like `pollRun`, for the command's own run: an interruption reports the run's id. */
export async function followRun(
  sessions: RecoverableSession,
  id: string,
  polling: PollOptions,
  decidedRequest?: number,
): Promise<Run> {
  return pollRun(sessions, id, polling, decidedRequest).catch((error: unknown) => {
    throw error instanceof Interrupted ? new Interrupted(id) : error;
  });
}

/** Waits for those of the runs that were superseded. Each ends in a step of its own, which would not run after the command has exited. */
export async function finishSuperseded(
  sessions: RecoverableSession,
  ids: readonly string[],
  polling: PollOptions,
): Promise<void> {
  for (const id of ids) {
    const run = await readRun(sessions.current().store.table, id);
    if (run && isBeingSuperseded(run)) await pollRun(sessions, id, polling);
  }
}

/** Whether the run lost the workers that it started with, and no step holds a live claim on it. */
const isAbandoned = (session: Session, run: Run): boolean =>
  Date.parse(run.request.startedAt) < session.since && (run.progress.step?.until ?? 0) < session.store.clock.now();

const phaseLabels: Partial<Record<Run['phase'], string>> = {
  preparing: 'Preparing',
  planning: 'Planning',
  awaiting: 'Waiting for approval',
  guarding: 'Checking the approved plan',
  applying: 'Applying',
  'rolling-back': 'Rolling back',
};

function phaseLabel(run: Run): string {
  const ahead = runAhead(run);
  if (ahead) return `Waiting for ${ahead}`;
  const checks = checkWaitOf(run);
  if (checks) return plain(checkWaitProgress(checks));
  return run.phase === 'applying' && isRemoval(run.kind) ? 'Removing' : (phaseLabels[run.phase] ?? 'Finishing');
}

async function linesOfPhase({ store }: Session, run: Run): Promise<RunLine[]> {
  return (await readIntactLines(store.table, run.id)).filter(
    (line) => isPlanLine(line) && line.round === run.round && line.phase === run.phase,
  );
}

/** A log gets a row for each new step, so a wait is part of the step. */
function showProgress(progress: PollOptions['progress'], run: Run, lines: readonly RunLine[]): void {
  const [locks, memory] = [lockWaits(lines), memoryWait(lines)];
  if (locks.length > 0) progress.show(plain([...locks, memory ?? []].flat().join(' ')));
  else if (memory) progress.show(`${phaseLabel(run)}: ${doneCount(lines)}. ${plain(memory)}`);
  else progress.show(phaseLabel(run), progressDetail(run, lines));
}

const doneCount = (lines: readonly RunLine[]): string =>
  `${lines.filter((line) => line.result !== undefined).length} of ${count(lines.length, 'line')}`;

function progressDetail(run: Run, lines: readonly RunLine[]): string {
  const rehearsing = lines.some((line) => runningLine(line)?.rehearses) ? ', rehearsing on a copy' : '';
  return lines.length === 0
    ? `run ${run.id.slice(0, 8)}`
    : `${doneCount(lines)}${rehearsing}, run ${run.id.slice(0, 8)}`;
}

/** Lists the runs that are neither paused nor finished, oldest first. */
export async function listActiveRuns(store: Store): Promise<Run[]> {
  const listed = await store.table.list({ index: 'due', partition: 'open' });
  const runs = await Promise.all(listed.map((item) => readIntactRun(store.table, runIdOfItem(item))));
  return runs.filter((run) => run !== undefined && !isPausedOrDone(run)) as Run[];
}

/** For local runs, one decision is enough regardless of the policy. A plan that needs none counts as decided. */
export async function hasDecision({ table }: Pick<Store, 'table'>, run: RunWithRequest): Promise<boolean> {
  const { partial, request } = run.approval;
  if (partial?.q === request.q && partial.required === 0) return true;
  return (await readDecisions(table, requestKeyOf(run))).length > 0;
}

export async function isReadyToResume(store: Pick<Store, 'table' | 'clock'>, run: RunWithRequest): Promise<boolean> {
  return (await hasDecision(store, run)) && !(await findActiveFreeze(store, run));
}

/** Lists the runs that have a decision but are still in the awaiting phase. */
export async function listDecidedRuns(store: Store, repository: string): Promise<Run[]> {
  const open = await listPendingApprovals(store, repository);
  const decided = await Promise.all(open.map(async ({ run }) => ((await hasDecision(store, run)) ? [run] : [])));
  return decided.flat();
}
