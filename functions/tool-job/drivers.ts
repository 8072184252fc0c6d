import type { stackTools } from '../../shared/iac/stack-tools.ts';
import type { ToolWork } from '../../shared/model/iac/tool-work.ts';
import { commandJob } from './command/job.ts';
import { conftestJob } from './conftest/job.ts';
import type { JobDriver } from './driver/driver.ts';
import { helmJob, manifestsJob } from './kubernetes/jobs.ts';
import { pulumiJob } from './pulumi/job.ts';
import { terraformJob } from './terraform/job.ts';
import { terragruntJob } from './terraform/terragrunt/driver.ts';

/** A driver for each described stack tool, beside those of other jobs. */
export type Drivers<Described> = Record<keyof Described, JobDriver<ToolWork>> & Record<string, JobDriver>;

/** Every kind of tool job, by the `tool` that its work names. */
export const drivers: Readonly<Record<string, JobDriver>> = {
  terraform: terraformJob,
  tofu: terraformJob,
  terragrunt: terragruntJob,
  pulumi: pulumiJob,
  helm: helmJob,
  kubectl: manifestsJob,
  command: commandJob,
  conftest: conftestJob,
} satisfies Drivers<typeof stackTools>;
