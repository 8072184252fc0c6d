import type { Run } from '../../model/run/run.ts';
import type { RunKind } from '../../model/run/run-kind.ts';
import type { BasePorts } from '../../runtime/ports.ts';
import { saveRunOrRetry } from './run-store.ts';

/**
 * Saves the run's kind before its line items are written. If the kind changed (the pull request was closed or reopened), starts a new round,
 * because items of both kinds would block each other.
 * @throws RetryLater if the run changed meanwhile.
 */
export async function setRunKind(ports: BasePorts, run: Run, kind: RunKind, tookOver: string | undefined): Promise<Run> {
  const taken = tookOver === undefined ? {} : { tookOver };
  if (run.kind === kind && tookOver === undefined) return run;
  const kindChanged = run.kind !== undefined && run.kind !== kind;
  return saveRunOrRetry(ports, run, { kind, ...taken, ...(kindChanged ? { round: run.round + 1 } : {}) }, kindChanged ? ['cursor'] : []);
}
