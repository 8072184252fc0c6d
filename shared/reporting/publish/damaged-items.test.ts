/** What GitHub and Slack show after a run's item, or the record of its card, is damaged. */
import { beforeEach, describe, expect, test } from 'vitest';
import { textOf } from '../../../infra/simulator/slack/block-kit.ts';
import { decisionButtonsOf } from '../../../infra/simulator/slack/press.ts';
import { damagesOf } from '../../../test/support/faults/damage.ts';
import { answer, runAwaitingApproval, wake } from '../../../test/support/harness/approvals.ts';
import { commandLine, createCommandHarness } from '../../../test/support/harness/commands.ts';
import { pass } from '../../../test/support/harness/deliver-until.ts';
import { createHarness, type Harness } from '../../../test/support/harness/harness.ts';
import { enableSlackApprovals, lastEphemeral, presses } from '../../../test/support/harness/slack.ts';
import { always, type Item, type Key, present } from '../../ports/table.ts';
import { chatKey, runKey } from '../../table/keys.ts';

const changes = [{ id: 'a', things: { x: '1' } }];
let harness: Harness;

beforeEach(() => {
  harness = createHarness('installation');
  enableSlackApprovals(harness);
});

const set = (key: Key, fields: Record<string, unknown>) => harness.memory.table.write(key, { set: fields }, present);
const cards = () => harness.slack.cards().map(({ blocks }) => [textOf(blocks), decisionButtonsOf(blocks).length]);
const checks = () => [...harness.code.checks.values()].filter(({ name }) => !name.endsWith('after merge'));
const thrown = () => harness.logged.filter(({ level }) => level === 'thrown');
async function sweepLater(): Promise<void> {
  harness.clock.advance(15 * 60_000);
  await harness.sweep();
}

describe('the damaged record of a card', () => {
  const every = { channel: null, ts: null, at: null, shown: null, run: null, format: null };

  test.each([{ channel: 7 }, { ts: null }, { ts: null, at: 'seven' }, { passedTo: {} }, { tries: [] }, every])(
    '%j is repaired, and the one card shows the result',
    async (fields) => {
      const run = await runAwaitingApproval(harness, changes);
      harness.clock.advance(3_600_000);
      await set(chatKey(run.id, 'card'), fields);
      expect((await answer(harness, run)).outcome).toBe('complete');
      expect(cards()).toEqual([[expect.stringContaining('Applied: 1 created'), 0]]);
      expect(await harness.memory.table.get(chatKey(run.id, 'card'))).toMatchObject({
        ts: harness.slack.cards()[0]?.ts,
        at: expect.any(Number),
      });
    },
  );

  test.each(['done', 'never'] as const)(
    'posts no second card if the answer to its repair is lost (%s)',
    async (effect) => {
      const run = await runAwaitingApproval(harness, changes);
      await set(chatKey(run.id, 'card'), every);
      harness.memory.faults.loseResponse((call) => call.op === 'write' && call.key.sk === 'CHAT#card', effect);
      await sweepLater();
      await sweepLater();
      expect(cards()).toEqual([[expect.stringContaining('Approval required'), 2]]);
      await presses(harness, 'U0000ROBIN');
      expect(cards()).toEqual([[expect.stringContaining('Applied: 1 created'), 0]]);
    },
  );

  test('is repaired after the card was taken over from an older run', async () => {
    await runAwaitingApproval(harness, changes, 'one');
    harness.clock.advance(3_600_000);
    const run = await runAwaitingApproval(harness, changes, 'two');
    await set(chatKey(run.id, 'card'), { ts: null });
    await answer(harness, run);
    expect(cards()).toEqual([[expect.stringContaining('Applied: 1 created'), 0]]);
  });

  test('or of a Slack failure does not keep the result from the check', async () => {
    harness.slack.answer = () => ({ status: 503, body: {} });
    const run = await runAwaitingApproval(harness, changes);
    await set(chatKey(run.id, 'failure'), { why: 7 });
    await answer(harness, run);
    expect([checks(), thrown()]).toMatchObject([[{ conclusion: 'success' }], []]);
  });
});

describe('a damaged run', () => {
  const failedCheck = (id: string) => ({
    status: 'completed',
    conclusion: 'failure',
    summary: expect.stringMatching(`RUN#${id} META.* is damaged[^]*Push a new commit`),
  });
  const closedCard = (id: string) => [expect.stringMatching(`RUN#${id} META.* is damaged[^]*Push a new commit`), 0];

  test('fails its check, whichever field is damaged', async () => {
    harness = createCommandHarness({}, { time_limit: '3h' }).harness;
    harness.runner.tool = () => 'works';
    harness.pull(7, 'one', [commandLine('app')]);
    const id = await harness.event('synchronize', 7, 'one');
    await pass(harness, 3 * 60_000);
    expect(checks()).toMatchObject([{ status: 'in_progress' }]);
    const back = harness.keep();
    const fields = ['id', 'phase', 'repository', 'commit', 'plan', 'scope', 'pullRequest', 'options'];
    const item = (await harness.memory.table.get(runKey(id))) as Item;
    const damages = damagesOf(item, 1).filter(({ path, wrong }) => wrong === null && fields.includes(path));
    expect(damages).toHaveLength(fields.length);
    for (const damage of damages) {
      back();
      await harness.memory.table.write(runKey(id), { put: damage.item }, always);
      await sweepLater();
      expect([checks(), thrown()], damage.path).toMatchObject([[failedCheck(id)], []]);
    }
  });

  test.each([{ plan: null }, { commit: 7 }, { slack: 7 }])('with %j closes its card', async (fields) => {
    const run = await runAwaitingApproval(harness, changes);
    harness.code.tips.set(run.branch, run.commit);
    await set(runKey(run.id), fields);
    await sweepLater();
    expect([checks(), cards()]).toMatchObject([[failedCheck(run.id)], [closedCard(run.id)]]);
    expect(checks()[0]?.actions ?? []).toEqual([]);
    expect(await harness.memory.table.list({ index: 'due', partition: 'awaiting' })).toEqual([]);
  });

  test('answers a click, and closes its card at once', async () => {
    const run = await runAwaitingApproval(harness, changes);
    await set(runKey(run.id), { plan: null });
    await presses(harness, 'U0000ROBIN');
    expect(lastEphemeral(harness, 'U0000ROBIN')).toContain('is damaged');
    expect([cards(), thrown(), harness.provider.names()]).toEqual([[closedCard(run.id)], [], []]);
  });

  test('closes its card after a Slack outage', async () => {
    const run = await runAwaitingApproval(harness, changes);
    await set(runKey(run.id), { plan: null });
    harness.slack.answer = () => ({ status: 503, body: {} });
    await sweepLater();
    expect(checks()).toMatchObject([failedCheck(run.id)]);
    harness.slack.answer = undefined;
    await sweepLater();
    expect(cards()).toEqual([closedCard(run.id)]);
  });

  test('that had finished keeps its result', async () => {
    const run = await answer(harness, await runAwaitingApproval(harness, changes));
    await set(runKey(run.id), { plan: null });
    await wake(harness, run);
    await harness.quiet();
    expect([checks(), cards()]).toMatchObject([
      [{ conclusion: 'success' }],
      [[expect.stringContaining('Applied: 1 created'), 0]],
    ]);
  });
});
