/** Edits that no apply reverts, and that every apply copies into the state. */
import { globSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { missingForRoots } from '../../support/installed-tools.ts';
import { commitFiles } from '../../support/tools/git/repository.ts';
import { canary, jsonApi, queryApi } from './edits.ts';
import { findings, providerBlock, startRepository } from './repository.ts';

const root = (release: number, days = ''): string => `${providerBlock}
resource "terraform_data" "release" { input = ${release} }
resource "aws_cloudwatch_log_group" "audit" {
  name = "audit"
  ${days || 'lifecycle { ignore_changes = [retention_in_days] }'}
}
resource "aws_ssm_parameter" "mode" {
  name  = "/mode"
  type  = "String"
  value = "express"
}
resource "aws_ssm_parameter" "token" {
  name             = "/token"
  type             = "SecureString"
  value_wo         = "first"
  value_wo_version = 1
}
`;

it.skipIf(missingForRoots().length > 0).each(['terraform', 'tofu'])(
  'with %s, an edit stays drift after the state has copied it, until it is undone or in the code',
  { timeout: 900_000 },
  async (tool) => {
    const show = ['aws_cloudwatch_log_group#retention_in_days'];
    const { url, folder, user, run, scan } = await startRepository(tool, { 'app/main.tf': root(1) }, { show });
    const call = jsonApi(url);
    const keepFor = (retentionInDays: number) =>
      call('logs', 'Logs_20140328.PutRetentionPolicy', { logGroupName: 'audit', retentionInDays });
    const put = (Name: string, more: object) =>
      call('ssm', 'AmazonSSM.PutParameter', { Name, Overwrite: true, ...more });
    const release = (...args: Parameters<typeof root>) => {
      commitFiles(user.folder, { 'app/main.tf': root(...args) });
      return run(0, 'apply');
    };
    const audit = 'drifted aws_cloudwatch_log_group.audit retention_in_days';
    await run(0, 'apply');

    // No scan sees the edits before the release does. It reverts the value, whose new `version` is no finding.
    await keepFor(1);
    await put('/mode', { Type: 'String', Value: canary });
    expect(await release(2)).toMatch(/not reverted.*aws_cloudwatch_log_group\.audit/);
    expect(readFileSync(join(folder, 'app.tfstate'), 'utf8')).toMatch(/"retention_in_days": ?1/);
    expect(findings(await scan(1))).toEqual([expect.stringContaining(audit)]);

    await keepFor(3);
    await release(3);
    const [edited] = (await scan(1)).filter(({ status }) => status === 'drifted');
    expect(edited?.attributes).toEqual([{ path: 'retention_in_days', before: 0, after: 3 }]);

    // The state still has the edit, so the tool itself now calls the undoing drift.
    await call('logs', 'Logs_20140328.DeleteRetentionPolicy', { logGroupName: 'audit' });
    expect(findings(await scan(0))).toEqual([]);
    expect(await release(4)).not.toContain('not reverted');
    expect(findings(await scan(0))).toEqual([]);

    // Only the computed `version` shows an edit of a write-only value.
    await keepFor(5);
    await put('/token', { Type: 'SecureString', Value: canary });
    const both = findings(await scan(1));
    expect(both).toEqual([expect.stringContaining(audit), 'drifted aws_ssm_parameter.token version']);
    await release(5);
    expect(findings(await scan(1))).toEqual(both);

    commitFiles(user.folder, { 'app/main.tf': root(5, 'retention_in_days = 5').replace('version = 1', 'version = 2') });
    await run(0, 'apply');
    expect(findings(await scan(0))).toEqual([]);
    expect(await release(6, 'retention_in_days = 7')).not.toContain('outside Lockkeeper');

    const stored = globSync(join(user.folder, '.lockkeeper/**')).filter((file) => statSync(file).isFile());
    expect(stored.filter((file) => readFileSync(file).includes(canary))).toEqual([]);
  },
);

const policy = JSON.stringify({
  Version: '2012-10-17',
  Statement: [{ Effect: 'Allow', Action: 'logs:*', Resource: '*' }],
});

const withLocals = (days: number, release: number): string => `${providerBlock}
locals {
  days  = ${days}
  unset = null
  policy = ${JSON.stringify(policy)}
}
resource "terraform_data" "release" { input = ${release} }
resource "aws_cloudwatch_log_group" "api" {
  name              = "api"
  retention_in_days = local.days
}
resource "aws_iam_role" "app" {
  name               = "app"
  assume_role_policy = local.policy
  dynamic "inline_policy" {
    for_each = ${JSON.stringify(release === 1 ? ['logs'] : ['logs', 'by-hand'])}
    content {
      name   = inline_policy.value
      policy = local.policy
    }
  }
}
resource "aws_cloudwatch_log_group" "old" {
  count = ${release === 1 ? 1 : 0}
  name  = "old"
}
resource "aws_ssm_parameter" "mode" {
  name        = "/mode"
  type        = "String"
  value       = "express"
  tier        = local.unset
}
`;

it.skipIf(missingForRoots().length > 0)(
  'an edit, a part and a deletion that the code adopts are in sync, and an edit behind a null local stays drift',
  { timeout: 900_000 },
  async () => {
    const { url, user, run, scan } = await startRepository('tofu', { 'app/main.tf': withLocals(7, 1) });
    const call = jsonApi(url);
    await run(0, 'apply');
    await call('logs', 'Logs_20140328.PutRetentionPolicy', { logGroupName: 'api', retentionInDays: 1 });
    await call('logs', 'Logs_20140328.DeleteLogGroup', { logGroupName: 'old' });
    await queryApi(url, 'iam')('PutRolePolicy', { RoleName: 'app', PolicyName: 'by-hand', PolicyDocument: policy });
    const parameter = { Name: '/mode', Type: 'String', Value: 'express', Tier: 'Advanced', Overwrite: true };
    await call('ssm', 'AmazonSSM.PutParameter', parameter);
    commitFiles(user.folder, { 'app/main.tf': withLocals(1, 2) });
    const left = [expect.stringContaining('drifted aws_ssm_parameter.mode tier')];
    expect(findings(await scan(1))).toEqual(left);
    await run(0, 'apply');
    expect(findings(await scan(1))).toEqual(left);
  },
);

it.skipIf(missingForRoots().length > 0)(
  '`drift reconcile` and `drift accept` of one root leave the edit of another',
  { timeout: 900_000 },
  async () => {
    const group = (name: string) =>
      `${providerBlock}resource "aws_cloudwatch_log_group" "g" {\n  name = "${name}"\n  retention_in_days = 7\n}\n`;
    const { url, folder, user, run } = await startRepository('tofu', { 'app/main.tf': group('app') });
    const changes = ['app', 'web'].map((id) => ({ id, adapter: 'terraform', op: 'root', tool: 'tofu', path: id }));
    commitFiles(user.folder, {
      'release.plan.yaml': JSON.stringify({ version: 1, environments: ['staging'], changes }),
      'web/main.tf': `terraform {\n  backend "local" { path = "${folder}/web.tfstate" }\n}\n${group('web')}`,
    });
    const logs = (action: string, body: object) => jsonApi(url)('logs', `Logs_20140328.${action}`, body);
    const days = async () =>
      (await logs('DescribeLogGroups', {})).logGroups.map((one: { retentionInDays: number }) => one.retentionInDays);
    await run(0, 'apply');
    for (const logGroupName of ['app', 'web']) await logs('PutRetentionPolicy', { logGroupName, retentionInDays: 1 });

    await run(1, 'drift', 'accept', 'web', '--until', '7d', '--reason', 'incident');
    expect(await days()).toEqual([1, 1]);
    expect(await run(0, 'drift', 'reconcile', 'app')).toContain('not reverted: aws_cloudwatch_log_group.g');
    expect(await days()).toEqual([7, 1]);
    await run(0, 'apply');
    expect(await days()).toEqual([7, 7]);
  },
);
