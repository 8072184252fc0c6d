import { redeployFailed } from '../engine/redeploy/redeploy-job.ts';
import type { Problem } from '../errors/error.ts';
import { isPlanning, isRollingBack } from '../model/phase/phase.ts';
import type { LineResult } from '../model/run/lines/line-result.ts';
import type { RunLine } from '../model/run/lines/run-line.ts';
import { continuesOnFailure } from '../model/run/on-failure.ts';
import { appliesPlan, isRemoval } from '../model/run/purpose/purpose.ts';
import type { LineStatus } from '../model/run/report.ts';
import type { Run } from '../model/run/run.ts';
import { all, lacks, present } from '../ports/table.ts';
import type { Ports } from '../runtime/ports.ts';
import { runKey } from '../table/keys.ts';
import { write } from '../table/write.ts';

export function failedStatus(run: Run): LineStatus {
  if (isPlanning(run)) return 'error';
  if (isRollingBack(run)) return 'rollback_failed';
  return isRemoval(run.kind) ? 'destroy_failed' : 'failed';
}

/** The result of a job that threw or crashed. A failed redeploy triggers no rollback (P8). */
export const failedResult = (run: Run, { spec }: RunLine, problem: Problem): LineResult =>
  spec.redeploy ? redeployFailed(spec, problem) : { changes: [], outputs: {}, status: failedStatus(run), problem };

/** A failed or blocked line stops an apply: running lines finish, then the run rolls back. */
const stopsTheRun = (run: Run, result: LineResult): boolean =>
  run.phase === 'applying' && appliesPlan(run.kind) && (result.status === 'failed' || result.status === 'blocked');

/** Idempotent, and repeated on redelivery in case a crash interrupted it. */
export async function stopIfFailed(
  ports: Pick<Ports, 'table' | 'ids' | 'log'>,
  run: Run,
  line: string,
  result: LineResult,
): Promise<void> {
  if (run.progress.stopping || continuesOnFailure(run) || !stopsTheRun(run, result)) return;
  const stopping = { cause: 'failed', round: run.round, ...(result.problem ? { problem: result.problem } : {}) };
  await write(ports, runKey(run.id), { set: { stopping } }, all(present, lacks('stopping')));
  ports.log.warn('line failed, stopping the run', { run: run.id, line, code: result.problem?.code });
}
