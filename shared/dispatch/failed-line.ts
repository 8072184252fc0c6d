import { redeployFailed } from '../engine/redeploy/redeploy-failed.ts';
import type { Problem } from '../errors/error.ts';
import { isPlanning, isRollingBack } from '../model/phase/phase.ts';
import type { LineStatus } from '../model/run/report.ts';
import type { LineResult, Run, RunLine } from '../model/run/run.ts';
import { isRemoval } from '../model/run/run-kind.ts';

export function failedStatus(run: Run): LineStatus {
  if (isPlanning(run)) return 'error';
  if (isRollingBack(run)) return 'rollback_failed';
  return isRemoval(run.kind) ? 'destroy_failed' : 'failed';
}

/** The result of a job that threw or crashed. A failed redeploy triggers no rollback (P8). */
export const failedResult = (run: Run, { spec }: RunLine, problem: Problem): LineResult =>
  spec.redeploy ? redeployFailed(spec, problem.message) : { changes: [], outputs: {}, status: failedStatus(run), problem };
