import { beforeEach, describe, expect, test } from 'vitest';
import type { ControlMessage } from '../../../../events/control/control-message.ts';
import { textOf } from '../../../../infra/simulator/slack/block-kit.ts';
import { decisionButtonsOf, pressed, signed } from '../../../../infra/simulator/slack/press.ts';
import {
  answer,
  putPolicy,
  runAwaitingApproval,
  throughAws,
  wake,
  writeDecision,
} from '../../../../test/support/harness/approvals.ts';
import { commitOf, createHarness, type Harness, repository } from '../../../../test/support/harness/harness.ts';
import {
  channel,
  enableSlackApprovals,
  lastEphemeral,
  press,
  presses,
  signingSecret,
  take,
} from '../../../../test/support/harness/slack.ts';
import { approvalRequestOf } from '../../../../test/support/harness/stored-run.ts';
import { handleDeadStep } from '../../../dispatch/dead-letter.ts';
import type { Run } from '../../../model/run/run.ts';
import { freeze } from '../../../store/freezes/freeze.ts';
import { chatKey } from '../../../table/keys.ts';
import { inheritCard } from './inherit-card.ts';

const changes = [{ id: 'a', things: { x: '1' } }];
let harness: Harness;

beforeEach(() => {
  harness = createHarness('installation');
  enableSlackApprovals(harness);
});

const asked = (commit = 'one', what: readonly object[] = changes, more: object = {}): Promise<Run> =>
  runAwaitingApproval(harness, what, commit, more);
const textOfCard = (at = 0): string => textOf(harness.slack.cards()[at]?.blocks);
const buttonsOfCard = (at = 0) => decisionButtonsOf(harness.slack.cards()[at]?.blocks ?? []);
const now = async (run: Run): Promise<Run> => harness.run(run.id);
/** Logged warnings and errors. */
const complaints = () =>
  harness.logged.filter(({ level }) => level === 'warn' || level === 'error' || level === 'thrown');
const decisions = () => harness.memory.items().filter(({ sk }) => sk.startsWith('DECISION#'));

describe('an approval request in Slack', () => {
  test('is one card with two buttons in the configured channel', async () => {
    await asked();
    expect(harness.slack.cards()).toHaveLength(1);
    expect(buttonsOfCard()).toHaveLength(2);
    expect(textOfCard()).toContain('⏳ *Approval required in production* <!subteam^S0RELEASERS>');
    expect(complaints()).toEqual([]);
  });

  test('is not posted without a channel', async () => {
    putPolicy(
      harness,
      JSON.stringify({
        version: 1,
        environments: { production: { approvers: [{ github: 'robin', slack: 'U0000ROBIN' }] } },
      }),
    );
    expect((await asked()).phase).toBe('awaiting');
    expect(harness.slack.calls).toEqual([]);
  });

  test('is posted once, however often the run is woken', async () => {
    const run = await asked();
    for (const _ of [1, 2, 3]) await wake(harness, run);
    await harness.quiet();
    expect(harness.slack.calls).toEqual(['chat.postMessage']);
  });

  test.each(['lost', 'after', 'before'] as const)('is posted once despite a fault: %s', async (fate) => {
    harness.fates.plan(0, fate, (name) => name === 'chat.post');
    const run = await asked();
    expect(harness.fates.met()).toContain('chat.post');
    await harness.sweep();
    expect(harness.slack.cards()).toHaveLength(1);
    await presses(harness, 'U0000ROBIN');
    expect((await now(run)).outcome).toBe('complete');
    expect(buttonsOfCard()).toEqual([]);
  });

  test.each([
    ['its first', 0],
    ['a later', 3],
  ])('is posted once in a busy channel when the response to %s post is lost', async (_, hoursDown) => {
    if (hoursDown > 0) harness.slack.answer = () => ({ status: 503, body: {} });
    else harness.fates.plan(0, 'lost', (name) => name === 'chat.post');
    const run = await asked();
    if (hoursDown > 0) {
      harness.clock.advance(hoursDown * 3_600_000);
      harness.slack.answer = undefined;
      harness.fates.plan(0, 'lost', (name) => name === 'chat.post');
      await wake(harness, run);
      await harness.deliver(harness.queues.take() as NonNullable<ReturnType<typeof harness.queues.take>>);
    }
    expect([harness.fates.met()?.includes('chat.post'), harness.slack.cards().length]).toEqual([true, 1]);
    harness.clock.advance(120_000);
    for (let said = 0; said < 700; said += 1) await harness.slack.chat.post(channel, { text: `${said}` });
    await harness.sweep();
    expect(harness.slack.cards().filter(({ blocks }) => blocks.length > 0)).toHaveLength(1);
  });

  test('stays open during a Slack outage and is posted afterwards', async () => {
    harness.slack.answer = () => ({ status: 503, body: {} });
    const run = await asked();
    expect((await now(run)).phase).toBe('awaiting');
    expect(harness.slack.cards()).toEqual([]);
    harness.slack.answer = undefined;
    await harness.sweep();
    expect(harness.slack.cards()).toHaveLength(1);
  });

  test('can be approved through AWS while Slack is down', async () => {
    enableSlackApprovals(harness, {
      approvers: [{ github: 'robin', slack: 'U0000ROBIN', aws: throughAws('robin').principal }],
    });
    harness.slack.answer = () => 'hang';
    const run = await asked();
    await writeDecision(harness, run, 'approve', throughAws('robin'));
    await wake(harness, run);
    await harness.quiet();
    expect((await now(run)).outcome).toBe('complete');
  });

  test.each(['channel_not_found', 'not_in_channel', 'is_archived', 'invalid_auth', 'invalid_blocks'])(
    'only logs the Slack error %s',
    async (error) => {
      harness.slack.answer = () => ({ status: 200, body: { ok: false, error } });
      const run = await asked();
      expect((await now(run)).phase).toBe('awaiting');
      expect(complaints()).toMatchObject([{ message: 'could not publish to GitHub or Slack' }]);
    },
  );

  test('respects the Slack retry delay', async () => {
    harness.slack.answer = () => ({
      status: 429,
      body: { ok: false, error: 'ratelimited' },
      headers: { 'retry-after': '30' },
    });
    await asked();
    expect(harness.slack.calls).toEqual(['chat.postMessage']);
    harness.slack.answer = undefined;
    await harness.sweep();
    expect(harness.slack.cards()).toHaveLength(1);
  });
});

describe('a click', () => {
  test('on Approve resumes the run and names the approver', async () => {
    const run = await asked();
    await presses(harness, 'U0000ROBIN');
    expect(await now(run)).toMatchObject({ phase: 'done', outcome: 'complete' });
    expect(harness.provider.names()).toEqual(['x=1']);
    expect(decisions()).toMatchObject([
      { verdict: 'approve', person: { name: 'robin', through: 'slack', principal: 'U0000ROBIN' } },
    ]);
    expect(textOfCard()).toContain('robin approved plan');
    expect(buttonsOfCard()).toEqual([]);
    expect(lastEphemeral(harness, 'U0000ROBIN')).toContain('Your approval of plan');
  });

  test('on Reject ends the run', async () => {
    const run = await asked();
    await presses(harness, 'U0000ROBIN', 'Reject');
    expect((await now(run)).outcome).toBe('rejected');
    expect(harness.provider.names()).toEqual([]);
    expect(textOfCard()).toContain('Rejected, no changes made');
    expect(buttonsOfCard()).toEqual([]);
  });

  test('updates the approval count', async () => {
    enableSlackApprovals(harness, { required: 2 });
    const run = await asked();
    await presses(harness, 'U0000ROBIN');
    expect((await now(run)).phase).toBe('awaiting');
    expect(textOfCard()).toContain('Approved: 1 of 2 (robin)');
    await presses(harness, 'U0000ALEX');
    expect((await now(run)).outcome).toBe('complete');
  });

  test('counts once per user across channels', async () => {
    enableSlackApprovals(harness, {
      required: 2,
      approvers: [{ github: 'robin', slack: 'U0000ROBIN', aws: throughAws('robin').principal }, { github: 'alex' }],
    });
    const run = await asked();
    await presses(harness, 'U0000ROBIN');
    await writeDecision(harness, run, 'approve', throughAws('robin'));
    await wake(harness, run);
    await harness.quiet();
    expect((await now(run)).phase).toBe('awaiting');
    expect(textOfCard()).toContain('Approved: 1 of 2 (robin)');
  });

  test('made twice is one decision', async () => {
    const run = await asked();
    await press(harness, { user: 'U0000ROBIN', button: 'Approve' });
    await press(harness, { user: 'U0000ROBIN', button: 'Approve' });
    await harness.quiet();
    expect((await now(run)).outcome).toBe('complete');
    expect(decisions()).toHaveLength(1);
  });

  test('is idempotent when redelivered (I10)', async () => {
    const run = await asked();
    const request = signed(
      pressed(harness.slack.state, { user: 'U0000ROBIN', button: 'Approve' }),
      signingSecret,
      harness.clock.now(),
    );
    await take(harness, request);
    await harness.quiet();
    const before = JSON.stringify([harness.memory.items(), harness.slack.state]);
    await take(harness, request);
    await harness.quiet();
    expect(JSON.stringify([harness.memory.items(), harness.slack.state])).toBe(before);
    expect((await now(run)).outcome).toBe('complete');
  });

  test('by two users at once notifies both and applies once', async () => {
    const run = await asked();
    await Promise.all(['U0000ROBIN', 'U0000ALEX'].map((user) => press(harness, { user, button: 'Approve' })));
    await harness.quiet();
    expect((await now(run)).outcome).toBe('complete');
    expect(harness.provider.names()).toEqual(['x=1']);
    expect(
      [lastEphemeral(harness, 'U0000ROBIN'), lastEphemeral(harness, 'U0000ALEX')].every((text) => text !== undefined),
    ).toBe(true);
  });

  test('whose message was lost is handled by the sweep', async () => {
    const run = await asked();
    await press(harness, { user: 'U0000ROBIN', button: 'Approve' });
    harness.queues.takeAt(0);
    await harness.sweep();
    expect((await now(run)).outcome).toBe('complete');
    expect(harness.memory.items().find(({ pk }) => pk.startsWith('DELIVERY#'))).toMatchObject({ status: 'done' });
  });

  test('waits until GitHub can verify the user', async () => {
    const run = await asked();
    harness.code.onAsk = (question) => {
      if (question === 'permission') throw new Error('GitHub is away');
    };
    await press(harness, { user: 'U0000ROBIN', button: 'Approve' });
    for (let tries = 0; tries < 2; tries += 1) {
      const message = harness.queues.takeAt(0);
      if (message) await harness.deliver(message);
    }
    expect((await now(run)).phase).toBe('awaiting');
    harness.code.onAsk = undefined;
    await harness.quiet();
    expect((await now(run)).outcome).toBe('complete');
  });
});

describe('a refusal is sent only to the user who clicked', () => {
  test('an unmapped Slack account', async () => {
    const run = await asked();
    await presses(harness, 'U0STRANGER');
    expect(lastEphemeral(harness, 'U0STRANGER')).toContain('Your Slack account is not linked to an approver');
    expect(lastEphemeral(harness, 'U0STRANGER')).toContain('slack: U0STRANGER');
    expect(decisions()).toEqual([]);
    expect((await now(run)).phase).toBe('awaiting');
    expect(harness.slack.below(harness.slack.cards()[0]?.ts as string)).toEqual([]);
  });

  test('a mapped user who is not an approver', async () => {
    putPolicy(
      harness,
      JSON.stringify({
        version: 1,
        environments: {
          staging: { approvers: [{ github: 'kim', slack: 'U00000KIM' }] },
          production: { approvers: [{ github: 'robin' }], slack: { channel } },
        },
      }),
    );
    const run = await asked();
    await presses(harness, 'U00000KIM');
    expect(lastEphemeral(harness, 'U00000KIM')).toContain('kim is not an approver. Approvers: robin');
    expect((await now(run)).phase).toBe('awaiting');
  });

  test('the user who started the run', async () => {
    const run = await asked('one', changes, { triggeredBy: 'robin' });
    await presses(harness, 'U0000ROBIN');
    expect(lastEphemeral(harness, 'U0000ROBIN')).toContain('may not approve it');
    expect((await now(run)).phase).toBe('awaiting');
  });

  test('a bot, or a user without repository access', async () => {
    await asked();
    harness.code.people.delete('robin');
    await presses(harness, 'U0000ROBIN');
    expect(lastEphemeral(harness, 'U0000ROBIN')).toMatch(/does not count/);
  });

  test('a user from another workspace [SEC-63]', async () => {
    const run = await asked();
    await press(harness, { user: 'U0000ROBIN', button: 'Approve', team: 'T000OTHER' });
    await harness.quiet();
    expect(lastEphemeral(harness, 'U0000ROBIN')).toContain('not in the Slack workspace');
    expect([decisions(), (await now(run)).phase]).toEqual([[], 'awaiting']);
  });

  test('an approval after a rejection', async () => {
    enableSlackApprovals(harness, { required: 2 });
    await asked();
    const payload = pressed(harness.slack.state, { user: 'U0000ROBIN', button: 'Approve' });
    await presses(harness, 'U0000ROBIN', 'Reject');
    await take(harness, signed(payload, signingSecret, harness.clock.now()));
    await harness.quiet();
    expect(lastEphemeral(harness, 'U0000ROBIN')).toMatch(/rejected|not open any more/);
  });

  test('an expired request', async () => {
    const run = await asked();
    const payload = pressed(harness.slack.state, { user: 'U0000ROBIN', button: 'Approve' });
    harness.clock.advance(24 * 3_600_000);
    await take(harness, signed(payload, signingSecret, harness.clock.now()));
    await harness.quiet();
    expect((await now(run)).outcome).toBe('expired');
    expect(harness.provider.names()).toEqual([]);
    expect(lastEphemeral(harness, 'U0000ROBIN')).toContain('expired at 2026-01-02 00:00 UTC');
    expect(textOfCard()).toContain('Expired without approval');
  });

  test('an invalid policy', async () => {
    const run = await asked();
    putPolicy(harness, 'version: 2');
    await presses(harness, 'U0000ROBIN');
    expect(lastEphemeral(harness, 'U0000ROBIN')).toContain('until lockkeeper.yaml is fixed');
    expect((await now(run)).phase).toBe('awaiting');
  });

  test('a decision counts even if its confirmation cannot be sent', async () => {
    const run = await asked();
    harness.slack.answer = (method) =>
      method === 'chat.postEphemeral' ? { status: 200, body: { ok: false, error: 'user_not_in_channel' } } : undefined;
    await presses(harness, 'U0000ROBIN');
    expect((await now(run)).outcome).toBe('complete');
  });
});

describe('a new approval request after a stale plan', () => {
  /** Changes the state between the approval and the approval check. */
  async function movedOnce(): Promise<Run> {
    await asked();
    await presses(harness, 'U0000ROBIN');
    harness.clock.advance(60_000);
    const run = await asked('two', [{ id: 'a', things: { x: '2' } }]);
    const [line] = harness.memory.items().filter((item) => item.sk === 'LEDGER#a');
    await harness.memory.table.write(
      { pk: line?.pk as string, sk: 'LEDGER#a' },
      { set: { version: 'by somebody else', lastRun: 'another' } },
      { is: 'always' },
    );
    await presses(harness, 'U0000ROBIN');
    return now(run);
  }

  test('reuses the card and notifies earlier approvers in its thread', async () => {
    const run = await movedOnce();
    expect(run).toMatchObject({ phase: 'awaiting', approval: { request: { q: 2 } } });
    expect(harness.slack.cards()).toHaveLength(2);
    expect(buttonsOfCard(1)).toHaveLength(2);
    const below = harness.slack.below(harness.slack.cards()[1]?.ts as string);
    expect(below.map(({ text }) => text)).toEqual([
      expect.stringMatching(
        /^<@U0000ROBIN> Approved plan `[0-9a-f]{12}` is out of date: .* changed\. .* applied.*\. Please review the new plan/,
      ),
    ]);
  });

  test('ignores buttons from the old plan (I12) [SEC-64]', async () => {
    await asked();
    await presses(harness, 'U0000ROBIN');
    harness.clock.advance(60_000);
    const run = await asked('two', [{ id: 'a', things: { x: '2' } }]);
    const old = pressed(harness.slack.state, { user: 'U0000ALEX', button: 'Approve' });
    const [line] = harness.memory.items().filter((item) => item.sk === 'LEDGER#a');
    await harness.memory.table.write(
      { pk: line?.pk as string, sk: 'LEDGER#a' },
      { set: { version: 'by somebody else', lastRun: 'another' } },
      { is: 'always' },
    );
    await presses(harness, 'U0000ROBIN');
    await take(harness, signed(old, signingSecret, harness.clock.now()));
    await harness.quiet();
    expect((await now(run)).phase).toBe('awaiting');
    expect(lastEphemeral(harness, 'U0000ALEX')).toContain('became stale');
    await presses(harness, 'U0000ALEX');
    expect((await now(run)).outcome).toBe('complete');
  });

  test.each(['lost', 'after'] as const)('posts one reply despite a fault: %s', async (fate) => {
    await asked();
    await presses(harness, 'U0000ROBIN');
    harness.clock.advance(60_000);
    await asked('two', [{ id: 'a', things: { x: '2' } }]);
    const [line] = harness.memory.items().filter((item) => item.sk === 'LEDGER#a');
    await harness.memory.table.write(
      { pk: line?.pk as string, sk: 'LEDGER#a' },
      { set: { version: 'by somebody else', lastRun: 'another' } },
      { is: 'always' },
    );
    harness.fates.plan(0, fate, (name) => name === 'chat.post');
    await presses(harness, 'U0000ROBIN');
    await harness.sweep();
    expect(harness.fates.met()).toContain('chat.post');
    expect(harness.slack.below(harness.slack.cards()[1]?.ts as string)).toHaveLength(1);
  });
});

describe('while a request is open', () => {
  test('reminders are sent at 50% and 90% of its lifetime', async () => {
    await asked();
    const counts: number[] = [];
    for (const hours of [11, 2, 8, 1, 1]) {
      await harness.sweep(hours * 60);
      await harness.sweep(0);
      counts.push(harness.slack.below(harness.slack.cards()[0]?.ts as string).length);
    }
    expect(counts).toEqual([0, 1, 1, 2, 2]);
    expect(harness.slack.below(harness.slack.cards()[0]?.ts as string)[0]?.text).toContain(
      '<!subteam^S0RELEASERS> Still waiting for approval',
    );
  });

  test('an approved but frozen plan gets no reminder and applies after the freeze', async () => {
    const run = await asked();
    const word = {
      by: { name: 'alex', through: 'github' },
      start: 'a freeze',
      at: new Date(harness.clock.now()).toISOString(),
    } as const;
    await freeze(
      { ...harness.world(), table: harness.memory.table },
      repository.id,
      'production',
      word,
      '23h',
      'year end',
    );
    await presses(harness, 'U0000ROBIN');
    expect((await now(run)).phase).toBe('awaiting');
    expect(textOfCard()).toContain(
      '🧊 production is frozen until 2026-01-01 23:00 UTC by alex: year end. The run resumes automatically after the freeze.',
    );
    await harness.sweep(22 * 60);
    expect(harness.slack.below(harness.slack.cards()[0]?.ts as string)).toEqual([]);
    await harness.sweep(90);
    expect((await now(run)).outcome).toBe('complete');
    expect(textOfCard()).toContain('Applied: 1 created');
  });

  test('two overdue reminders are sent as one', async () => {
    await asked();
    await harness.sweep(23 * 60);
    expect(harness.slack.below(harness.slack.cards()[0]?.ts as string)).toHaveLength(1);
  });

  test('the card shows when it has expired', async () => {
    const run = await asked();
    await harness.sweep(25 * 60);
    expect((await now(run)).outcome).toBe('expired');
    expect(textOfCard()).toContain('Expired without approval, no changes made');
    expect(buttonsOfCard()).toEqual([]);
  });
});

describe('a newer commit', () => {
  test('with the same changes takes over the card', async () => {
    const first = await asked();
    harness.clock.advance(60_000);
    const second = await asked('two');
    expect((await now(first)).outcome).toBe('superseded');
    expect(harness.slack.cards()).toHaveLength(1);
    expect(textOfCard()).toContain(commitOf('two').slice(0, 7));
    await wake(harness, first);
    await harness.quiet();
    expect(buttonsOfCard()).toHaveLength(2);
    await presses(harness, 'U0000ROBIN');
    expect((await now(second)).outcome).toBe('complete');
  });

  test('keeps its card despite a late step of the older run', async () => {
    const first = await asked();
    harness.clock.advance(60_000);
    const second = await asked('two');
    await inheritCard(harness.world(), {
      ...first,
      approval: { ...first.approval, request: approvalRequestOf(first) },
      settings: { ...first.settings, slack: second.settings.slack as NonNullable<Run['settings']['slack']> },
      id: 'an older run without a card',
    });
    expect((await harness.memory.table.get(chatKey(second.id, 'card')))?.['passedTo']).toBeUndefined();
    expect(buttonsOfCard()).toHaveLength(2);
  });

  test('leaves the card to the older run if it crashes before the takeover', async () => {
    const first = await asked();
    harness.clock.advance(60_000);
    await harness.memory.table.write(
      chatKey(first.id, 'card'),
      { set: { passedTo: 'a run that never came' } },
      { is: 'always' },
    );
    expect((await answer(harness, first, 'reject', { name: 'robin', through: 'github' })).outcome).toBe('rejected');
    expect(buttonsOfCard()).toHaveLength(0);
  });

  test('with different changes gets a new card and closes the old one', async () => {
    await asked();
    harness.clock.advance(60_000);
    await asked('two', [{ id: 'a', things: { x: '2' } }]);
    expect(harness.slack.cards()).toHaveLength(2);
    expect([buttonsOfCard(0).length, buttonsOfCard(1).length]).toEqual([0, 2]);
    expect(textOfCard(0)).toContain('Superseded, no changes made');
  });
});

test('clicking a duplicate card removes its buttons', async () => {
  const run = await asked();
  const [known] = harness.slack.cards();
  const [place] = harness.slack.state.channels;
  place?.messages.push({ ts: '1.000001', text: '', blocks: structuredClone(known?.blocks ?? []), edits: 0 });
  await presses(harness, 'U0000ROBIN');
  expect((await now(run)).outcome).toBe('complete');
  const stray = place?.messages.find(({ ts }) => ts === '1.000001');
  await take(
    harness,
    signed(
      pressed(harness.slack.state, { user: 'U0000ALEX', button: 'Approve', ts: '1.000001' }),
      signingSecret,
      harness.clock.now(),
    ),
  );
  await harness.quiet();
  expect(textOf(stray?.blocks)).toContain('no longer updated');
});

test('a dead-lettered click leaves the sweep and the request stays open', async () => {
  const run = await asked();
  await press(harness, { user: 'U0000ROBIN', button: 'Approve' });
  await handleDeadStep(harness.world(), harness.queues.takeAt(0)?.message as ControlMessage);
  await harness.sweep();
  const delivery = harness.memory.items().find(({ pk }) => pk.startsWith('DELIVERY#'));
  expect(delivery).toMatchObject({ status: 'died' });
  expect(delivery).not.toHaveProperty('since');
  expect(await now(run)).toMatchObject({ phase: 'awaiting' });
  expect(buttonsOfCard()).toHaveLength(2);
});

describe('a failed final card update', () => {
  test('succeeds when Slack recovers', async () => {
    const run = await asked();
    harness.slack.answer = (method) => (method === 'chat.update' ? { status: 503, body: {} } : undefined);
    await press(harness, { user: 'U0000ROBIN', button: 'Approve' });
    for (let next = harness.queues.take(); next && next.at <= harness.clock.now(); next = harness.queues.take())
      await harness.deliver(next);
    expect(buttonsOfCard()).toHaveLength(2);
    harness.slack.answer = undefined;
    await harness.sweep(1);
    expect((await now(run)).outcome).toBe('complete');
    expect(textOfCard()).toContain('Applied: 1 created');
    expect(buttonsOfCard()).toEqual([]);
  });

  test('has limited retries, and then one on each sweep', async () => {
    await asked();
    harness.slack.answer = (method) => (method === 'chat.update' ? 'hang' : undefined);
    await presses(harness, 'U0000ROBIN');
    const edits = harness.slack.calls.filter((method) => method === 'chat.update').length;
    expect(edits).toBeLessThan(12);
    await harness.sweep();
    expect(harness.slack.calls.filter((method) => method === 'chat.update')).toHaveLength(edits + 1);
    harness.slack.answer = undefined;
    await harness.sweep();
    expect(textOfCard()).toContain('Applied: 1 created');
  });
});

describe('a fault at any call of a Slack approval (I10, I11)', () => {
  const speaks = (name: string): boolean => name.startsWith('chat.');
  const story = async (at: Harness): Promise<Run> => {
    harness = at;
    enableSlackApprovals(harness);
    const run = await asked();
    await harness.sweep();
    await presses(harness, 'U0000ROBIN');
    for (const _ of [1, 2]) await harness.sweep();
    return now(run);
  };

  test.each(['before', 'after', 'lost', 'unsent'] as const)(
    '%s: one card, one decision, one apply, and the end is shown',
    async (fate) => {
      const untouched = createHarness('installation');
      await story(untouched);
      const count = untouched.fates.calls.filter(({ name }) => speaks(name)).length;
      expect(count).toBeGreaterThan(4);
      for (let at = 0; at < count; at += 1) {
        const faulty = createHarness('installation');
        faulty.fates.plan(at, fate, speaks);
        expect([fate, at, (await story(faulty)).outcome]).toEqual([fate, at, 'complete']);
        expect([fate, at, faulty.slack.cards().length, buttonsOfCard().length, decisions().length]).toEqual([
          fate,
          at,
          1,
          0,
          1,
        ]);
        expect(textOfCard()).toContain('Applied: 1 created');
      }
    },
  );
});
