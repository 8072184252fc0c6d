import { describe, expect, test } from 'vitest';
import { commitOf, createHarness, type Harness, scopeOf } from '../../../test/support/harness/harness.ts';
import { consistencyViolations } from '../../../test/support/invariants/consistency.ts';
import { LockkeeperError } from '../../errors/error.ts';
import { readHead } from '../../store/ledger/head.ts';

const site = [
  { id: 'a', things: { a: '1' } },
  { id: 'b', things: { b: { from: 'a.url' } } },
  { id: 'c', things: { c: { from: 'b.value' } } },
];
const isRunWrite = (phase: string) => (call: { op: string; change?: object }) =>
  call.op === 'write' &&
  'set' in (call.change ?? {}) &&
  (call.change as { set: Record<string, unknown> }).set['phase'] === phase;

async function again(harness: Harness, run: string): Promise<void> {
  harness.queues.deliver({ queue: 'control', at: harness.clock.now(), message: { format: 1, run, group: '7101' } });
  await harness.quiet();
}

describe('a line that needs a deployment output', () => {
  test('waits with its dependents while the run pauses and releases the lease', async () => {
    const harness = createHarness();
    const run = await harness.release(7, 'one', site);
    expect(run).toMatchObject({ phase: 'waiting', outcome: 'partial' });
    expect(await harness.statuses(run.id)).toEqual({ a: 'applied', b: 'waiting', c: 'waiting' });
    expect(
      (await harness.report(run.id)).lines.slice(1).map(({ waitingOn, waitingFor }) => [waitingOn, waitingFor]),
    ).toEqual([
      ['a', 'deploy'],
      ['a', 'deploy'],
    ]);
    expect(consistencyViolations(harness)).toEqual([]);
    expect((await readHead(harness.memory.table, scopeOf(7)))?.openRuns).toEqual([run.id]);
  });

  test('resumes in a new round when the deployment ends (P2, P5)', async () => {
    const harness = createHarness();
    const run = await harness.release(7, 'one', site);
    await harness.deployed('one', 'success');
    await harness.quiet();
    expect(await harness.run(run.id)).toMatchObject({ phase: 'done', outcome: 'complete', round: 2 });
    expect(await harness.statuses(run.id)).toEqual({ a: 'unchanged', b: 'applied', c: 'applied' });
    const head = await readHead(harness.memory.table, scopeOf(7));
    expect([head?.notes, head?.openRuns]).toEqual([[], []]);
    expect(consistencyViolations(harness)).toEqual([]);
  });

  test('resumes even if a prune takes the lease at that moment (P5, I11)', async () => {
    const harness = createHarness();
    await harness.release(7, 'zero', [...site, { id: 'd', things: { d: '1' } }]);
    harness.memory.faults.before(isRunWrite('waiting'), async () => {
      await harness.deployed('one', 'success');
      await harness.quiet();
    });
    const isReleased = () =>
      harness.memory
        .items()
        .some(({ pk, sk, released }) => pk === `SCOPE#${scopeOf(7)}` && sk === 'LEASE' && released === true);
    const isWaiting = () =>
      harness.memory
        .items()
        .some(({ item, phase, commit }) => item === 'run' && phase === 'waiting' && commit === commitOf('one'));
    harness.memory.faults.before(
      ({ op, ...call }) => op === 'get' && 'key' in call && call.key.sk === 'HEAD' && isWaiting() && isReleased(),
      async () => {
        const options = { busy: 'wait', confirmed: true } as const;
        await harness.command({
          commit: 'one',
          pullRequest: 7,
          scope: 'pr-7',
          branch: 'feat-7',
          intent: 'prune',
          options,
        });
        await harness.quiet();
      },
    );
    const run = await harness.release(7, 'one', site);
    expect(run).toMatchObject({ phase: 'done', outcome: 'complete', round: 2 });
  });

  test('polls again after a provider timeout (I11)', async () => {
    const harness = createHarness();
    const run = await harness.release(7, 'one', site);
    harness.provider.faults.fail(
      (call) => call.path.startsWith('deployments/'),
      new LockkeeperError({ code: 'PROVIDER_TIMEOUT', message: 'no answer' }),
    );
    await harness.deployed('one', 'success');
    await harness.quiet();
    expect(await harness.run(run.id)).toMatchObject({ phase: 'waiting', round: 2 });
    await harness.sweep(31);
    expect(await harness.run(run.id)).toMatchObject({ phase: 'done', outcome: 'complete', round: 3 });
    expect(consistencyViolations(harness)).toEqual([]);
  });

  test('does not wait for a deployment that already finished', async () => {
    const harness = createHarness();
    await harness.deployed('one', 'success');
    await harness.quiet();
    const run = await harness.release(7, 'one', site);
    expect(run).toMatchObject({ phase: 'done', outcome: 'complete', round: 1 });
  });

  test('is skipped when the deployment fails: the run fails, and what is applied stays', async () => {
    const harness = createHarness();
    const run = await harness.release(7, 'one', site);
    await harness.deployed('one', 'failure');
    await harness.quiet();
    expect(await harness.run(run.id)).toMatchObject({ phase: 'done', outcome: 'failed' });
    expect(await harness.statuses(run.id)).toMatchObject({ a: 'unchanged', b: 'skipped' });
    expect(harness.provider.names()).toEqual(['a=1']);
    expect(consistencyViolations(harness)).toEqual([]);
  });

  test('rolls back the creates of all rounds if the resumed round fails (P4)', async () => {
    const harness = createHarness();
    const run = await harness.release(7, 'one', site);
    harness.provider.edit('c', 'in the way');
    await harness.deployed('one', 'success');
    await harness.quiet();
    expect((await harness.run(run.id)).outcome).toBe('failed');
    expect(harness.provider.names()).toEqual(['c=in the way']);
    expect(consistencyViolations(harness, ['c'])).toEqual([]);
  });

  test('is superseded by the next commit', async () => {
    const harness = createHarness();
    const first = await harness.release(7, 'one', site);
    const second = await harness.release(7, 'two', site);
    expect(await harness.run(first.id)).toMatchObject({ phase: 'done', outcome: 'superseded' });
    expect(second.phase).toBe('waiting');
    await harness.deployed('one', 'success');
    await harness.quiet();
    expect((await harness.run(second.id)).phase).toBe('waiting');
    await harness.deployed('two', 'success');
    await harness.quiet();
    expect((await harness.run(second.id)).outcome).toBe('complete');
  });
});

describe('an event during finalization is not lost (P5)', () => {
  test.each([
    [
      'before the run is noted as open',
      (call: { op: string; change?: object }) => call.op === 'write' && 'add' in (call.change ?? {}),
    ],
    ['between that and its rest', isRunWrite('waiting')],
  ])('%s', async (_when, match) => {
    const harness = createHarness();
    harness.pull(7, 'one', site);
    const id = await harness.event('opened', 7, 'one');
    harness.memory.faults.before(match, async () => {
      await harness.deployed('one', 'success');
      const intake = harness.queues.take('control');
      if (intake) await harness.deliver(intake);
    });
    await harness.quiet();
    expect(await harness.run(id)).toMatchObject({ phase: 'done', outcome: 'complete' });
  });

  test('after a crash just after the run pauses', async () => {
    const harness = createHarness();
    harness.pull(7, 'one', site);
    const id = await harness.event('opened', 7, 'one');
    harness.memory.faults.before(isRunWrite('waiting'), async () => {
      await harness.deployed('one', 'success');
      const intake = harness.queues.take('control');
      if (intake) await harness.deliver(intake);
    });
    let after = 0;
    harness.memory.faults.fail(
      (call) => {
        if (isRunWrite('waiting')(call)) after = 1;
        else if (after === 1) after = 2;
        return after === 2;
      },
      new Error('died'),
      1,
    );
    await harness.quiet();
    expect(await harness.run(id)).toMatchObject({ phase: 'done', outcome: 'complete' });
    expect(consistencyViolations(harness)).toEqual([]);
  });

  test('an event that comes twice resumes once', async () => {
    const harness = createHarness();
    const run = await harness.release(7, 'one', site);
    await harness.deployed('one', 'success');
    await harness.deployed('one', 'success');
    await harness.quiet();
    expect(await harness.run(run.id)).toMatchObject({ outcome: 'complete', round: 2 });
  });

  test('a late message does not resume a waiting run', async () => {
    const harness = createHarness();
    const run = await harness.release(7, 'one', site);
    await again(harness, run.id);
    expect(await harness.run(run.id)).toMatchObject({ phase: 'waiting', round: 1 });
  });
});

describe('an asynchronous create', () => {
  test('is polled until ready without creating a duplicate', async () => {
    const harness = createHarness();
    const run = await harness.release(7, 'one', [
      { id: 'a', things: { a: '1' }, busy: 3 },
      { id: 'b', things: { b: { from: 'a.id' } } },
    ]);
    expect(run.outcome).toBe('complete');
    expect(harness.provider.writes.map((one) => one.name)).toEqual(['a', 'b']);
    expect(consistencyViolations(harness)).toEqual([]);
  });

  test('fails and rolls back after ten minutes', async () => {
    const harness = createHarness();
    const run = await harness.release(7, 'one', [{ id: 'a', things: { a: '1' }, busy: 1_000 }]);
    expect(run.outcome).toBe('failed');
    expect((await harness.report(run.id)).lines[0]?.problem?.code).toBe('WAIT_TIMEOUT');
    expect(harness.provider.names()).toEqual([]);
    expect(consistencyViolations(harness)).toEqual([]);
  });
});

describe('a provider retry delay', () => {
  const pause = (harness: Harness, seconds: number) =>
    harness.provider.faults.fail(
      (call) => call.method === 'POST' && call.name === 'a',
      new LockkeeperError({
        code: 'PROVIDER_AGAIN',
        message: 'later',
        details: { at: harness.clock.now() + seconds * 1000 },
      }),
    );

  test('of seconds applies to every line on the account', async () => {
    const harness = createHarness();
    pause(harness, 5);
    harness.pull(7, 'one', [
      { id: 'a', things: { a: '1' } },
      { id: 'b', things: { b: '1' } },
    ]);
    const id = await harness.event('opened', 7, 'one');
    const start = harness.clock.now();
    await harness.quiet();
    expect((await harness.run(id)).outcome).toBe('complete');
    expect(harness.clock.now() - start).toBeGreaterThanOrEqual(5_000);
  });

  test('of an hour releases the lease until the sweep resumes the run', async () => {
    const harness = createHarness();
    pause(harness, 3_600);
    const run = await harness.release(7, 'one', [
      { id: 'a', things: { a: '1' } },
      { id: 'b', things: { b: { from: 'a.id' } } },
    ]);
    expect(run).toMatchObject({ phase: 'waiting', outcome: 'partial' });
    expect(consistencyViolations(harness)).toEqual([]);
    await harness.sweep(30);
    expect((await harness.run(run.id)).phase).toBe('waiting');
    await harness.sweep(31);
    expect(await harness.run(run.id)).toMatchObject({ phase: 'done', outcome: 'complete', round: 2 });
    expect(consistencyViolations(harness)).toEqual([]);
  });
});
