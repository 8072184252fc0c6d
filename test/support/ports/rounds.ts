/** Helpers for consecutive production runs. */

import { resumeById } from '../../../shared/lifecycle/control/resume.ts';
import type { PlanDocument } from '../../../shared/model/approval/plan-document.ts';
import type { Run } from '../../../shared/model/run/run.ts';
import { answer, askedRun } from './people.ts';
import { commitOf, type Workbench } from './workbench.ts';

/** Starts a run and advances until it awaits approval or ends. */
export async function nextRun(bench: Workbench, commit: string, changes: readonly object[], more: object = {}): Promise<Run> {
  bench.clock.advance(1000);
  return askedRun(bench, changes, commit, more);
}

/** Starts a run and approves it once. */
export const approvedRun = async (bench: Workbench, commit: string, changes: readonly object[], more: object = {}): Promise<Run> =>
  answer(bench, await nextRun(bench, commit, changes, more));

/** Completes the commit's deployment and resumes the run. */
export async function deployedTo(bench: Workbench, run: Run, commit: string): Promise<Run> {
  bench.provider.deploy(commitOf(commit), 'success');
  await resumeById(bench.world(), run.id);
  await bench.quiet();
  return bench.run(run.id);
}

/** The stored plan document of a run's approval request. */
export function plannedIn(bench: Workbench, { question }: Run): PlanDocument {
  const body = bench.bucket.bodies(`plans/${question?.digest}.json`).at(-1);
  if (body === undefined) throw new Error('there is no plan');
  return JSON.parse(body) as PlanDocument;
}
