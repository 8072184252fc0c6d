import { describe, expect, test } from 'vitest';
import {
  answer,
  configureApprovers,
  putPolicy,
  runAwaitingApproval,
  throughAws,
  wake,
  writeDecision,
} from '../../../../test/support/harness/approvals.ts';
import { commitOf, createHarness, type Harness, planOf, planPath } from '../../../../test/support/harness/harness.ts';
import { approvedRun, deployedTo, nextRun } from '../../../../test/support/harness/rounds.ts';
import type { Queued } from '../../../../test/support/ports/memory-queues.ts';
import { LockkeeperError } from '../../../errors/error.ts';
import { outcomeOf } from '../../../render/text/run/outcome.ts';

const openQuestions = (harness: Harness): unknown[] =>
  harness.memory
    .items()
    .filter((item) => item.sk.startsWith('QUESTION#') && item['state'] === 'open')
    .map((item) => item['run']);

const one = [{ id: 'a', things: { a: '1' } }];

/** One applied push and a later one awaiting approval. */
async function tipAsked(harness: Harness): Promise<string> {
  const first = await harness.push('one', one);
  await harness.quiet();
  await answer(harness, await harness.run(first));
  harness.clock.advance(1000);
  const tip = await harness.push('two', [{ id: 'a', things: { a: '2' } }]);
  await harness.quiet();
  harness.clock.advance(1000);
  return tip;
}

describe('a run of an older commit supersedes nothing', () => {
  test('it ends stale and a waiting release continues (I11, I12)', async () => {
    const harness = createHarness();
    await approvedRun(harness, 'one', one);
    const waits = await approvedRun(harness, 'two', [
      { id: 'a', things: { a: '2' } },
      { id: 'b', things: { b: { from: 'a.url' } } },
    ]);
    expect(waits.phase).toBe('waiting');
    expect(await nextRun(harness, 'one', one)).toMatchObject({ phase: 'done', outcome: 'stale' });
    expect((await deployedTo(harness, waits, 'two')).outcome).toBe('complete');
  });

  test('a no-op run leaves the newest request open', async () => {
    const harness = createHarness();
    const tip = await tipAsked(harness);
    const id = await harness.command({
      commit: 'one',
      environment: 'production',
      scope: 'main',
      branch: 'main',
      options: { busy: 'wait' },
    });
    await harness.quiet();
    expect((await harness.run(id)).outcome).toBe('complete');
    await harness.sweep();
    expect(openQuestions(harness)).toEqual([tip]);
    expect((await answer(harness, await harness.run(tip))).outcome).toBe('complete');
  });
});

test.each([
  ['changed nothing', '1', { outcome: 'complete' }],
  ['wrote', '2', { outcome: 'stale', progress: { problem: { message: expect.stringContaining('Only a part of') } } }],
])('a waiting apply after a partial one of a later commit that %s', async (_, b, ended) => {
  const harness = createHarness();
  const plan = (values: Record<string, string>) =>
    Object.entries(values).map(([id, value]) => ({ id, things: { [id]: value } }));
  const apply = async (commit: string, values: Record<string, string>, only?: string[]) => {
    harness.clock.advance(1000);
    harness.code.commit(commitOf(commit), planPath, planOf(plan(values)));
    harness.code.history.push(commitOf(commit));
    harness.code.tips.set('main', commitOf(commit));
    const options = { busy: 'wait', ...(only && { selection: { only } }) } as const;
    const id = await harness.command({ commit, environment: 'production', scope: 'main', branch: 'main', options });
    await harness.quiet();
    return harness.run(id);
  };
  await answer(harness, await apply('one', { a: '1', b: '1' }));
  const waiting = await apply('two', { a: '2', b: '1' });
  const part = await apply('three', { a: '2', b }, ['b']);
  if (part.phase === 'awaiting') await answer(harness, part);
  expect(await answer(harness, waiting)).toMatchObject(ended);
});

describe('an obsolete approval request (P6)', () => {
  test('ends when a user applies a later commit without changes', async () => {
    const harness = createHarness();
    const tip = await tipAsked(harness);
    harness.code.commit(commitOf('revert'), planPath, planOf(one));
    harness.code.history.push(...['one', 'two', 'revert'].map(commitOf));
    await harness.command({ commit: 'revert', environment: 'production', scope: 'main', branch: 'main' });
    await harness.quiet();
    expect([(await harness.run(tip)).outcome, openQuestions(harness)]).toEqual(['superseded', []]);
  });

  test('is replaced by a destroy request when its pull request closes', async () => {
    const harness = createHarness();
    const production = (value: string) => [{ id: 'a', things: { prod: value }, environment: 'production' }];
    await answer(harness, await harness.release(7, 'one', production('1')));
    harness.clock.advance(1000);
    const asked = await harness.release(7, 'two', production('2'));
    harness.clock.advance(1000);
    const removal = await harness.close(7, 'two');
    expect(removal).toMatchObject({ phase: 'awaiting', kind: 'destroy' });
    expect((await harness.run(asked.id)).outcome).toBe('superseded');
    expect(openQuestions(harness)).toEqual([removal.id]);
  });

  test('ends with its pull request even if the policy is invalid', async () => {
    const harness = createHarness();
    const production = (value: string) => [{ id: 'a', things: { prod: value }, environment: 'production' }];
    await answer(harness, await harness.release(7, 'one', production('1')));
    harness.clock.advance(1000);
    const asked = await harness.release(7, 'two', production('2'));
    harness.clock.advance(1000);
    putPolicy(harness, '{ "version": 7 }');
    expect(await harness.close(7, 'two')).toMatchObject({
      outcome: 'failed',
      progress: { problem: { code: 'ENV_NOT_APPROVED' } },
    });
    expect((await harness.run(asked.id)).outcome).toBe('superseded');
    expect(openQuestions(harness)).toEqual([]);
  });

  test('closes at once if a later push cannot be planned', async () => {
    const harness = createHarness();
    const asked = await harness.push('one', one);
    await harness.quiet();
    harness.clock.advance(1000);
    harness.code.commit(commitOf('two'), planPath, 'version: 7');
    await harness.push('two');
    await harness.quiet();
    expect(await harness.run(asked)).toMatchObject({ phase: 'done', outcome: 'superseded' });
    expect([openQuestions(harness), harness.provider.names()]).toEqual([[], []]);
  });

  test('stays open while GitHub is unavailable', async () => {
    const harness = createHarness();
    harness.pull(7, 'one', one);
    const production = [{ id: 'a', things: { prod: '1' }, environment: 'production' }];
    const asked = await harness.release(7, 'one', production);
    hostIsAway(harness);
    await harness.sweep();
    expect(openQuestions(harness)).toEqual([asked.id]);
  });
});

function hostIsAway(harness: Harness): void {
  harness.code.onAsk = () => {
    throw new LockkeeperError({ code: 'PROVIDER_TRANSIENT', message: 'GitHub returns 502' });
  };
}

describe('a GitHub outage after an approval', () => {
  async function approvedMeanwhile(): Promise<{ harness: Harness; id: string }> {
    const harness = createHarness('installation');
    configureApprovers(harness, ['kim']);
    harness.code.people.set('kim', 'admin');
    const run = await runAwaitingApproval(harness, one);
    hostIsAway(harness);
    await writeDecision(harness, run, 'approve', throughAws('kim'));
    await wake(harness, run);
    await harness.quiet();
    return { harness, id: run.id };
  }

  test('keeps the request open until the sweep can verify it', async () => {
    const { harness, id } = await approvedMeanwhile();
    expect((await harness.run(id)).phase).toBe('awaiting');
    harness.code.onAsk = undefined;
    await harness.sweep();
    expect((await harness.run(id)).outcome).toBe('complete');
  });

  test('lets the request expire if it never ends', async () => {
    const { harness, id } = await approvedMeanwhile();
    await harness.sweep(25 * 60);
    expect((await harness.run(id)).outcome).toBe('expired');
  });
});

test('a rejection after the approval was consumed has no effect, and the run can still expire (P7)', async () => {
  const harness = createHarness();
  const waits = await answer(
    harness,
    await runAwaitingApproval(harness, [...one, { id: 'b', things: { b: { from: 'a.url' } } }]),
  );
  await writeDecision(harness, waits, 'reject');
  harness.clock.advance(25 * 3_600_000);
  expect(await deployedTo(harness, waits, 'one')).toMatchObject({
    outcome: 'expired',
    progress: { problem: { code: 'EXPIRED' } },
  });
  // The title must not claim that approval was missing.
  expect(outcomeOf(await harness.report(waits.id)).title).toBe('Expired before finishing, 1 resource already applied');
});

test('a destroy that resumes after a refusal reports its own outcome (I11)', async () => {
  const harness = createHarness();
  const policy = (is: boolean) =>
    putPolicy(harness, JSON.stringify({ version: 1, environments: { preview: { protected: is } } }));
  const lines = (value: string, more: object = {}) => [
    { id: 'a', things: { a: value, ...more } },
    { id: 'b', things: { b: value }, depends_on: ['a'] },
  ];
  policy(true);
  await answer(harness, await harness.release(7, 'one', lines('1')));
  harness.clock.advance(1000);
  const { id, ...run } = await harness.release(7, 'two', lines('2', { c: '1' }));
  harness.provider.remove('b');
  await writeDecision(harness, { id, ...run }, 'approve');
  await wake(harness, { id, ...run });
  for (let at = harness.queues.nextAt(); at !== undefined; at = harness.queues.nextAt()) {
    if (at > harness.clock.now()) harness.clock.set(at);
    const { phase, round } = await harness.run(id);
    const pull = harness.code.pulls.get(7);
    if (phase === 'preparing' && round === 2 && pull?.open) {
      harness.code.pulls.set(7, { ...pull, open: false });
      putPolicy(harness, '{ "version": 7 }');
    }
    await harness.deliver(harness.queues.takeAt(0) as never);
  }
  expect(await harness.run(id)).toMatchObject({
    outcome: 'failed',
    progress: { ending: 'failed', problem: { code: 'ENV_NOT_APPROVED' } },
  });
  policy(true);
  await harness.sweep(25 * 60);
  const asked = await harness.run(id);
  expect(asked).toMatchObject({ kind: 'destroy', phase: 'awaiting', approval: { request: { q: 2 } } });
  expect(await answer(harness, asked)).toMatchObject({ kind: 'destroy', outcome: 'complete' });
  expect(harness.provider.names()).toEqual([]);
});

test('approved changes get a receipt even if a newer run has overwritten them (I6)', async () => {
  const harness = createHarness();
  const lines = (value: string, more: object) => [
    { id: 'a', things: { a: value, ...more } },
    { id: 'b', things: { b: value }, depends_on: ['a'] },
  ];
  await approvedRun(harness, 'one', lines('1', {}));
  const older = await nextRun(harness, 'two', lines('2', { c: '9' }));
  harness.provider.remove('b');
  expect(await answer(harness, older)).toMatchObject({ phase: 'awaiting', approval: { request: { q: 2 } } });
  harness.clock.advance(1000);
  harness.pull(7, 'three', lines('3', { c: '9' }));
  const id = await harness.command({
    commit: 'three',
    environment: 'production',
    scope: 'main',
    options: { busy: 'wait' },
  });
  const slow: Queued[] = [];
  const exceptOlder = async () => {
    for (let at = harness.queues.nextAt(); at !== undefined; at = harness.queues.nextAt()) {
      if (at > harness.clock.now()) harness.clock.set(at);
      const taken = harness.queues.takeAt(0) as Queued;
      if (taken.queue === 'control' && 'run' in taken.message && taken.message.run === older.id) slow.push(taken);
      else await harness.deliver(taken);
    }
  };
  await exceptOlder();
  const newer = await harness.run(id);
  await writeDecision(harness, newer, 'approve');
  await wake(harness, newer);
  await exceptOlder();
  expect((await harness.run(id)).outcome).toBe('complete');
  for (const message of slow) await harness.deliver(message);
  await harness.quiet();
  expect((await harness.run(older.id)).outcome).toBe('superseded');
  expect(harness.bucket.keys().filter((key) => key.startsWith('receipts/') && key.includes(older.id))).toHaveLength(1);
});
