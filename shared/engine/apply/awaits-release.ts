import type { RunLine } from '../../model/run/lines/run-line.ts';
import type { Run } from '../../model/run/run.ts';
import type { WorkerPorts } from '../../runtime/ports.ts';
import { readLinesOfRound } from '../../store/runs/run-store.ts';
import type { DependencyState } from '../values/inputs.ts';

/** A `verify` line checks the whole release, so it waits while any line does, for example for a deployment (P14). */
export async function awaitsRelease(
  { table }: Pick<WorkerPorts, 'table'>,
  run: Run,
  line: RunLine,
): Promise<DependencyState | undefined> {
  if (!line.spec.verifies) return undefined;
  const waiting = (await readLinesOfRound(table, run)).find(
    ({ spec, result }) => !spec.verifies && result?.status === 'waiting',
  );
  return waiting && { state: 'waiting', on: waiting.spec.id, event: waiting.result?.waitingFor ?? 'its dependency' };
}
