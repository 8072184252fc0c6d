import { expect, test } from 'vitest';
import { createHarness, type Harness } from '../../test/support/harness/harness.ts';
import { consistencyViolations } from '../../test/support/invariants/consistency.ts';
import { sweep } from './sweep.ts';

const chain = [
  { id: 'a', things: { a: '1' } },
  { id: 'b', things: { b: { from: 'a.id' } } },
];

/** Drops all queued messages. */
function loseMessages(harness: Harness): number {
  let lost = 0;
  while (harness.queues.take()) lost += 1;
  return lost;
}

async function opened(): Promise<{ harness: Harness; id: string }> {
  const harness = createHarness();
  harness.pull(7, 'one', chain);
  return { harness, id: await harness.event('opened', 7, 'one') };
}

test('wakes an inbound event that was recorded but never queued (P2, P6)', async () => {
  const { harness, id } = await opened();
  expect(loseMessages(harness)).toBe(1);
  await harness.sweep();
  expect((await harness.run(id)).outcome).toBe('complete');
});

test.each(Array.from({ length: 8 }, (_, at) => at))(
  'a run goes on although every message was lost after %i deliveries (I11)',
  async (deliveries) => {
    const { harness, id } = await opened();
    for (let at = 0; at < deliveries; at += 1) {
      const next = harness.queues.take();
      if (next) await harness.deliver(next);
    }
    loseMessages(harness);
    for (let times = 0; times < 3; times += 1) await harness.sweep();
    expect((await harness.run(id)).outcome).toBe('complete');
    expect(consistencyViolations(harness)).toEqual([]);
  },
);

test('unblocks the dependents of a finished line', async () => {
  const { harness, id } = await opened();
  const tail = (call: { op: string; change?: object }) => call.op === 'write' && 'drop' in (call.change ?? {});
  harness.memory.faults.fail(tail, new Error('died in its tail'), 5);
  for (let next = harness.queues.take(); next && harness.provider.writes.length === 0; next = harness.queues.take())
    await harness.deliver(next);
  harness.memory.faults.clear();
  loseMessages(harness);
  for (let times = 0; times < 3; times += 1) await harness.sweep();
  expect((await harness.run(id)).outcome).toBe('complete');
});

test('the sweep writes nothing and does not wake recent or idle runs', async () => {
  const { harness } = await opened();
  await harness.quiet();
  const items = harness.memory.items();
  const world = harness.world();
  expect(await sweep(world)).toEqual({ still: 0, due: 0, parked: 0 });
  harness.clock.advance(3_600_000);
  expect(await sweep(world)).toEqual({ still: 0, due: 0, parked: 0 });
  expect(harness.memory.items()).toEqual(items);
});
