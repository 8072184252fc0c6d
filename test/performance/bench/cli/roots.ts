/** The Terraform roots that the benchmarks run, and the tools that they need. No request leaves the machine. */
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, readFileSync, realpathSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { withProject } from './workloads.ts';

const mirror = process.env['PROVIDER_MIRROR'] ?? '';

const awsProvider = `provider "aws" {
  region                      = "us-east-1"
  access_key                  = "made-up"
  secret_key                  = "made-up"
  skip_credentials_validation = true
  skip_metadata_api_check     = true
  skip_requesting_account_id  = true
}
data "aws_iam_policy_document" "read" {
  statement {
    actions   = ["s3:GetObject"]
    resources = ["*"]
  }
}
`;

const pathOf = (tool: string): string =>
  spawnSync('sh', ['-c', `command -v ${tool}`], { encoding: 'utf8' }).stdout.trim();

/** Says so if `what` has to be skipped. */
export function hasTools(what: string): boolean {
  const found = ['terraform', 'terragrunt'].every((tool) => pathOf(tool) !== '');
  if (!found) process.stderr.write(`Skipped ${what}: it needs the tools of .ci/tools on the PATH.\n`);
  return found;
}

/** Like `hasTools`, and also asks for the AWS provider. */
export function hasAwsTools(what: string): boolean {
  const found = existsSync(join(mirror, 'registry.terraform.io/hashicorp/aws'));
  if (!found) process.stderr.write(`Skipped ${what}: it needs hashicorp/aws in PROVIDER_MIRROR.\n`);
  return found && hasTools(what);
}

export const terragruntVariables = (): Record<string, string> => ({
  CHECKPOINT_DISABLE: '1',
  TG_TF_PATH: pathOf('terraform'),
  TG_NON_INTERACTIVE: 'true',
});

/** What Terraform needs for a root with the AWS provider. */
export const awsVariables = (): Record<string, string> => ({
  TF_CLI_ARGS_init: `-plugin-dir=${realpathSync(mirror)}`,
  AWS_EC2_METADATA_DISABLED: 'true',
});

export const rootNames = (count: number): string[] => Array.from({ length: count }, (_, index) => `r${index}`);

export const backendOf = (stateFile: string): string => `terraform {\n backend "local" { path = "${stateFile}" }\n}\n`;

export const builtInResources = (count: number): string => `resource "terraform_data" "x" { count = ${count} }\n`;

/** It loads the provider for a data source that calls nothing. */
export const awsRoot = (stateFile: string, resources: number): string =>
  backendOf(stateFile) + builtInResources(resources) + awsProvider;

export const awsLockFile = (): Promise<string> => fileAfter(['init'], awsProvider, '.terraform.lock.hcl');

/** Runs one Terraform command on a configuration in a new folder. @returns a file that the command wrote. */
export const fileAfter = (command: readonly string[], configuration: string, file: string): Promise<string> =>
  withProject(0, async (folder) => {
    writeFileSync(join(folder, 'main.tf'), configuration);
    const env = { ...awsVariables(), HOME: folder, CHECKPOINT_DISABLE: '1' };
    execFileSync(pathOf('terraform'), command, { cwd: folder, env });
    return readFileSync(join(folder, file), 'utf8');
  });
