/** The real AWS provider on MiniStack, through the packed CLI. */
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import type { DriftRecord } from '../../../shared/drift/format/record.ts';
import { line } from '../../../shared/drift/readers/reader.fixture.ts';
import { parseStateFile } from '../../../shared/iac/terraform/state-file.ts';
import { instancesIn } from '../../../shared/iac/terraform/state-parts.ts';
import { missingForRoots } from '../../support/installed-tools.ts';
import { commitFiles, scratchFolder } from '../../support/tools/git/repository.ts';
import { type Caller, caller, generousTiming } from '../cli-caller.ts';
import { packCli } from '../cli-package.ts';
import { startMiniStack } from '../differential/services.ts';
import { canary, editByHand } from './edits.ts';
import { startAwsProvider } from './provider.ts';

/** No apply reverts these. */
const undeclared = [
  'drifted aws_iam_role.app inline_policy[#] managed_policy_arns[#]',
  'drifted aws_route_table.app route[#]',
  'drifted aws_s3_bucket.app policy',
  'drifted aws_security_group.app ingress[#]',
];

const otherEdits = [
  'drifted aws_cloudwatch_event_rule.app event_pattern',
  'drifted aws_cloudwatch_log_group.app retention_in_days',
  'drifted aws_ecr_repository.app image_tag_mutability',
  'drifted aws_iam_policy.app policy',
  'drifted aws_iam_role_policy.app policy',
  'drifted aws_iam_user.app tags tags_all.team',
  'drifted aws_internet_gateway.app tags tags_all.team',
  'drifted aws_s3_bucket_versioning.app versioning_configuration[0].status',
  'drifted aws_secretsmanager_secret.app description',
  'drifted aws_sns_topic.app display_name',
  'drifted aws_ssm_parameter.app value! version',
  'drifted aws_subnet.app tags tags_all.team',
  'drifted aws_vpc.app tags tags_all.team',
  'missing aws_iam_role_policy_attachment.app',
  'missing aws_route.app',
  'missing aws_s3_bucket_cors_configuration.app',
  'missing aws_vpc_security_group_ingress_rule.app',
];

async function repositoryFor(tool: string, url: string, folder: string): Promise<Caller> {
  const user = caller((await packCli(generousTiming)).main);
  onTestFinished(() => user.remove());
  user.environment['HOME'] = folder;
  user.git('branch', '--move', 'main');
  // An empty mirror keeps `init` from every registry.
  writeFileSync(join(folder, 'tfrc'), `provider_installation {\n  filesystem_mirror { path = "${folder}" }\n}\n`);
  const env = {
    TF_CLI_CONFIG_FILE: join(folder, 'tfrc'),
    TF_REATTACH_PROVIDERS: await startAwsProvider(url, folder),
  };
  commitFiles(user.folder, {
    '.gitignore': '.lockkeeper\n',
    'lockkeeper.yaml': `version: 1\nenvironments:\n  staging: { stacks: ${JSON.stringify({ env })} }\n`,
    'release.plan.yaml': `version: 1\nchanges:\n  - { id: app, adapter: terraform, op: root, tool: ${tool}, path: app, environments: [staging] }\n`,
    'app/backend.tf': `terraform {\n  backend "local" { path = "${folder}/app.tfstate" }\n}\n`,
    'app/main.tf': readFileSync(join(import.meta.dirname, 'main.tf'), 'utf8'),
    'app/retired.tf': readFileSync(join(import.meta.dirname, 'retired.tf'), 'utf8'),
  });
  return user;
}

const findings = (records: readonly DriftRecord[]): string[] =>
  records
    .filter(({ status }) => status !== 'in-sync')
    .map((record) => line(record).replaceAll(/"#\w+"/g, '#'))
    .sort();

it.skipIf(missingForRoots().length > 0).each(['terraform', 'tofu'])(
  '%s reports every edit of AWS resources, and nothing else',
  { timeout: 900_000 },
  async (tool) => {
    const [{ url, stop }, folder] = [await startMiniStack(), scratchFolder(onTestFinished)];
    onTestFinished(async () => void (await stop()));
    const user = await repositoryFor(tool, url, folder);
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

    await run(0, 'apply');
    const fresh = await scan(0);
    expect(findings(fresh)).toEqual([]);
    expect(new Set(fresh.map(({ resourceType }) => resourceType)).size).toBe(23);
    expect(fresh.find(({ address }) => address === 'aws_iam_role.app')?.setApart).toContainEqual({
      path: 'inline_policy',
      reason: 'sibling',
    });

    const state = instancesIn(parseStateFile(readFileSync(join(folder, 'app.tfstate'), 'utf8'))?.resources ?? []);
    await editByHand(url, (type) => String(state.find(({ block }) => block === `${type}.app`)?.values['id']));
    expect(findings(await scan(1))).toEqual([...undeclared, ...otherEdits].sort());

    rmSync(join(user.folder, 'app/retired.tf'));
    commitFiles(user.folder, {});
    await run(0, 'apply');
    expect(findings(await scan(1))).toEqual(undeclared);
    const changed = (await run(0, 'plan')).match(/\S+(?= was changed outside Lockkeeper)/g);
    expect(changed?.sort()).toEqual(undeclared.map((text) => text.split(' ')[1]));
  },
);
