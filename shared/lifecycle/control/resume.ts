import { hasEnded, isWaitingForEvent } from '../../model/phase/phase.ts';
import type { Run } from '../../model/run/run.ts';
import { isCancelled } from '../../model/run/run.ts';
import type { Ports } from '../../runtime/ports.ts';
import { queueStep } from '../../store/runs/phase.ts';
import { logEvent } from '../../store/runs/run-log.ts';
import { readRun, saveRun } from '../../store/runs/run-store.ts';
import { isoNow } from '../../time/timestamps.ts';

/** Cleared when a run resumes. */
const perRoundFields = [
  'stopping',
  'problem',
  'outcome',
  'ending',
  'answers',
  'resumeAt',
  'warnings',
  'cursor',
  'guard',
  'replan',
  'away',
] as const;

/** Starts the next round of a waiting run or a failed destroy (P2). Returns false if the run cannot be resumed. */
export async function resumeRun(ports: Pick<Ports, 'table' | 'queues' | 'clock' | 'ids'>, run: Run): Promise<boolean> {
  const retried = hasEnded(run) && run.outcome === 'failed' && run.resumeAt !== undefined;
  if ((!isWaitingForEvent(run) && !retried) || isCancelled(run)) return false;
  const since = isoNow(ports.clock);
  // An approved run keeps its approval. The approval check tests only expiry and live state again (P2).
  const phase = run.honoured && !retried ? ('guarding' as const) : ('preparing' as const);
  const change = { phase, round: run.round + 1, status: 'open', since };
  const resumed = await saveRun(ports, run, change, perRoundFields);
  if (!resumed) return false;
  await logEvent(ports, resumed, 'resumed');
  await queueStep(ports, resumed);
  return true;
}

export async function resumeById(
  ports: Pick<Ports, 'table' | 'queues' | 'clock' | 'ids'>,
  id: string,
): Promise<boolean> {
  const run = await readRun(ports.table, id);
  return run !== undefined && resumeRun(ports, run);
}
