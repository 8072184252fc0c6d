import type { JobOutcome } from '../../model/run/lines/line-result.ts';
import { recordStale } from '../../store/approvals/stale-plans.ts';
import type { ApplyContext } from '../inspect/ownership/context.ts';
import { planStale } from '../values/job-outcomes.ts';

/** Skips a line whose changes no longer match the approval, and marks the run for replanning (P7). */
export async function markStale(
  { ports, run, line }: Pick<ApplyContext, 'ports' | 'run' | 'line'>,
  cause: 'state' | 'drift' = 'drift',
  message = `The changes to line ${line.spec.id} no longer match what was approved.`,
): Promise<JobOutcome> {
  await recordStale(ports, run, line.spec.id, cause);
  return planStale(message);
}
