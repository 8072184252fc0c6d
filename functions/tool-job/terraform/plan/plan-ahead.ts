import { parseStateVersion, sameState } from '../../../../shared/iac/terraform/state/state-version.ts';
import { isSuccess } from '../../process/run-tool.ts';
import type { StackContext } from '../../stack/driver.ts';
import type { Calls } from '../calls/calls.ts';
import type { StreamResult } from '../output/call-result.ts';
import { contentOf, plannedState } from '../output/planned-state.ts';
import { runPlan } from './plan.ts';

/**
 * Plans before the state is read. If the plan file's copy of the state is what the last apply left, it stands in for `state pull`.
 * @returns the plan's result, or undefined if the plan must be repeated because it may stem from another state than the one that was read.
 */
export async function planAhead(job: StackContext, calls: Calls, file: string): Promise<StreamResult | undefined> {
  const result = await runPlan(job, calls, file);
  if (!isSuccess(result.end)) return result;
  const copy = plannedState(file);
  if (copy === undefined) return undefined;
  if (contentOf(job, copy) === job.work.lastSeen) calls.assumePulled(copy);
  return sameState(parseStateVersion(copy), parseStateVersion((await calls.pulledText()) ?? '')) ? result : undefined;
}
