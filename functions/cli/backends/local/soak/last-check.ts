/** On PostgreSQL no timer ends a soak, so a job that comes after the soak time runs its last check (P15). */

import { setTimeout } from 'node:timers/promises';
import { advised } from '../../../../../shared/errors/advice.ts';
import type { Problem } from '../../../../../shared/errors/error.ts';
import { advanceStage } from '../../../../../shared/lifecycle/promotion/advance.ts';
import { type Candidate, isHeld, nextStepAt } from '../../../../../shared/model/promotion/promotion.ts';
import { stepScope } from '../../../../../shared/model/run/advice/run-steps.ts';
import { type Run, runScope } from '../../../../../shared/model/run/run.ts';
import { isLive, readIntactLease } from '../../../../../shared/store/lease/lease.ts';
import { readStage, type StageAddress, type StageTarget } from '../../../../../shared/store/promotion/stage.ts';
import { readIntactRun } from '../../../../../shared/store/runs/run-store.ts';
import { throwIfInterrupted } from '../../../../queries/interrupted.ts';
import type { Store } from '../../../../queries/reader.ts';
import type { RecoverableSession } from '../../../model/session.ts';
import { defaultWaitSeconds, isPausedOrDone, type PollOptions, pollRun } from '../../../runs/poll-run.ts';
import { attendedUntil } from '../postgres/run-claim.ts';

export interface CheckJob {
  readonly sessions: RecoverableSession;
  readonly polling: PollOptions;
  readonly note: (text: string) => void;
}

/** The run of the check, and why it is left to another job. */
interface LastCheck {
  readonly run: Run;
  readonly obstacle?: Problem;
}

const pollMs = 250;

/** The candidate whose soak time is over, if it has neither passed nor stopped. */
export async function dueCandidate({ table, clock }: Store, at: StageAddress): Promise<Candidate | undefined> {
  const { candidate } = await readStage(table, at);
  return candidate && isHeld(candidate) && nextStepAt(candidate) <= clock.now() ? candidate : undefined;
}

/**
 * Ends a soak that is due. Runs its last check, or waits for the job that does. Takes up no other run.
 * @param obstacleTo says why this job must not run the check.
 * @returns undefined if the soak needs no check.
 * @throws Interrupted; LockkeeperError WAIT_TIMEOUT
 */
export async function runLastCheck(
  job: CheckJob,
  at: StageTarget,
  obstacleTo: (check: Run) => Promise<Problem | undefined>,
): Promise<LastCheck | undefined> {
  const { sessions, polling, note } = job;
  const { store, workers } = sessions.current();
  if (!workers) return undefined;
  await advanceStage(workers.ports(), at);
  const { candidate } = await readStage(store.table, at);
  const check = candidate?.state === 'verifying' && (await readIntactRun(store.table, candidate.verifier ?? ''));
  if (!check) return undefined;
  const { run, isFree } = await untilUnattended(job, check);
  if (!isFree) return { run };
  const obstacle = (await obstacleTo(run)) ?? (await stoppedHolder(store, run));
  if (obstacle) return { run, obstacle };
  note(`Running the last check of commit ${run.commit.slice(0, 7)} in ${run.environment}, as run ${shortId(run)}.`);
  workers.isolate(run.id);
  return { run: await pollRun(sessions, run.id, { leaseSeconds: defaultWaitSeconds, ...polling }) };
}

const shortId = ({ id }: Pick<Run, 'id'>): string => id.slice(0, 12);

/** `isFree`: the check is unfinished, and no other runner has it. */
async function untilUnattended({ sessions, polling }: CheckJob, check: Run): Promise<{ run: Run; isFree: boolean }> {
  const { progress, signal, leaseSeconds = defaultWaitSeconds } = polling;
  const began = performance.now();
  for (;;) {
    throwIfInterrupted(signal);
    const { store } = sessions.current();
    const isAttended = (await attendedUntil(store, check)) >= store.clock.now();
    const run = (await readIntactRun(store.table, check.id)) ?? check;
    if (isPausedOrDone(run) || performance.now() - began > leaseSeconds * 1000) return { run, isFree: false };
    if (!isAttended) return { run, isFree: true };
    progress.show(`Waiting for the last check in ${run.environment}`, `run ${run.id.slice(0, 8)}`);
    await setTimeout(pollMs);
  }
}

/** The check would have to finish that run first. */
async function stoppedHolder(store: Store, check: Run): Promise<Problem | undefined> {
  const lease = await readIntactLease(store, runScope(check));
  if (!lease || !isLive(lease, store.clock.now()) || lease.holder === check.id) return undefined;
  const holder = { id: lease.holder };
  if ((await attendedUntil(store, holder)) >= store.clock.now()) return undefined;
  return {
    code: 'PROMOTION_PENDING',
    message: `The last check in ${check.environment} waits for run ${shortId(holder)}, whose runner has stopped.`,
    ...advised({ verb: 'retry', run: holder.id, scope: stepScope(check), to: 'finish it' }),
  };
}
