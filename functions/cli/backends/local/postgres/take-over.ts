import { setTimeout } from 'node:timers/promises';
import { codedError, hasCode, type LockkeeperError } from '../../../../../shared/errors/error.ts';
import { cancelRun } from '../../../../../shared/lifecycle/control/cancel.ts';
import { checkWaitOf } from '../../../../../shared/model/run/check-wait.ts';
import { traitsOf } from '../../../../../shared/model/run/purpose/purpose-traits.ts';
import { isVerification } from '../../../../../shared/model/run/purpose/selection.ts';
import type { Run } from '../../../../../shared/model/run/run.ts';
import { isDamagedRun, parseRun } from '../../../../../shared/model/run/run-codec.ts';
import { outputText } from '../../../../../shared/redact/output-end.ts';
import { readShownOutputs } from '../../../../../shared/store/runs/lines/shown-output.ts';
import { readCurrentReport } from '../../../../../shared/store/runs/reports.ts';
import { readRun } from '../../../../../shared/store/runs/run-store.ts';
import { throwIfInterrupted } from '../../../../queries/interrupted.ts';
import type { Store } from '../../../../queries/reader.ts';
import type { Note } from '../../../model/context.ts';
import type { EnvironmentScope, RecoverableSession } from '../../../model/session.ts';
import { defaultWaitSeconds, isPausedOrDone, isSamePlace, type PollOptions, pollRun } from '../../../runs/poll-run.ts';
import { attendedUntil } from './run-claim.ts';

/** What a command is about to do, and where. */
export interface Takeover extends EnvironmentScope {
  /** The intent of the run that it will start. */
  readonly intent: string;
  /** The run that it names. */
  readonly id?: string;
}

const pollMs = 250;

const onlyReads = (intent: string): boolean => intent === 'plan' || intent === 'drift';

/** An undo is a `prune` here, and a `follow` destroys a closed pull request's scope. */
const mayDelete: ReadonlySet<string> = new Set(['destroy', 'prune', 'clean-up', 'follow']);

/**
 * Finishes or cancels the runs of a scope and environment whose runners have stopped (P15). A destroy also waits for
 * the runs of live runners, which could otherwise create resources after it.
 * @throws LockkeeperError LOCK_HELD after `polling.leaseSeconds`; Interrupted
 */
export async function takeOverScope(
  sessions: RecoverableSession,
  next: Takeover,
  polling: PollOptions,
  note: Note,
): Promise<void> {
  const open = await sessions.current().store.table.list({ index: 'due', partition: 'open' });
  const listed = open.filter((item) => !isDamagedRun(item));
  // Only these are parsed: a run elsewhere may have a newer format.
  // mutation-point: runner.same-place
  const runs = listed.filter(
    (item) => item['item'] === 'run' && isSamePlace(item as unknown as EnvironmentScope, next),
  );
  const abandoned: Run[] = [];
  // Each is cancelled before any goes on, since the end of one wakes those that wait for its lease.
  for (const { id } of runs.map(parseRun)) {
    const run = await untilAbandoned(sessions, id, next, polling);
    if (!run || (await isCheckOfOtherJob(sessions, run, next))) continue;
    abandoned.push(run);
    const cancels = isUnwanted(run, next) && (await cancelAbandoned(sessions, run, 'The next runner'));
    if (isVerification(run)) note(`Running the last check of a soak first, as run ${id.slice(0, 12)}.`);
    else
      note(
        `The runner of run ${id.slice(0, 12)} (${traitsOf(run).word} of ${run.commit.slice(0, 7)}) has stopped. ${cancels ? 'Cancelling' : 'Finishing'} that run first.`,
      );
  }
  const { leaseSeconds: _limit, ...unlimited } = polling;
  for (const run of abandoned) await sessions.current().runner?.serve(run);
  for (const { id } of abandoned) {
    const run = await pollRun(sessions, id, unlimited);
    if (run.outcome === 'failed') await noteFailure(sessions.current().store, run, note);
  }
}

/** On GitHub, the job of one plan has none of the secrets of another plan's last check. */
async function isCheckOfOtherJob(sessions: RecoverableSession, run: Run, next: Takeover): Promise<boolean> {
  const { workers } = sessions.current();
  if (!workers || !isVerification(run) || run.phase !== 'preparing' || run.id === next.id) return false;
  const { lackOf } = await import('./check-needs.ts');
  return (await lackOf(workers.ports(), run)) !== undefined;
}

/** The run's own job is gone, so this job's log gets the output that the policy shows. An unreadable report stops nothing. */
async function noteFailure(store: Store, run: Run, note: Note): Promise<void> {
  const report = await readCurrentReport(store, run).catch(() => undefined);
  const outputs = report ? await readShownOutputs(store, report).catch(() => []) : [];
  const line = report?.lines.find(({ problem }) => problem?.code === 'COMMAND_FAILED');
  for (const end of outputs) note(outputText(end));
  note(
    'That run failed.',
    line && run.kind === 'apply' && `The command of line ${line.id} did not succeed, so the next apply runs it again.`,
    { verb: 'receipt', run: run.id, to: 'see why and what it rolled back' },
  );
}

/** Returns the run once its claim has expired. Undefined if it pauses or ends, or if its runner need not be waited for. */
async function untilAbandoned(
  sessions: RecoverableSession,
  id: string,
  next: Takeover,
  { progress, signal, leaseSeconds = defaultWaitSeconds }: PollOptions,
): Promise<Run | undefined> {
  const began = performance.now();
  let first: number | undefined;
  for (;;) {
    throwIfInterrupted(signal);
    const { store } = sessions.current();
    const now = store.clock.now();
    const until = await attendedUntil(store, { id });
    const run = await readRun(store.table, id);
    if (!run || isPausedOrDone(run)) return undefined;
    // mutation-point: runner.live-run
    if (until < now) return run;
    first ??= until;
    const isAlive = until > first;
    if (onlyReads(next.intent) || onlyReads(run.request.intent) || (isAlive && next.intent !== 'destroy'))
      return undefined;
    // A destroy need not wait for this run, which checks for a tombstone before it writes (P18).
    if (checkWaitOf(run)) return undefined;
    if (performance.now() - began > leaseSeconds * 1000) throw stillRunning(run, leaseSeconds);
    progress.show('Waiting for another runner', `run ${id.slice(0, 8)}`);
    await setTimeout(pollMs);
  }
}

/**
 * A run that has not begun to write would need the checkout and credentials of its own runner. An approved one is
 * finished unless it waits for checks, and nothing more is created just before a destroy.
 * A `forget` or `move` is finished before any
 * command that could delete what it keeps.
 */
function isUnwanted(run: Run, next: Takeover): boolean {
  const { phase, settings, approval } = run;
  if (checkWaitOf(run)) return true;
  if (approval.consumed || phase === 'guarding' || isVerification(run)) return false;
  if (traitsOf(run).keepsResources && mayDelete.has(next.intent)) return false;
  return phase === 'preparing' || phase === 'planning' || (next.intent === 'destroy' && !settings.gated);
}

/** Returns false if the run has ended, or is about to. */
export async function cancelAbandoned(sessions: RecoverableSession, run: Run, name: string): Promise<boolean> {
  try {
    return (await cancelRun(sessions.current().store, run, { name })) === 'stopped';
  } catch (error) {
    if (hasCode(error, 'RUN_OVER')) return false;
    throw error;
  }
}

function stillRunning({ id }: Run, seconds: number): LockkeeperError {
  const message = `Timed out after ${seconds} s: another runner is still at work on run ${id.slice(0, 12)}. Nothing was changed.`;
  return codedError('LOCK_HELD', message, 'Run the command again when that job has ended.');
}
