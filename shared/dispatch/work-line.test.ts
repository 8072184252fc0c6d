import { describe, expect, test } from 'vitest';
import { createHarness, type Harness } from '../../test/support/harness/harness.ts';
import { consistencyViolations } from '../../test/support/invariants/consistency.ts';
import { written } from '../../test/support/ports/memory-table.ts';
import { RetryLater } from '../errors/error.ts';
import type { RunLine } from '../model/run/lines/run-line.ts';
import { completeLine } from '../store/runs/phase.ts';
import { claimLine, readRunLine, saveLine, savePlannedLine } from '../store/runs/run-store.ts';
import { openKey } from '../table/keys.ts';
import { workLine } from './work-line.ts';

const pair = [
  { id: 'a', things: { a: '1' } },
  { id: 'b', things: { b: { from: 'a.id' } } },
];

/** A run whose lines are queued and untouched. */
async function queued(changes: readonly object[] = pair) {
  const harness = createHarness();
  harness.pull(7, 'one', changes);
  const id = await harness.event('opened', 7, 'one');
  await deliverControl(harness);
  const line = async (name: string) => (await readRunLine(harness.memory.table, id, name)) as RunLine;
  const message = (name: string, more: object = {}) => ({
    format: 1 as const,
    run: id,
    round: 1,
    phase: 'applying' as const,
    line: name,
    group: '7101',
    ...more,
  });
  return {
    harness,
    id,
    line,
    message,
    work: (name: string, more?: object) => workLine(harness.world(), message(name, more)),
  };
}

/** Delivers control messages until none is ready. */
async function deliverControl(harness: Harness): Promise<void> {
  for (let next = harness.queues.take('control'); next; next = harness.queues.take('control'))
    await harness.deliver(next);
}

test('a message that arrives early is retried without blocking its line', async () => {
  const { harness, id, line, work } = await queued();
  await expect(work('b')).rejects.toBeInstanceOf(RetryLater);
  expect((await line('b')).result).toBeUndefined();
  await harness.quiet();
  expect(await harness.statuses(id)).toEqual({ a: 'applied', b: 'applied' });
});

describe('a claim (P1.1)', () => {
  test('has one winner, and the loser retries when it expires', async () => {
    const { harness, line, work } = await queued();
    const { until } = await line('a');
    expect(until).toBe(0);
    const answers = await Promise.allSettled([work('a'), work('a')]);
    const refused = answers.flatMap((one) => (one.status === 'rejected' ? [one.reason as unknown] : []));
    expect(refused).toHaveLength(1);
    expect(refused[0]).toBeInstanceOf(RetryLater);
    expect((refused[0] as RetryLater).seconds).toBe(8);
    expect(harness.provider.writes).toHaveLength(1);
  });

  test('can be taken only two clock skews after it expires', async () => {
    const { harness, line } = await queued();
    const world = harness.world({ skew: 1_000 });
    const first = await claimLine(world, await line('a'));
    if (first === 'moved' || 'live' in first) throw new Error('not claimed');
    harness.clock.set(first.claimed.until + 2_000);
    expect(await claimLine(world, await line('a'))).toHaveProperty('live');
    harness.clock.advance(1);
    expect(await claimLine(world, await line('a'))).toMatchObject({ claimed: { attempt: 2 } });
  });

  test('is refused for a finished line or another round or phase', async () => {
    const { harness, line, work } = await queued();
    const stale = await line('a');
    await work('a');
    expect(await claimLine(harness.world(), stale)).toBe('moved');
  });

  test('attempts only grow, over phases and rounds', async () => {
    const { harness, id, line } = await queued([...pair, { id: 'never', things: { x: '1' } }]);
    harness.provider.edit('x', 'in the way');
    await harness.quiet();
    expect((await harness.run(id)).outcome).toBe('failed');
    expect(await line('a')).toMatchObject({ phase: 'rolling-back', attempt: 2 });
  });
});

describe('a result (P1.4)', () => {
  test('of an attempt that was overtaken is not written', async () => {
    const { harness, line } = await queued();
    const world = harness.world();
    const late = await claimLine(world, await line('a'));
    if (late === 'moved' || 'live' in late) throw new Error('not claimed');
    harness.clock.set(late.claimed.until + 1);
    await claimLine(world, await line('a'));
    expect(await saveLine(world, late.claimed, { result: { status: 'failed', changes: [], outputs: {} } })).toBe(false);
    expect(await line('a')).not.toHaveProperty('result');
  });

  test('of a plan job needs no claim, and the first one wins', async () => {
    const { harness, line } = await queued();
    const world = harness.world();
    const result = (id: string) => ({ result: { status: 'create' as const, changes: [], outputs: { id } } });
    expect(await savePlannedLine(world, await line('a'), result('first'))).toBe(true);
    expect(await savePlannedLine(world, await line('a'), result('second'))).toBe(false);
    expect((await line('a')).result?.outputs).toEqual({ id: 'first' });
  });

  test.each(['done', 'never'] as const)('survives a lost response (%s)', async (effect) => {
    const { harness, id, work, line } = await queued();
    harness.memory.faults.loseResponse(
      (call) => call.op === 'write' && 'set' in call.change && call.change.set?.['result'] !== undefined,
      effect,
    );
    await work('a');
    expect((await line('a')).result?.status).toBe('applied');
    await harness.quiet();
    expect((await harness.run(id)).outcome).toBe('complete');
    expect(harness.provider.writes).toHaveLength(2);
  });
});

describe('a message (P2)', () => {
  test.each([{ round: 2 }, { phase: 'rolling-back' }, { phase: 'planning' }, { run: 'nobody' }, { line: 'nothing' }])(
    'of another round, phase, run or line is dropped: %o',
    async (more) => {
      const { harness, work } = await queued();
      const items = harness.memory.items();
      await work('a', more);
      expect(harness.memory.items()).toEqual(items);
      expect(harness.provider.calls).toEqual([]);
    },
  );

  test('for a finished line only releases its dependents again', async () => {
    const { harness, work } = await queued();
    await work('a');
    const writes = harness.provider.writes.length;
    const sent = harness.queues.sent.length;
    await work('a');
    expect(harness.provider.writes.length).toBe(writes);
    expect(harness.queues.sent.slice(sent)).toEqual([
      expect.objectContaining({ message: expect.objectContaining({ line: 'b' }) }),
    ]);
  });
});

describe('releasing dependents (P1.5)', () => {
  test('queues the unblocked lines and deletes the open-work item', async () => {
    const { harness, id, work } = await queued();
    const open = () => harness.memory.items().filter((item) => item.sk.startsWith('OPEN#'));
    expect(open().map((item) => [item['line'], item['after'] ?? new Set()])).toEqual([
      ['a', new Set()],
      ['b', new Set(['a'])],
    ]);
    await work('a');
    expect(open().map((item) => [item['line'], item['after'] ?? new Set()])).toEqual([['b', new Set()]]);
    await work('b');
    expect(open()).toEqual([]);
    expect(harness.queues.waiting().filter((one) => one.queue === 'control')).toHaveLength(1);
    await harness.quiet();
    expect((await harness.run(id)).outcome).toBe('complete');
  });

  test('does not recreate items when repeated late', async () => {
    const { harness, id, work, line } = await queued();
    await work('a');
    await work('b');
    await completeLine(harness.world(), await harness.run(id), await line('a'));
    expect(harness.memory.items().filter((item) => item.sk.startsWith('OPEN#'))).toEqual([]);
  });

  test.each(['done', 'never'] as const)('survives a lost response (%s)', async (effect) => {
    const { harness, id, work } = await queued();
    harness.memory.faults.loseResponse(written('RUN#', openKey(id, 1, 'applying', 'b').sk), effect);
    await work('a');
    expect(harness.queues.waiting().some((one) => one.queue === 'lines' && one.message.line === 'b')).toBe(true);
  });

  test('queues a shared dependent when two lines finish at once', async () => {
    const { harness, id, work } = await queued([
      { id: 'a', things: { a: '1' } },
      { id: 'b', things: { b: '1' } },
      { id: 'c', things: { c: '1' }, depends_on: ['a', 'b'] },
    ]);
    await Promise.all([work('a'), work('b')]);
    expect(
      harness.queues.waiting().filter((one) => one.queue === 'lines' && one.message.line === 'c').length,
    ).toBeGreaterThanOrEqual(1);
    await harness.quiet();
    expect((await harness.run(id)).outcome).toBe('complete');
  });
});

describe('no write starts that could end after the deadline (P1.2)', () => {
  test('a provider write near the deadline is retried later', async () => {
    const { harness, id, work } = await queued();
    const slow = (call: { op: string; key?: { sk: string } }) => call.op === 'write' && call.key?.sk === 'LEDGER#a';
    harness.memory.faults.before(slow, () => harness.clock.advance(6_001));
    await expect(work('a')).rejects.toBeInstanceOf(RetryLater);
    expect(harness.provider.writes).toEqual([]);
    harness.clock.advance(1_000);
    await work('a');
    expect(harness.provider.writes).toHaveLength(1);
    await harness.quiet();
    expect((await harness.run(id)).outcome).toBe('complete');
    expect(consistencyViolations(harness)).toEqual([]);
  });

  test('a completed create is still recorded', async () => {
    const { harness, work, line } = await queued();
    harness.provider.faults.before(
      (call) => call.method === 'POST',
      () => harness.clock.advance(6_500),
    );
    await work('a');
    expect((await line('a')).result?.status).toBe('applied');
  });
});

describe('entering a phase (P2)', () => {
  test('writes items, then changes the phase, then queues lines', async () => {
    const harness = createHarness();
    harness.pull(7, 'one', pair);
    const id = await harness.event('opened', 7, 'one');
    await deliverControl(harness);
    const writes = harness.memory.writes;
    const swap = writes.findIndex(
      (one) => 'set' in one.change && one.change.set?.['phase'] === 'applying' && one.key.sk === 'META',
    );
    const items = writes.flatMap((one, at) =>
      one.key.pk === `RUN#${id}` && /^(LINE|OPEN)#/.test(one.key.sk) ? [at] : [],
    );
    expect(items).toHaveLength(4);
    expect(Math.max(...items)).toBeLessThan(swap);
  });

  test('a redelivered prepare step recreates no items', async () => {
    const { harness, id, work } = await queued();
    await work('a');
    const open = harness.memory.items().filter((item) => item.sk.startsWith('OPEN#'));
    harness.queues.deliver({
      queue: 'control',
      at: harness.clock.now(),
      message: { format: 1, run: id, group: '7101' },
    });
    await deliverControl(harness);
    expect(harness.memory.items().filter((item) => item.sk.startsWith('OPEN#'))).toEqual(open);
    expect((await harness.lines(id))['a']?.result?.status).toBe('applied');
  });
});
