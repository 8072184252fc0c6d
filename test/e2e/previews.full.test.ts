import { expect, it, onTestFinished } from 'vitest';
import { advanceClock } from '../../infra/local/process/clock.ts';
import { latestChecks } from '../../infra/simulator/github/checks.ts';
import type { WebhookInput, WebhookKind } from '../../infra/simulator/github/webhook.ts';
import { db, planOf } from './harness/actions.ts';
import { openEmulatorHarness } from './harness/harness.ts';
import { expectCleanState } from './harness/invariants.ts';

const policy = {
  version: 1,
  events: { push: [] },
  plans: [{ name: 'main', path: 'release.plan.yaml', paths: ['web'] }],
  environments: { preview: { previews: { label: 'preview', idle: '4h', max: 1 } } },
};

it('an installation skips, queues, expires and revives previews under its own roles (P13)', async () => {
  const harness = await openEmulatorHarness();
  onTestFinished(() => harness.stop());
  const { emulator, sim } = harness;
  const { control } = sim;
  const github = () => sim.state().github.repositories[0];
  const titleOf = (sha: string) => latestChecks(github()?.checks).find((check) => check.sha === sha)?.title;
  const commentOn = (number: number) => github()?.comments.find(({ issue }) => issue === number)?.body;
  const previews = () =>
    sim
      .state()
      .neon.projects.flatMap(({ branches }) => branches.map(({ name }) => name))
      .filter((name) => name.startsWith('pr-'));
  async function send<Kind extends WebhookKind>(kind: Kind, input: WebhookInput[Kind]): Promise<void> {
    await control.deliver(harness.webhookUrl, control.webhook(kind, input), harness.webhookSecret);
    await emulator.idle();
  }
  async function open(branch: string, file: string, labels: string[]): Promise<{ number: number; sha: string }> {
    control.edit('github.push', { branch, files: { [file]: branch } });
    const pull = control.edit('github.open', { branch, labels });
    await send('pull_request.opened', { number: pull.number });
    return pull;
  }
  async function sweepAfter(minutes: number): Promise<void> {
    advanceClock(minutes * 60_000);
    await emulator.invoke('schedule', {});
    await emulator.idle();
  }
  const files = { 'lockkeeper.yaml': JSON.stringify(policy), 'release.plan.yaml': planOf(db('"${ctx.scope}"')) };
  control.edit('github.push', { branch: 'main', files });

  const docs = await open('docs', 'README.md', ['preview']);
  const first = await open('first', 'web/a.ts', []);
  expect([docs, first].map(({ sha }) => titleOf(sha))).toEqual([
    'No preview: none of the plan’s paths changed',
    'No preview: label missing',
  ]);
  control.edit('github.editPull', { number: first.number, labels: ['preview'] });
  await send('pull_request.labeled', { number: first.number, label: 'preview' });
  const second = await open('second', 'web/b.ts', ['preview']);
  expect([previews(), titleOf(second.sha)]).toEqual([['pr-2'], 'Waiting for a free place']);

  await sweepAfter(200);
  expect(commentOn(first.number)).toContain('Expires soon');
  await sweepAfter(45);
  expect([previews(), titleOf(first.sha)]).toEqual([['pr-3'], 'Preview expired']);

  await send('issue_comment.created', { number: first.number, body: '/lockkeeper retry' });
  control.edit('github.editPull', { number: second.number, labels: [] });
  await sweepAfter(15);
  expect(previews()).toEqual(['pr-2']);
  expect(commentOn(first.number)).toContain('its data is fresh');
  await expectCleanState(harness);
});
