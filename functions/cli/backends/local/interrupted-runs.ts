import { formatUtc } from '../../../../shared/render/text/labels.ts';
import { isLive, readLease } from '../../../../shared/store/lease/lease.ts';
import { queueStep } from '../../../../shared/store/runs/phase.ts';
import { readRun } from '../../../../shared/store/runs/run-store.ts';
import type { LastingSession } from '../../model/session.ts';
import { openRuns, type Patience, untilRest } from '../../runs/await-run.ts';
import { wakeParked } from './wake-awaiting.ts';

/**
 * Finishes the runs that an interrupted or killed command left, before anything new is started, and wakes those that wait for an
 * answer. Attached to another command, there is nothing to do: its runs are at work.
 *
 * @param spared digest of the question that the command itself is about to answer, or its beginning.
 */
export async function finishLeftRuns(sessions: LastingSession, patience: Patience, note: (text: string) => void, spared?: string): Promise<void> {
  if (!sessions.current().holds) return;
  for (const run of await openRuns(sessions.current().store)) {
    note(`Run ${run.id.slice(0, 12)} (${run.intent} of ${run.environment}, ${run.scope}) was interrupted: it is finished first.`);
    await untilRest(sessions, run.id, patience);
  }
  await wakeParked(sessions, patience, note, spared);
}

/**
 * What a run does when the lease of its scope is taken. In a folder that was just taken nobody lives who holds it: one waits
 * until it has run out. Otherwise another command is at work, and this one is told so.
 */
export async function whenBusy(sessions: LastingSession, scope: string, note: (text: string) => void): Promise<'wait' | 'fail'> {
  const { holds, since, store } = sessions.current();
  const lease = await readLease(store, scope);
  if (!holds || !lease || !isLive(lease, store.clock.now()) || lease.grantedAt >= since) return 'fail';
  const holder = await readRun(store.table, lease.holder);
  if (holder) await queueStep(store, holder);
  note(
    `Run ${lease.holder.slice(0, 12)} ended without giving its lease back: it is taken over at ${formatUtc(new Date(lease.expiresAt).toISOString())} at the latest.`,
  );
  return 'wait';
}
