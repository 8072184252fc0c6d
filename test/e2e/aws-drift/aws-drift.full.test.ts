/** The real AWS provider on MiniStack, through the packed CLI. */
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { parseStateFile } from '../../../shared/iac/terraform/state/state-file.ts';
import { instancesIn } from '../../../shared/iac/terraform/state/state-parts.ts';
import { missingForRoots } from '../../support/installed-tools.ts';
import { commitFiles } from '../../support/tools/git/repository.ts';
import { canary, editByHand, jsonApi } from './edits.ts';
import { findings, providerBlock, startRepository } from './repository.ts';

/** No apply reverts these. `aws_iam_user.app` sets no `tags`, and lists them in `ignore_changes`. */
const undeclared = [
  'drifted aws_iam_role.app inline_policy[#] managed_policy_arns[#]',
  'drifted aws_iam_user.app tags.team tags_all.team',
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
  'drifted aws_internet_gateway.app tags.team tags_all.team',
  'drifted aws_s3_bucket_versioning.app versioning_configuration[0].status',
  'drifted aws_secretsmanager_secret.app description',
  'drifted aws_sns_topic.app display_name',
  'drifted aws_ssm_parameter.app value! version',
  'drifted aws_subnet.app tags.team tags_all.team',
  'drifted aws_vpc.app tags.team tags_all.team',
  'missing aws_iam_role_policy_attachment.app',
  'missing aws_route.app',
  'missing aws_s3_bucket_cors_configuration.app',
  'missing aws_vpc_security_group_ingress_rule.app',
];

it.skipIf(missingForRoots().length > 0).each(['terraform', 'tofu'])(
  '%s reports every edit of AWS resources, and nothing else',
  { timeout: 900_000 },
  async (tool) => {
    const read = (name: string): string => readFileSync(join(import.meta.dirname, name), 'utf8');
    const files = { 'app/main.tf': read('main.tf'), 'app/retired.tf': read('retired.tf') };
    const { url, folder, user, run, scan } = await startRepository(tool, files);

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

it.skipIf(missingForRoots().length > 0).each(['terraform', 'tofu'])(
  '%s lists what the configuration or the policy ignores, and fails only for the rest',
  { timeout: 900_000 },
  async (tool) => {
    const ignore = [{ resource: 'aws_cloudwatch_log_group.billed', path: 'tags.CostCenter', reason: 'finance' }];
    const main = providerBlock + readFileSync(join(import.meta.dirname, 'ignored.tf'), 'utf8');
    const { url, run } = await startRepository(tool, { 'app/main.tf': main }, { ignore });
    const call = jsonApi(url);
    const tag = (logGroupName: string, key: string) =>
      call('logs', 'Logs_20140328.TagLogGroup', { logGroupName, tags: { [key]: canary } });
    const shorten = (logGroupName: string) =>
      call('logs', 'Logs_20140328.PutRetentionPolicy', { logGroupName, retentionInDays: 1 });

    await run(0, 'apply');
    await Promise.all([
      shorten('scaled'),
      tag('keyed', 'owner'),
      tag('first', 'CostCenter'),
      tag('other', 'CostCenter'),
    ]);
    await call('ssm', 'AmazonSSM.PutParameter', {
      Name: '/rotated',
      Type: 'SecureString',
      Value: canary,
      Overwrite: true,
    });
    const text = await run(0, 'drift', '--fail-on-drift', '--text');
    expect(text.match(/(?<=not drift, )(ignored|listed).*/g)?.sort()).toEqual([
      'ignored by the configuration: retention_in_days',
      'ignored by the configuration: tags.owner, tags_all.owner',
      'ignored by the configuration: value',
      'listed in drift.ignore: tags.CostCenter, tags_all.CostCenter',
      'listed in drift.ignore: tags.CostCenter, tags_all.CostCenter',
    ]);
    expect(text).not.toContain('matches no resource');
    await run(0, 'drift', '--all-plans', '--fail-on-drift');
    const plan = await run(0, 'plan');
    expect(plan).not.toContain('outside');
    expect(plan).toMatch(/the\s+plan\s+overwrites/);

    await Promise.all([shorten('unset'), tag('keyed', 'team'), tag('first', 'team')]);
    expect(findings(JSON.parse(await run(1, 'drift', '--fail-on-drift', '--json')).records)).toEqual([
      'drifted aws_cloudwatch_log_group.billed["first"] tags.team tags_all.team',
      'drifted aws_cloudwatch_log_group.keyed tags.team tags_all.team',
      'drifted aws_cloudwatch_log_group.unset retention_in_days',
    ]);
  },
);
