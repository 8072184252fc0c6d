import { formatUtc } from '../../../../shared/render/text/labels.ts';
import { isLive, readLease } from '../../../../shared/store/lease/lease.ts';
import { queueStep } from '../../../../shared/store/runs/phase.ts';
import { readRun } from '../../../../shared/store/runs/run-store.ts';
import type { LastingSession } from '../../model/session.ts';
import { openRuns, type Patience, untilRest } from '../../runs/await-run.ts';
import { wakeParked } from './wake-awaiting.ts';

/**
 * Finishes the runs of interrupted or killed commands, then wakes those awaiting approval. Does nothing if another process serves the state.
 * @param exceptDigest digest, or prefix, of the plan that this command is about to approve or reject.
 */
export async function finishLeftRuns(sessions: LastingSession, patience: Patience, note: (text: string) => void, spared?: string): Promise<void> {
  if (!sessions.current().holds) return;
  for (const run of await openRuns(sessions.current().store)) {
    note(`Resuming interrupted run ${run.id.slice(0, 12)} (${run.intent} of ${run.environment}, ${run.scope}) first.`);
    await untilRest(sessions, run.id, patience);
  }
  await wakeParked(sessions, patience, note, spared);
}

/** Chooses whether a new run waits or fails if the scope's lease is held. A lease older than this session has no live holder, so it is worth waiting for. */
export async function whenBusy(sessions: LastingSession, scope: string, note: (text: string) => void): Promise<'wait' | 'fail'> {
  const { holds, since, store } = sessions.current();
  const lease = await readLease(store, scope);
  if (!holds || !lease || !isLive(lease, store.clock.now()) || lease.grantedAt >= since) return 'fail';
  const holder = await readRun(store.table, lease.holder);
  if (holder) await queueStep(store, holder);
  note(
    `Run ${lease.holder.slice(0, 12)} ended without releasing its lease. Waiting until ${formatUtc(new Date(lease.expiresAt).toISOString())} at the latest.`,
  );
  return 'wait';
}
