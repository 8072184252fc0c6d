import { hasEnded, isWaitingForEvent } from '../../model/phase/phase.ts';
import { hasRequest, isCancelled, type Run } from '../../model/run/run.ts';
import type { Removable } from '../../model/run/run-change.ts';
import type { Ports } from '../../runtime/ports.ts';
import { queueStep } from '../../store/runs/phase.ts';
import { logEvent } from '../../store/runs/run-log.ts';
import { readIntactRun, saveRun } from '../../store/runs/run-store.ts';
import { isoNow } from '../../time/timestamps.ts';

/** Cleared when a run resumes. */
const perRoundFields: readonly Removable[] = [
  'outcome',
  'progress.stopping',
  'progress.problem',
  'progress.ending',
  'progress.warnings',
  'progress.cursor',
  'approval.finalDecisions',
  'approval.checkTask',
  'approval.replanTask',
  'approval.outage',
  'progress.previews',
  'timers.resumeAt',
  'timers.watchUntil',
];

/** Starts the next round of a waiting run or a failed destroy (P2). Returns false if the run cannot be resumed. */
export async function resumeRun(ports: Pick<Ports, 'table' | 'queues' | 'clock' | 'ids'>, run: Run): Promise<boolean> {
  const retried = hasEnded(run) && run.outcome === 'failed' && run.timers.resumeAt !== undefined;
  if ((!isWaitingForEvent(run) && !retried) || isCancelled(run)) return false;
  const since = isoNow(ports.clock);
  const change = { round: run.round + 1, status: 'open', since };
  // An approved run keeps its approval. The approval check tests only expiry and live state again (P2).
  const resumed =
    hasRequest(run) && run.approval.consumed && !retried
      ? await saveRun(ports, run, { ...change, phase: 'guarding' }, perRoundFields)
      : await saveRun(ports, run, { ...change, phase: 'preparing' }, perRoundFields);
  if (!resumed) return false;
  await logEvent(ports, resumed, 'resumed');
  await queueStep(ports, resumed);
  return true;
}

export async function resumeById(
  ports: Pick<Ports, 'table' | 'queues' | 'clock' | 'ids'>,
  id: string,
): Promise<boolean> {
  const run = await readIntactRun(ports.table, id);
  return run !== undefined && resumeRun(ports, run);
}
