import type { Run } from './items.ts';
import type { RunKind } from './report.ts';
import { saveOrAgain } from './run-store.ts';
import type { JobWorld } from './world.ts';

/**
 * Saves the run's kind before its line items are written. If the kind changed (the pull request was closed or reopened), starts a new round,
 * because items of both kinds would block each other.
 * @throws RetryLater if the run changed meanwhile.
 */
export async function becomes(world: JobWorld, run: Run, kind: RunKind, tookOver: string | undefined): Promise<Run> {
  const taken = tookOver === undefined ? {} : { tookOver };
  if (run.kind === kind && tookOver === undefined) return run;
  const turned = run.kind !== undefined && run.kind !== kind;
  return saveOrAgain(world, run, { kind, ...taken, ...(turned ? { round: run.round + 1 } : {}) }, turned ? ['cursor'] : []);
}
