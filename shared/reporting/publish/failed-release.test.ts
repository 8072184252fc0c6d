import { describe, expect, test } from 'vitest';
import { answer } from '../../../test/support/harness/approvals.ts';
import { type Harness, repository } from '../../../test/support/harness/harness.ts';
import { handleDeadStep } from '../../dispatch/dead-letter.ts';
import { retryRun } from '../../lifecycle/control/retry.ts';
import type { Run } from '../../model/run/run.ts';
import { decodeRun } from '../../model/run/run-codec.ts';
import {
  cardsOf,
  checkOn,
  commentsOn,
  harnessWith,
  merge,
  outage,
  policyOf,
  refuse,
  things,
} from './releases.fixture.ts';

const unresolved = things({ secret: 'env://PAY_KEY' });
const staging = policyOf({ events: { push: ['staging'] } });
const runsOf = (harness: Harness) =>
  harness.memory
    .items()
    .filter(({ item }) => item === 'run')
    .map(decodeRun);
const archived = () => ({ status: 200, body: { ok: false, error: 'is_archived' } });

async function merged(harness: Harness, ...given: [number, readonly object[], string?]): Promise<string> {
  const id = await merge(harness, ...given);
  await harness.quiet();
  return id;
}

/** Sweeps and duplicate messages add nothing. */
async function expectReportedOnce(harness: Harness, number: number, text: string): Promise<void> {
  for (const { id } of runsOf(harness))
    await harness.queues.queues.control({ format: 1, run: id, group: repository.id });
  await harness.sweep();
  expect(commentsOn(harness, number)).toEqual([expect.stringContaining(text)]);
  expect(cardsOf(harness).filter((card) => card.includes(text))).toHaveLength(1);
}

describe('a failed release is reported once on the merged pull request and in Slack', () => {
  test.each([
    ['SECRET_UNRESOLVED', unresolved, policyOf()],
    ['SECRET_UNRESOLVED', unresolved, staging],
    ['PLAN_INVALID', [{ id: 7, wrong: true }], policyOf()],
    ['POLICY_INVALID', things(), policyOf({ wrong: true })],
  ])('%s (%#)', async (code, changes, policy) => {
    const harness = harnessWith();
    await merged(harness, 1, changes, policy);
    await expectReportedOnce(harness, 1, code);
  });

  test('with the channel of an earlier release if the policy is unreadable', async () => {
    const harness = harnessWith();
    await merged(harness, 1, things(), staging);
    await merged(harness, 2, things(), '{ not: [yaml');
    await expectReportedOnce(harness, 2, 'POLICY_INVALID');
  });

  test('if the dead-letter function ended it', async () => {
    const harness = harnessWith();
    const id = await merge(harness, 1, things());
    await harness.deliver(harness.queues.take() as never);
    const run = await harness.run(id);
    await harness.memory.table.write(
      { pk: `RUN#${id}`, sk: 'META' },
      { set: { phase: 'settling', kind: 'apply' } },
      { is: 'always' },
    );
    await handleDeadStep(harness.world(), { format: 1, run: run.id, group: repository.id });
    await expectReportedOnce(harness, 1, 'INTERRUPTED');
    expect(checkOn(harness, 'merge 1', 'production')).toMatchObject({ conclusion: 'failure' });
  });

  test.each(['lost', 'after', 'before'] as const)('despite a fault while posting: %s', async (fate) => {
    const harness = harnessWith();
    harness.fates.plan(0, fate, (name) => name === 'chat.post');
    await merged(harness, 1, unresolved);
    expect(harness.fates.met()).toContain('chat.post');
    await expectReportedOnce(harness, 1, 'SECRET_UNRESOLVED');
  });

  test('without the secrets that it read', async () => {
    const harness = harnessWith();
    harness.secrets.set('KNOWN', 'canary-of-the-failed-release');
    await merged(harness, 1, [{ id: 'b', things: { b: { secret: 'env://KNOWN' } } }, ...unresolved], staging);
    await expectReportedOnce(harness, 1, 'SECRET_UNRESOLVED');
    expect(JSON.stringify([harness.memory.items(), [...harness.code.comments], cardsOf(harness)])).not.toContain(
      'canary-of',
    );
  });
});

describe('a retry that succeeds', () => {
  test.each([true, false])(
    'keeps its result on the check and the comment (the failure was published: %s)',
    async (isPublished) => {
      const harness = harnessWith();
      const recover = refuse(harness, outage, (call) => !isPublished && call === 'mergedPullRequest');
      await merged(harness, 1, unresolved, staging);
      recover();
      harness.secrets.set('PAY_KEY', 'a-value-for-the-retry');
      harness.clock.advance(1000);
      await retryRun(harness.world(), runsOf(harness)[0] as Run);
      await harness.quiet();
      await harness.sweep();
      expect(checkOn(harness, 'merge 1', 'staging')).toMatchObject({ conclusion: 'success' });
      expect(commentsOn(harness, 1)).toEqual([expect.stringContaining('Applied: 1 created')]);
    },
  );
});

describe('while the Slack channel is archived, the check says so', () => {
  test.each([
    ['a request', things(), 'Approval required'],
    ['a failure', unresolved, 'SECRET_UNRESOLVED'],
  ])('for %s', async (_name, changes, card) => {
    const harness = harnessWith();
    harness.slack.answer = archived;
    await merged(harness, 1, changes);
    await harness.sweep();
    expect(checkOn(harness, 'merge 1', 'production')?.summary).toMatch(/Slack was not updated.*is\\?_archived/);
    harness.slack.answer = undefined;
    await harness.sweep();
    expect(checkOn(harness, 'merge 1', 'production')?.summary).not.toContain('Slack');
    expect(cardsOf(harness)).toEqual([expect.stringContaining(card)]);
  });

  test('for a result', async () => {
    const harness = harnessWith();
    const id = await merged(harness, 1, things());
    harness.slack.answer = archived;
    await answer(harness, await harness.run(id));
    expect(checkOn(harness, 'merge 1', 'production')).toMatchObject({
      conclusion: 'success',
      summary: expect.stringContaining('Slack was not updated'),
    });
    harness.slack.answer = undefined;
    await harness.sweep();
    expect(cardsOf(harness)).toEqual([expect.stringContaining('Applied: 1 created')]);
  });
});

test('only the pull request whose merge left an orphan is told about it', async () => {
  const harness = harnessWith();
  await merged(harness, 1, [...things(), { id: 'maintenance', things: { on: '1' } }], staging);
  await merged(harness, 2, things(), staging);
  await merged(harness, 3, things('2'), staging);
  expect([1, 2, 3].map((number) => commentsOn(harness, number))).toEqual([
    [],
    [expect.stringMatching(/1 resource is no longer in the plan.*`\/lockkeeper prune/)],
    [],
  ]);
});

test('a request that a later merge replaced links to the new one', async () => {
  const harness = harnessWith();
  await merged(harness, 1, things());
  await merged(harness, 2, things());
  expect(commentsOn(harness, 1)).toEqual([
    expect.stringContaining('[pull request #2](https://github.example/acme/storefront/pull/2)'),
  ]);
  expect(commentsOn(harness, 2)).toEqual([expect.stringContaining('Approval required')]);
});
