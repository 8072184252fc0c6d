import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { canaries } from '../../functions/demo/harness/harness.ts';
import { cardsIn, deliverTo, newestCard, press } from '../../functions/demo/harness/slack.ts';
import { everyItem, everyVersion } from '../../functions/demo/harness/stored.ts';
import { advanceUntil } from '../../functions/demo/harness/until.ts';
import { textOf } from '../../infra/simulator/slack/block-kit.ts';
import { decisionButtonsOf } from '../../infra/simulator/slack/press.ts';
import type { Run } from '../../shared/model/run/run.ts';
import { planOf } from './harness/actions.ts';
import { type EmulatorHarness, openEmulatorHarness } from './harness/harness.ts';
import { askInSlack } from './harness/slack.ts';

/** Slack approvals through the real HTTP handler. */
let harness: EmulatorHarness;
beforeAll(async () => {
  harness = await openEmulatorHarness();
  for (const login of ['robin', 'alex']) harness.sim.control.edit('github.role', { login, role: 'maintain' });
  askInSlack(harness);
});
afterAll(() => harness?.stop());

const awaitsApproval = (run: Run): boolean => run.phase === 'awaiting';
const secret = (name: string) =>
  planOf(
    `  - { id: live, adapter: vercel, op: env, target: production, values: { ${name}: { secret: 'env://STRIPE_KEY' }, ${name}_MODE: live } }\n`,
  );

/** Merges a change that requires production approval. */
async function asked(branch: string): Promise<Run> {
  const { control } = harness.sim;
  control.edit('github.push', { branch, files: { 'release.plan.yaml': secret(branch.toUpperCase()) } });
  const { number } = control.edit('github.open', { branch });
  const { sha, before = '' } = control.edit('github.merge', { number });
  await control.deliver(harness.webhookUrl, control.webhook('push', { before }), harness.webhookSecret);
  return harness.runOf(sha, awaitsApproval);
}

describe('a Slack approval request', () => {
  it('is approved with one click and then shows the result (I7)', async () => {
    const run = await asked('first');
    const card = await newestCard(harness, 1);
    expect(textOf(card.blocks)).toContain(`FIRST_MODE`);
    expect(await press(harness, { user: 'U0000ROBIN', button: 'Approve' })).toBe(200);
    expect((await harness.runOf(run.commit, (one) => one.phase === 'done')).outcome).toBe('complete');
    const shown = await advanceUntil(harness.emulator, 'the end on the card', () =>
      decisionButtonsOf(cardsIn(harness)[0]?.blocks ?? []).length === 0 &&
      textOf(cardsIn(harness)[0]?.blocks).includes('applied')
        ? cardsIn(harness)[0]
        : undefined,
    );
    expect(textOf(shown.blocks)).toContain('robin approved plan');
    expect(cardsIn(harness)).toHaveLength(1);
  });

  it('rejects unmapped users and forged requests', async () => {
    const run = await asked('second');
    await newestCard(harness, 2);
    expect(await press(harness, { user: 'U0STRANGER', button: 'Approve' })).toBe(200);
    const reply = await advanceUntil(harness.emulator, 'the reply to the unmapped user', () =>
      harness.sim.state().slack.whispers.find(({ user }) => user === 'U0STRANGER'),
    );
    expect(reply.text).toContain('slack: U0STRANGER');
    expect(
      await deliverTo(harness, {
        headers: {
          'x-slack-request-timestamp': String(Math.floor(Date.now() / 1000)),
          'x-slack-signature': `v0=${'0'.repeat(64)}`,
        },
        body: 'payload={}',
      }),
    ).toBe(401);
    expect(await press(harness, { user: 'U0000ALEX', button: 'Reject' })).toBe(200);
    expect((await harness.runOf(run.commit, (one) => one.phase === 'done')).outcome).toBe('rejected');
  });

  it('leaks neither plan secrets nor Slack credentials (I1) [SEC-66]', async () => {
    await harness.emulator.idle({ ignoreDelayed: true });
    const seen = JSON.stringify(
      [harness.sim.state().slack, await everyItem(harness), await everyVersion(harness), harness.logs.lines],
      (_key, value: unknown) => (value instanceof Set ? [...value] : value),
    );
    expect(seen).toContain('FIRST_MODE');
    for (const canary of [
      canaries.STRIPE_KEY,
      canaries.SLACK_TOKEN,
      canaries.SLACK_SIGNING,
      'responseurlsecret',
      'legacy-verification-token',
    ])
      expect(seen).not.toContain(canary);
  });
});
