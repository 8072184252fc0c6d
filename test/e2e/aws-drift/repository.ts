/** A repository with one root for the real AWS provider on MiniStack, and the packed CLI. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import type { DriftRecord } from '../../../shared/drift/format/record.ts';
import { line } from '../../../shared/drift/readers/reader.fixture.ts';
import { commitFiles, scratchFolder } from '../../support/tools/git/repository.ts';
import { caller, generousTiming } from '../cli-caller.ts';
import { packCli } from '../cli-package.ts';
import { startMiniStack } from '../differential/services.ts';
import { canary } from './edits.ts';
import { startAwsProvider } from './provider.ts';

/** Starts MiniStack and the provider. `env` is for the policy's `stacks`. */
export async function startCloud() {
  const [{ url, stop }, folder] = [await startMiniStack(), scratchFolder(onTestFinished)];
  onTestFinished(async () => void (await stop()));
  // An empty mirror keeps `init` from every registry.
  writeFileSync(join(folder, 'tfrc'), `provider_installation {\n  filesystem_mirror { path = "${folder}" }\n}\n`);
  const env = { TF_CLI_CONFIG_FILE: join(folder, 'tfrc'), TF_REATTACH_PROVIDERS: await startAwsProvider(url, folder) };
  const backend = `terraform {\n  backend "local" { path = "${folder}/app.tfstate" }\n}\n`;
  return { url, folder, env, backend };
}

export const providerBlock = `provider "aws" {
  region                      = "us-east-1"
  access_key                  = "made-up"
  secret_key                  = "made-up"
  s3_use_path_style           = true
  skip_credentials_validation = true
  skip_metadata_api_check     = true
  skip_requesting_account_id  = true
}
`;

export async function startRepository(tool: string, files: Record<string, string>, drift: object = {}) {
  const { url, folder, env, backend } = await startCloud();
  const user = caller((await packCli(generousTiming)).main);
  onTestFinished(() => user.remove());
  user.environment['HOME'] = folder;
  user.git('branch', '--move', 'main');
  commitFiles(user.folder, {
    '.gitignore': '.lockkeeper\n',
    'lockkeeper.yaml': `version: 1\nenvironments:\n  staging: ${JSON.stringify({ stacks: { env }, drift })}\n`,
    'release.plan.yaml': `version: 1\nchanges:\n  - { id: app, adapter: terraform, op: root, tool: ${tool}, path: app, environments: [staging] }\n`,
    'app/backend.tf': backend,
    ...files,
  });
  async function run(expected: number, ...args: string[]): Promise<string> {
    const { exit, stdout, stderr } = await user.run(...args, '--env', 'staging');
    const failed = exit === expected ? undefined : /tool-output\s+(\w+)/.exec(stdout)?.[1];
    const toolOutput = failed ? (await user.run('tool-output', failed, 'app')).stdout : '';
    expect(exit, stdout + stderr + toolOutput).toBe(expected);
    expect(stdout + stderr).not.toContain(canary);
    return stdout;
  }
  const scan = async (exit: number): Promise<DriftRecord[]> =>
    JSON.parse(await run(exit, 'drift', '--fail-on-drift', '--json')).records;
  return { url, folder, env, user, run, scan };
}

export const findings = (records: readonly DriftRecord[]): string[] =>
  records
    .filter(({ status }) => status !== 'in-sync')
    .map((record) => line(record).replaceAll(/"#\w+"/g, '#'))
    .sort();
