import { describe, expect, test } from 'vitest';
import {
  commitOf,
  createHarness,
  type Harness,
  planOf,
  planPath,
  scopeOf,
} from '../../../test/support/harness/harness.ts';
import { consistencyViolations } from '../../../test/support/invariants/consistency.ts';
import { grantLease, readLease } from '../../store/lease/lease.ts';
import { releaseAndWake } from '../control/run-lease.ts';

const lines = [
  { id: 'a', things: { a: '1' } },
  { id: 'b', things: { b: { from: 'a.id' } } },
];
const isWrite = (method: string, name: string) => (call: { method: string; name?: string }) =>
  call.method === method && call.name === name;

/** Delivers until something has been written at the provider. */
async function untilWritten(harness: Harness): Promise<void> {
  while (harness.provider.writes.length === 0) {
    const next = harness.queues.take();
    if (!next) throw new Error('nothing was written');
    await harness.deliver(next);
  }
}

function putPlan(harness: Harness, commit: string): void {
  harness.code.commit(commitOf(commit), planPath, planOf(lines));
}

describe('while another run holds the lease (P3)', () => {
  test('a command that may not wait fails with the holder and expiry', async () => {
    const harness = createHarness();
    putPlan(harness, 'one');
    await grantLease(harness.world(), scopeOf('branch-x'), 'somebody');
    const id = await harness.command({ commit: 'one' });
    await harness.quiet();
    const run = await harness.run(id);
    expect(run).toMatchObject({
      outcome: 'failed',
      progress: { problem: { code: 'LOCK_HELD', details: { holder: 'somebody' } } },
    });
    expect(harness.provider.calls.filter((call) => call.method !== 'GET')).toEqual([]);
  });

  test('a run that waits is woken by the release, before its own delayed message', async () => {
    const harness = createHarness();
    harness.pull(7, 'one', lines);
    const first = await harness.event('opened', 7, 'one');
    await untilWritten(harness);
    const second = await harness.event('synchronize', 7, 'one');
    const intake = harness.queues.waiting().find((one) => one.queue === 'control');
    expect(intake).toBeDefined();
    const start = harness.clock.now();
    for (;;) {
      const next = harness.queues.take();
      if (!next) break;
      await harness.deliver(next);
    }
    expect((await harness.run(first)).outcome).toBe('complete');
    expect((await harness.run(second)).outcome).toBe('complete');
    expect(harness.clock.now()).toBe(start);
    await harness.quiet();
    expect(consistencyViolations(harness)).toEqual([]);
  });

  test('every waiting run is woken in turn, before its own delayed message', async () => {
    const harness = createHarness();
    putPlan(harness, 'one');
    const ask = () => harness.command({ commit: 'one', options: { busy: 'wait' } });
    const ids = [await ask()];
    await untilWritten(harness);
    const held = harness.queues.take();
    const drain = async () => {
      for (let next = harness.queues.take(); next; next = harness.queues.take()) await harness.deliver(next);
    };
    ids.push(await ask(), await ask(), await ask());
    await drain();
    expect((await readLease(harness.world(), scopeOf('branch-x')))?.waiters).toHaveLength(3);
    if (held) await harness.deliver(held);
    await drain();
    for (const id of ids) expect((await harness.run(id)).phase).toBe('done');
    await harness.quiet();
    expect(consistencyViolations(harness)).toEqual([]);
  });

  test('the newest waiting run is applied and the others are superseded', async () => {
    const harness = createHarness();
    harness.pull(7, 'one', lines);
    const first = await harness.event('opened', 7, 'one');
    await untilWritten(harness);
    const late: string[] = [];
    for (const commit of ['two', 'three', 'four']) {
      harness.pull(7, commit, lines);
      late.push(await harness.event('synchronize', 7, commit));
      harness.clock.advance(1);
    }
    await harness.quiet();
    const outcomes = await Promise.all([first, ...late].map(async (id) => (await harness.run(id)).outcome));
    expect(outcomes).toEqual(['complete', 'superseded', 'superseded', 'complete']);
    expect(consistencyViolations(harness)).toEqual([]);
  });

  test('two events at the same instant: one run writes, the other finds nothing to do (I9)', async () => {
    const harness = createHarness();
    harness.pull(7, 'one', lines);
    const ids = [await harness.event('opened', 7, 'one'), await harness.event('synchronize', 7, 'one')];
    await harness.quiet((ready) => ready - 1);
    for (const id of ids) expect((await harness.run(id)).outcome).toBe('complete');
    expect(harness.provider.writes).toHaveLength(2);
    expect(consistencyViolations(harness)).toEqual([]);
  });
});

describe('a run that crashes while holding the lease', () => {
  test('is taken over by the next once the lease has run out; the takeover is recorded', async () => {
    const harness = createHarness();
    harness.pull(7, 'one', lines);
    const dead = await harness.event('opened', 7, 'one');
    await untilWritten(harness);
    while (harness.queues.nextAt() !== undefined)
      harness.queues.take() ?? harness.clock.set(harness.queues.nextAt() as number);
    harness.clock.advance(18_001);
    const next = await harness.release(7, 'two', lines);
    expect(next).toMatchObject({ outcome: 'complete', progress: { tookOver: dead } });
    expect((await harness.report(next.id)).tookOver).toBe(dead);
    expect(harness.provider.writes).toHaveLength(2);
    await harness.sweep();
    await harness.sweep();
    expect(await harness.run(dead)).toMatchObject({ phase: 'done', outcome: 'fenced-out' });
    expect(consistencyViolations(harness)).toEqual([]);
  });

  test('cannot write to the provider, ledger or receipt chain once fenced out (I9)', async () => {
    const harness = createHarness();
    harness.pull(7, 'one', lines);
    const old = await harness.event('opened', 7, 'one');
    await untilWritten(harness);
    harness.clock.advance(18_001);
    await grantLease(harness.world(), scopeOf(7), 'another');
    const scope = () =>
      harness.memory.items().filter((item) => item.pk.startsWith('SCOPE#') || item.pk.startsWith('CLAIM#'));
    const before = scope();
    const writes = harness.provider.writes.length;
    await harness.quiet();
    const run = await harness.run(old);
    expect(run).toMatchObject({ phase: 'done', outcome: 'fenced-out', progress: { problem: { code: 'LOCK_LOST' } } });
    expect(await harness.statuses(old)).toMatchObject({ b: 'skipped' });
    expect(scope().filter((item) => item.sk !== 'SURFACE')).toEqual(before.filter((item) => item.sk !== 'SURFACE'));
    expect(harness.provider.writes.length).toBe(writes);
    expect(harness.bucket.keys().filter((key) => key.startsWith('receipts/'))).toEqual([
      expect.stringContaining(`/ended/${old}-`),
    ]);
  });

  test('a worker that wakes up after the takeover cannot record what it made; the new holder finds it by its intent', async () => {
    const harness = createHarness();
    harness.pull(7, 'one', lines);
    await harness.event('opened', 7, 'one');
    let next: string | undefined;
    harness.provider.faults.before(isWrite('POST', 'a'), async () => {
      harness.clock.advance(18_001);
      harness.pull(7, 'two', lines);
      next = await harness.event('synchronize', 7, 'two');
      const intake = harness.queues.take('control');
      if (intake) await harness.deliver(intake);
      const prepare = harness.queues.take('control');
      if (prepare) await harness.deliver(prepare);
    });
    await harness.quiet();
    expect((await harness.run(next as string)).outcome).toBe('complete');
    expect(harness.provider.names().filter((name) => name.startsWith('a='))).toHaveLength(1);
    await harness.sweep();
    expect(consistencyViolations(harness)).toEqual([]);
  });

  test('a lease that ran out and nobody took is granted again to the same run, which finishes', async () => {
    const harness = createHarness();
    harness.pull(7, 'one', lines);
    const id = await harness.event('opened', 7, 'one');
    await untilWritten(harness);
    harness.clock.advance(60_000);
    await harness.quiet();
    expect((await harness.run(id)).outcome).toBe('complete');
    expect((await readLease(harness.world(), scopeOf(7)))?.fence).toBeGreaterThan(1);
    expect(consistencyViolations(harness)).toEqual([]);
  });
});

test('a second scope that wants a resource of the first is refused, naming the owner', async () => {
  const harness = createHarness();
  await harness.release(7, 'one', lines);
  const run = await harness.release(8, 'two', [{ id: 'mine', things: { a: '2' } }]);
  expect(run.outcome).toBe('failed');
  const [line] = (await harness.report(run.id)).lines;
  expect(line).toMatchObject({
    status: 'blocked',
    problem: { code: 'OWNED_BY_OTHER_SCOPE', details: { owner: { scope: scopeOf(7), line: 'a' } } },
  });
  expect(harness.provider.names()).toContain('a=1');
});

test('a resource of another scope can be used unchanged without a transfer', async () => {
  const harness = createHarness();
  await harness.release(7, 'one', lines);
  const run = await harness.release(8, 'two', [{ id: 'mine', things: { a: '1' } }]);
  expect(run.outcome).toBe('complete');
  expect(await harness.statuses(run.id)).toEqual({ mine: 'unchanged' });
  await harness.close(8, 'two');
  expect(harness.provider.names()).toContain('a=1');
  expect(consistencyViolations(harness)).toEqual([]);
});

test.each(['ends', 'dies'])('a close does not pass an earlier forget when the run ahead %s', async (how) => {
  const harness = createHarness();
  await harness.release(7, 'one', [lines[0] ?? {}]);
  await grantLease(harness.world(), scopeOf(7), 'a long run');
  const drain = async () => {
    for (let next = harness.queues.take(); next; next = harness.queues.take()) await harness.deliver(next);
    harness.clock.advance(1);
  };
  const ask = (intent: 'prune' | 'destroy', more: object) =>
    harness.command({ intent, commit: 'one', scope: 'pr-7', options: { busy: 'wait', confirmed: true, ...more } });
  const forget = await ask('prune', { forget: true, only: 'a' });
  await drain();
  const destroy = await ask('destroy', {});
  await drain();
  if (how === 'ends') await releaseAndWake(harness.world(), { ...(await harness.run(forget)), id: 'a long run' });
  else harness.clock.advance(60_000);
  await harness.quiet((ready) => ready - 1);
  const outcomes = [(await harness.run(forget)).outcome, (await harness.run(destroy)).outcome];
  expect([outcomes, harness.provider.names()]).toEqual([['complete', 'complete'], ['a=1']]);
});
