/** Helpers for consecutive production runs. */

import { resumeById } from '../../../shared/lifecycle/control/resume.ts';
import type { PlanDocument } from '../../../shared/model/approval/plan-document.ts';
import type { Run } from '../../../shared/model/run/run.ts';
import { answer, runAwaitingApproval } from './approvals.ts';
import { commitOf, type Harness } from './harness.ts';

/** Starts a run and advances until it awaits approval or ends. */
export async function nextRun(
  harness: Harness,
  commit: string,
  changes: readonly object[],
  more: object = {},
): Promise<Run> {
  harness.clock.advance(1000);
  return runAwaitingApproval(harness, changes, commit, more);
}

/** Starts a run and approves it once. */
export const approvedRun = async (
  harness: Harness,
  commit: string,
  changes: readonly object[],
  more: object = {},
): Promise<Run> => answer(harness, await nextRun(harness, commit, changes, more));

/** Completes the commit's deployment and resumes the run. */
export async function deployedTo(harness: Harness, run: Run, commit: string): Promise<Run> {
  harness.provider.deploy(commitOf(commit), 'success');
  await resumeById(harness.world(), run.id);
  await harness.quiet();
  return harness.run(run.id);
}

/** The stored plan document of a run's approval request. */
export function plannedIn(harness: Harness, { approval }: Run): PlanDocument {
  const body = harness.bucket.bodies(`plans/${approval.request?.digest}.json`).at(-1);
  if (body === undefined) throw new Error('there is no plan');
  return JSON.parse(body) as PlanDocument;
}
