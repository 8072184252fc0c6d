import { tryParseObject } from '../../../shared/json/try-parse.ts';
import type { StackContext, StackDriver, StackSupport } from '../stack/driver.ts';
import { stackJob } from '../stack/stack-job.ts';
import { terraformDriver } from './driver.ts';
import { plannedState } from './output/planned-state.ts';
import { checkFetchedModules, dropWorkspaceChoice } from './prepare/check-source.ts';

export const supportFor = (createDriver: (job: StackContext) => StackDriver): StackSupport => ({
  checkSource: dropWorkspaceChoice,
  plannedWith,
  open(job) {
    const driver = createDriver(job);
    return {
      ...driver,
      prepare: (approved) => driver.prepare(approved).then(() => checkFetchedModules(job.tree, job.root, job.work)),
    };
  },
});

export const terraformJob = stackJob(supportFor(terraformDriver));

/** A plain Terraform plan is a zip whose copy of the state names the version that wrote it. */
export function plannedWith(savedPlan: string): unknown {
  return tryParseObject(plannedState(savedPlan) ?? '')?.['terraform_version'];
}
