import { beforeEach, expect, it } from 'vitest';
import { answer } from '../../../test/support/harness/approvals.ts';
import { commitOf, createHarness, type Harness } from '../../../test/support/harness/harness.ts';
import { liveLeases } from '../../../test/support/invariants/consistency.ts';
import { codedError } from '../../errors/error.ts';
import type { Run } from '../../model/run/run.ts';
import { readCheckWatchers } from '../../store/runs/check-watch.ts';
import { pushWaiting, reportTest, runsIn } from './ci.fixture.ts';

let harness: Harness;
beforeEach(() => {
  harness = createHarness();
});

const states = (environment?: string): string[] => runsIn(harness, environment).map((run) => run.outcome ?? run.phase);

async function awaiting(): Promise<Run> {
  reportTest(harness, 'passed');
  return harness.run(await pushWaiting(harness));
}

it('writes nothing if the check fails between the request and its approval [SEC-680]', async () => {
  const run = await awaiting();
  reportTest(harness, 'failed');
  expect((await answer(harness, run)).progress.problem?.code).toBe('CHECKS_FAILED');
  expect(harness.provider.writes).toEqual([]);
});

it('holds no lease and keeps no message while an approved run waits', async () => {
  const run = await awaiting();
  reportTest(harness, 'pending');
  expect((await answer(harness, run)).phase).toBe('guarding');
  expect([...liveLeases(harness), ...harness.queues.waiting()]).toEqual([]);
});

it('can be woken by a check that finishes during its first read', async () => {
  let watchers: Promise<string[]> | undefined;
  harness.code.onAsk = (question) => {
    if (question === 'commitChecks')
      watchers ??= readCheckWatchers(harness.memory.table, '7101', commitOf('a'), 'TEST');
  };
  const id = await pushWaiting(harness);
  expect(await watchers).toEqual([id]);
});

it.each(['passed', 'failed'] as const)(
  'keeps a rejection that came while the check, later %s, was re-run',
  async (state) => {
    const run = await awaiting();
    reportTest(harness, 'pending');
    harness.code.people.set('dana', 'admin');
    await answer(harness, await answer(harness, run), 'reject', { name: 'dana', through: 'github' });
    reportTest(harness, state);
    await harness.sweep(15);
    expect(harness.memory.items(({ sk }) => sk.startsWith('HOLD#'))).toHaveLength(1);
    expect(harness.provider.writes).toEqual([]);
  },
);

it('goes on when the policy no longer asks for the check', async () => {
  const id = await pushWaiting(harness);
  harness.code.commit(commitOf('a'), 'lockkeeper.yaml', 'version: 1');
  await harness.sweep(15);
  expect(await harness.run(id)).toMatchObject({ phase: 'awaiting', progress: { passedChecks: [] } });
});

it('outlasts an outage of GitHub during the wait', async () => {
  await pushWaiting(harness);
  const until = harness.clock.now() + 180 * 60_000;
  harness.code.onAsk = (question) => {
    if (question !== 'channels' && harness.clock.now() < until)
      throw codedError('PROVIDER_TRANSIENT', 'GitHub returned 502.');
  };
  reportTest(harness, 'passed');
  for (let sweeps = 0; sweeps < 5; sweeps += 1) await harness.sweep(60);
  expect(states()).toEqual(['awaiting']);
});

it('keeps the pusher on the run that a re-run starts, who still may not approve it', async () => {
  reportTest(harness, 'failed');
  const id = await pushWaiting(harness);
  reportTest(harness, 'passed');
  await harness.sweep(15);
  expect(runsIn(harness)[1]?.request).toMatchObject({ retryOf: id, triggeredBy: 'mona' });
});

it('stops watching a failed check after seven days', async () => {
  reportTest(harness, 'failed');
  const id = await pushWaiting(harness);
  reportTest(harness, 'passed');
  await harness.sweep(7 * 24 * 60 + 1);
  expect(states()).toEqual(['failed']);
  expect((await harness.run(id)).attributes['since']).toBeUndefined();
});

const chain = {
  events: { push: ['staging', 'production'] },
  environments: {
    staging: { wait_for: ['test'], wait_for_timeout: '5h' },
    production: { after: { environment: 'staging' } },
  },
};

it('keeps its turn in a chain, and is promoted like a commit that is still the tip', async () => {
  harness.code.history.push(commitOf('a'), commitOf('b'));
  for (const commit of ['a', 'b']) await pushWaiting(harness, commit, {}, chain);
  reportTest(harness, 'passed');
  await harness.sweep(15);
  expect(states('staging')).toEqual(['complete', 'skipped', 'preparing']);
  expect(runsIn(harness, 'staging')[0]?.settings.promotion?.concerns).toBeUndefined();
});

it('gives up its turn in a chain after an hour', async () => {
  harness.code.history.push(commitOf('a'), commitOf('b'));
  for (const commit of ['a', 'b']) await pushWaiting(harness, commit, {}, chain);
  reportTest(harness, 'passed', 'b');
  for (const minutes of [61, 15]) await harness.sweep(minutes);
  expect(states('staging')).toEqual(['superseded', 'skipped', 'complete']);
});

it('escapes a name on the check', async () => {
  await pushWaiting(harness, 'a', { wait_for: ['`<img src=x> @acme/all'] });
  const { summary = '' } = harness.code.checks.get(`${commitOf('a')} lockkeeper / production`) ?? {};
  expect(summary).toContain('has not started');
  expect(summary.replace(/(?<!\\)`[^`]+`/g, '')).not.toMatch(/(?<!\\)<img|@acme/);
});

const skippable = { wait_for: [{ name: 'test', allow_skipped: true }] };

/** A merge queue's run has skipped `test`, and another suite runs `job`. */
function reportSkip(job: string): void {
  const inSuite = (suite: string) => ({ suite, series: suite, run: suite });
  harness.code.reported.set(commitOf('a'), [
    { name: 'build', id: 1, state: 'passed', ...inSuite('1') },
    { name: 'test', id: 2, state: 'skipped', ...inSuite('1') },
    { name: job, id: 3, state: 'pending', ...inSuite('2') },
  ]);
}

it('times out, and does not start again, while the workflow that skipped the check is running', async () => {
  reportSkip('build');
  const id = await pushWaiting(harness, 'a', skippable);
  for (const minutes of [61, 30, 30]) await harness.sweep(minutes);
  expect(states()).toEqual(['failed']);
  expect((await harness.run(id)).progress.problem?.message).toContain('while CI is running `build`');
  reportTest(harness, 'passed');
  await harness.sweep(60);
  expect(states()).toEqual(['failed', 'awaiting']);
});

it('waits for another workflow only until the time-out, and not again after the approval', async () => {
  reportSkip('nightly');
  const id = await pushWaiting(harness, 'a', skippable);
  expect(states()).toEqual(['preparing']);
  await harness.sweep(61);
  expect((await answer(harness, await harness.run(id))).outcome).toBe('complete');
});

it('waits after the approval if the workflow that skipped the check runs again', async () => {
  reportTest(harness, 'skipped');
  const run = await harness.run(await pushWaiting(harness, 'a', skippable));
  reportSkip('build');
  expect((await answer(harness, run)).phase).toBe('guarding');
});

it('applies an approved plan whose check has expired', async () => {
  const run = await awaiting();
  harness.code.reported.clear();
  expect((await answer(harness, run)).outcome).toBe('complete');
});

it.each(['failed', 'pending', 'skipped'] as const)('forgets a pass once the check is %s', async (state) => {
  const run = await awaiting();
  reportTest(harness, state);
  await answer(harness, run);
  harness.code.reported.clear();
  await harness.sweep(15);
  expect(states()).toEqual([state === 'pending' ? 'guarding' : 'failed']);
});

it('does not take one commit’s pass for another’s', async () => {
  await awaiting();
  expect((await harness.run(await pushWaiting(harness, 'b'))).timers.checkWait?.unmet).toMatchObject([
    { state: 'missing' },
  ]);
});

it('escapes a name that CI has reported', async () => {
  harness.code.reported.set(commitOf('a'), [{ name: '`<img src=x> @acme/all', series: '1', id: 1, state: 'passed' }]);
  await pushWaiting(harness);
  const { summary = '' } = harness.code.checks.get(`${commitOf('a')} lockkeeper / production`) ?? {};
  expect(summary).toContain('Checks found');
  expect(summary.replace(/(?<!\\)`[^`]+`/g, '')).not.toMatch(/(?<!\\)<img|@acme/);
});
