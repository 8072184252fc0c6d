import { checkWaitOf } from '../../../../shared/model/run/check-wait.ts';
import { traitsOf } from '../../../../shared/model/run/purpose/purpose-traits.ts';
import { formatUtc } from '../../../../shared/render/text/labels.ts';
import { isLive, readIntactLease } from '../../../../shared/store/lease/lease.ts';
import { queueStep } from '../../../../shared/store/runs/phase.ts';
import { readIntactRun } from '../../../../shared/store/runs/run-store.ts';
import type { Note } from '../../model/context.ts';
import type { RecoverableSession } from '../../model/session.ts';
import { listActiveRuns, type PollOptions, pollRun } from '../../runs/poll-run.ts';
import { cancelAbandoned, type Takeover, takeOverScope } from './postgres/take-over.ts';
import { wakeAwaitingRuns } from './wake-awaiting.ts';

/**
 * Finishes the runs of interrupted or killed commands, then wakes those awaiting approval. Does nothing if another process serves the state.
 * On PostgreSQL, covers only the scope and environment of `next`.
 * @param exceptDigest digest, or prefix, of the plan that this command is about to approve or reject.
 */
export async function resumeInterruptedRuns(
  sessions: RecoverableSession,
  polling: PollOptions,
  note: Note,
  exceptDigest?: string,
  next?: Takeover,
): Promise<void> {
  const { runner, holds } = sessions.current();
  await finishInterruptedRuns(sessions, polling, note, next);
  if (runner ? next : holds) await wakeAwaitingRuns(sessions, polling, note, exceptDigest, runner && next);
}

/** Like `resumeInterruptedRuns`, but leaves the runs that await approval alone. */
export async function finishInterruptedRuns(
  sessions: RecoverableSession,
  polling: PollOptions,
  note: Note,
  next?: Takeover,
): Promise<void> {
  if (sessions.current().runner) return next && takeOverScope(sessions, next, polling, note);
  if (!sessions.current().holds) return;
  for (const run of await listActiveRuns(sessions.current().store)) {
    if (checkWaitOf(run)) {
      note(`Cancelling interrupted run ${run.id.slice(0, 12)}, which was waiting for checks.`);
      await cancelAbandoned(sessions, run, 'The next command');
    } else
      note(
        `Resuming interrupted run ${run.id.slice(0, 12)} (${traitsOf(run).word} of ${run.environment}, ${run.scope}) first. If it was killed, its jobs restart within 35 s.`,
      );
    const { outcome } = await pollRun(sessions, run.id, polling);
    if (outcome === 'failed')
      note('The interrupted run failed.', { verb: 'receipt', run: run.id, to: 'see why and what it rolled back' });
  }
}

/** Chooses whether a new run waits or fails if the scope's lease is held. A lease older than this session has no live holder, so it is worth waiting for. */
export async function chooseBusyPolicy(
  sessions: RecoverableSession,
  scope: string,
  note: (text: string) => void,
): Promise<'wait' | 'fail'> {
  const { holds, since, store, runner } = sessions.current();
  // CI jobs overlap, and nobody is there to run the loser again.
  if (runner) return 'wait';
  const lease = await readIntactLease(store, scope);
  if (!holds || !lease || !isLive(lease, store.clock.now()) || lease.grantedAt >= since) return 'fail';
  const holder = await readIntactRun(store.table, lease.holder);
  if (holder) await queueStep(store, holder);
  note(
    `Run ${lease.holder.slice(0, 12)} ended without releasing its lease. Waiting until ${formatUtc(lease.expiresAt)} at the latest.`,
  );
  return 'wait';
}
