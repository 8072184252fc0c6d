import type { Tool } from '../../shared/model/iac/tool-work.ts';
import type { DriverContext, DriverFactory, ToolDriver } from './driver.ts';
import { pulumiDriver } from './pulumi/driver.ts';
import { terraformDriver } from './terraform/driver.ts';
import { terragruntDriver } from './terraform/terragrunt.ts';

const drivers: Readonly<Record<Tool, DriverFactory>> = {
  terraform: terraformDriver,
  tofu: terraformDriver,
  terragrunt: terragruntDriver,
  pulumi: pulumiDriver,
};

export const createDriver = (job: DriverContext): ToolDriver => drivers[job.work.tool](job);
