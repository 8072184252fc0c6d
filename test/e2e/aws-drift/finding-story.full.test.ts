/** One outside edit from its scan to its repair, on the emulated installation with the real AWS provider. */
import { expect, it, onTestFinished } from 'vitest';
import { press } from '../../../functions/demo/harness/slack.ts';
import { skipTo } from '../../../infra/local/idle.ts';
import { textOf } from '../../../infra/simulator/slack/block-kit.ts';
import { missingForRoots } from '../../support/installed-tools.ts';
import { openEmulatorHarness } from '../harness/harness.ts';
import { jsonApi } from './edits.ts';
import { providerBlock, startCloud } from './repository.ts';

const groups = (release: number): string => `${providerBlock}
resource "terraform_data" "release" { input = ${release} }
resource "aws_cloudwatch_log_group" "api" {
  name              = "api"
  retention_in_days = 7
}
resource "aws_cloudwatch_log_group" "audit" {
  name = "audit"
  lifecycle { ignore_changes = [retention_in_days] }
}
`;

async function startInstallation() {
  const harness = await openEmulatorHarness({ toolPath: process.env['PATH'] ?? '' });
  onTestFinished(() => harness.stop());
  const { control } = harness.sim;
  control.edit('github.role', { login: 'robin', role: 'maintain' });
  const issue = () => harness.sim.state().github.repositories[0]?.issues?.at(-1) ?? expect.fail('no dashboard');
  /** Skips the waits of the next two minutes. */
  async function settle(): Promise<void> {
    async function isIdle(): Promise<boolean> {
      const due = await harness.emulator.nextDue();
      if (due === undefined || due - Date.now() > 120_000) return due !== undefined;
      skipTo(due);
      return false;
    }
    await expect.poll(isIdle, { timeout: 600_000 }).toBe(true);
  }
  let merges = 0;
  return {
    dashboard: () => issue().body,
    request: () =>
      (harness.sim.state().slack.channels[0]?.messages ?? [])
        .map(({ blocks }) => textOf(blocks))
        .findLast((text) => text.includes('Approval required')),
    async merge(files: Record<string, string>) {
      const branch = `change-${++merges}`;
      control.edit('github.push', { branch, files });
      const { before = '' } = control.edit('github.merge', { number: control.edit('github.open', { branch }).number });
      await control.deliver(harness.webhookUrl, control.webhook('push', { before }), harness.webhookSecret);
      await settle();
    },
    async press(button: 'Approve' | 'Reject') {
      await press(harness, { user: 'U0000ROBIN', button });
      await settle();
    },
    async scan() {
      skipTo(Date.now() + 3_700_000);
      await harness.emulator.invoke('schedule', { scheduledAt: new Date().toISOString() });
      await settle();
    },
    async repair() {
      const { number, body } = issue();
      const [tick = expect.fail(body)] = /<!-- lockkeeper:repair[^>]*-->/.exec(body) ?? [];
      const { from } = control.edit('github.editIssue', { number, author: 'robin', tick });
      const webhook = control.webhook('issues.edited', { number, from, sender: 'robin' });
      await control.deliver(harness.webhookUrl, webhook, harness.webhookSecret);
      await settle();
    },
  };
}

it.skipIf(missingForRoots().length > 0)(
  'an outside edit survives unrelated releases, appears on the Slack request, and is repaired by its checkbox',
  { timeout: 900_000 },
  async () => {
    const { url, env, backend } = await startCloud();
    const team = await startInstallation();
    const logs = (action: string, body: object) => jsonApi(url)('logs', `Logs_20140328.${action}`, body);
    const daysOf = async (name: string) =>
      (await logs('DescribeLogGroups', { logGroupNamePrefix: name })).logGroups[0].retentionInDays;
    const production = {
      approvers: [{ github: 'robin', slack: 'U0000ROBIN' }],
      slack: { channel: 'C0RELEASES' },
      stacks: { env },
      drift: { enabled: true, schedule: '1h' },
    };
    const line = { id: 'app', adapter: 'terraform', op: 'root', path: 'app', when_changed: true };
    await team.merge({
      'lockkeeper.yaml': JSON.stringify({ version: 1, events: { push: ['production'] }, environments: { production } }),
      'release.plan.yaml': JSON.stringify({ version: 1, changes: [{ ...line, environments: ['production'] }] }),
      'app/backend.tf': backend,
      'app/main.tf': groups(1),
    });
    await team.press('Approve');

    // The waiting release was planned before the edits, and applies exactly that plan.
    await team.merge({ 'app/main.tf': groups(2) });
    for (const logGroupName of ['api', 'audit']) await logs('PutRetentionPolicy', { logGroupName, retentionInDays: 1 });
    await team.scan();
    await team.press('Approve');
    await team.merge({ 'README.md': 'Hello' });
    expect(await daysOf('api')).toBe(1);
    expect(team.dashboard()).toMatch(/### Drifted(?:(?!###).)*stack `app`/s);
    expect(team.dashboard()).toContain('**Repair** 1 drifted resource');
    expect(team.dashboard()).toMatch(/aws_cloudwatch_log_group\.audit.*No apply reverts this/);

    await team.merge({ 'app/main.tf': groups(3) });
    expect(team.request()).toMatch(/overwrit.*aws_cloudwatch_log_group\.api/is);
    await team.press('Reject');
    await team.merge({ 'app/main.tf': groups(2) });
    await team.scan();

    await team.repair();
    expect([await daysOf('api'), await daysOf('audit')]).toEqual([7, 1]);
    expect(team.dashboard()).toContain('A later scan still found the drift that is listed here');
    expect(team.dashboard()).toContain('aws_cloudwatch_log_group.audit');
    expect(team.dashboard()).not.toMatch(/aws_cloudwatch_log_group\.api|lockkeeper:repair|Drift repaired/);

    await logs('DeleteRetentionPolicy', { logGroupName: 'audit' });
    await team.scan();
    expect(team.dashboard()).toMatch(/### In sync(?:(?!###).)*stack `app`/s);
    expect(team.dashboard()).not.toContain('### Drifted');
  },
);
