/** Real Terraform on the emulated installation. */
import { expect, it, onTestFinished } from 'vitest';
import { press } from '../../../functions/demo/harness/slack.ts';
import { skipTo } from '../../../infra/local/idle.ts';
import { textOf } from '../../../infra/simulator/slack/block-kit.ts';
import { isInstalled } from '../../support/installed-tools.ts';
import { scratchFolder } from '../../support/tools/git/repository.ts';
import { openEmulatorHarness } from '../harness/harness.ts';
import { resource, sharedRoot } from './root.ts';

const production = {
  approvers: [{ github: 'robin', slack: 'U0000ROBIN' }],
  slack: { channel: 'C0RELEASES' },
  stacks: {},
  drift: { enabled: true, schedule: '1h' },
};

it.skipIf(!isInstalled('terraform'))(
  'an outside apply is notified once, repaired by its checkbox, and ended by a release of its code',
  { timeout: 900_000 },
  async () => {
    const root = sharedRoot(scratchFolder(onTestFinished), 'terraform');
    const harness = await openEmulatorHarness({ toolPath: process.env['PATH'] ?? '' });
    onTestFinished(() => harness.stop());
    const { control } = harness.sim;
    control.edit('github.role', { login: 'robin', role: 'maintain' });
    const issue = () => harness.sim.state().github.repositories[0]?.issues?.at(-1) ?? expect.fail('no dashboard');
    const notices = () =>
      (harness.sim.state().slack.channels[0]?.messages ?? [])
        .map(({ blocks }) => textOf(blocks))
        .filter((text) => text.includes('New drift'));
    async function isSettled() {
      const due = await harness.emulator.nextDue();
      if (due !== undefined && due - Date.now() <= 120_000) skipTo(due);
      else return due !== undefined;
      return false;
    }
    const settle = () => expect.poll(isSettled, { timeout: 600_000 }).toBe(true);
    async function deliver(...event: Parameters<typeof control.webhook>) {
      await control.deliver(harness.webhookUrl, control.webhook(...event), harness.webhookSecret);
      await settle();
    }
    async function merge(branch: string, code: string, files = {}) {
      control.edit('github.push', { branch, files: { ...files, 'site/main.tf': root.backend + code } });
      const { before = '' } = control.edit('github.merge', { number: control.edit('github.open', { branch }).number });
      await deliver('push', { before });
    }
    async function scan() {
      skipTo(Date.now() + 3_700_000);
      await harness.emulator.invoke('schedule', { scheduledAt: new Date().toISOString() });
      await settle();
    }
    const code = (size: string) =>
      resource('size', `"${size}"`) +
      resource('reader', 'terraform_data.size.output') +
      resource('disk', '1', `triggers_replace = "${size}"`);
    await merge('first', code('small') + resource('old', '1'), {
      'lockkeeper.yaml': JSON.stringify({ version: 1, events: { push: ['production'] }, environments: { production } }),
      'release.plan.yaml':
        'version: 1\nchanges:\n  - { id: site, adapter: terraform, op: root, path: site, environments: [production] }\n',
    });
    await press(harness, { user: 'U0000ROBIN', button: 'Approve' });
    await settle();
    const applied = root.inputs();

    await root.colleague(code('huge') + resource('extra', '1'));
    await scan();
    await scan();
    const { body, number } = issue();
    const box = body.split('\n').find((line) => line.includes('lockkeeper:repair')) ?? expect.fail(body);
    expect(body).toContain('changed by an apply outside Lockkeeper: `terraform_data.size`');
    expect(box).toMatch(/Repair\W+5 drifted .*deletes 1 resource, replaces 1 resource/);
    expect(notices()).toEqual([expect.stringContaining('added by an apply outside Lockkeeper')]);

    const tick = /<!-- lockkeeper:[^>]*-->/.exec(box)?.[0] ?? '';
    const { from } = control.edit('github.editIssue', { number, author: 'robin', tick });
    await deliver('issues.edited', { number, from, sender: 'robin' });
    expect(root.inputs()).toEqual(applied);

    // This release has nothing to apply, but its values become the applied ones.
    await root.colleague(code('large'));
    await merge('theirs', code('large'));
    await merge('later', code('tiny'));
    await scan();
    expect(issue().body).not.toContain('an apply outside');
    expect(notices()).toHaveLength(1);
  },
);
