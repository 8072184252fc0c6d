import { isCancelled } from './cancel.ts';
import type { Run } from './items.ts';
import { queueStep } from './phase.ts';
import { logEvent } from './run-log.ts';
import { readRun, saveRun } from './run-store.ts';
import type { JobWorld } from './world.ts';

/** Cleared when a run resumes. */
const ofTheLastRound = ['stopping', 'problem', 'outcome', 'ending', 'answers', 'resumeAt', 'warnings', 'cursor', 'guard', 'replan', 'away'] as const;

/** Starts the next round of a waiting run or a failed destroy (P2). Returns false if the run cannot be resumed. */
export async function resumeRun(world: JobWorld, run: Run): Promise<boolean> {
  const retried = run.phase === 'done' && run.outcome === 'failed' && run.resumeAt !== undefined;
  if ((run.phase !== 'waiting' && !retried) || isCancelled(run)) return false;
  const since = new Date(world.clock.now()).toISOString();
  // An approved run keeps its approval. The approval check tests only expiry and live state again (P2).
  const phase = run.honoured && !retried ? ('guarding' as const) : ('preparing' as const);
  const change = { phase, round: run.round + 1, status: 'open', since };
  const resumed = await saveRun(world, run, change, ofTheLastRound);
  if (!resumed) return false;
  await logEvent(world, resumed, 'resumed');
  await queueStep(world, resumed);
  return true;
}

export async function resumeById(world: JobWorld, id: string): Promise<boolean> {
  const run = await readRun(world.table, id);
  return run !== undefined && resumeRun(world, run);
}
