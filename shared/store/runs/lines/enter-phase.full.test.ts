import { expect, test } from 'vitest';
import { createHarness, type Harness } from '../../../../test/support/harness/harness.ts';
import { consistencyViolations } from '../../../../test/support/invariants/consistency.ts';
import type { Queued } from '../../../../test/support/ports/memory-queues.ts';
import type { TableCall, WriteCall } from '../../../../test/support/ports/memory-table.ts';
import { enterPhase } from './enter-phase.ts';

const many = (count: number) =>
  Array.from({ length: count }, (_, at) => ({ id: `l${at}`, things: at % 100 === 0 ? { [`t${at}`]: '1' } : {} }));
const putting = (call: TableCall | WriteCall) =>
  call.op === 'write' && call.key.sk.startsWith('LINE#') && 'put' in call.change;

/** Slows item writes so that one step cannot finish them. */
function slow(harness: Harness, times: number): void {
  harness.memory.faults.before(putting, () => harness.clock.advance(40), times);
}

test('a thousand-line plan is prepared across several steps', async () => {
  const harness = createHarness();
  slow(harness, 1_000);
  harness.pull(7, 'one', many(1_000));
  const id = await harness.event('opened', 7, 'one');
  await harness.quiet();
  const run = await harness.run(id);
  expect(run.outcome).toBe('complete');
  expect(run.progress.cursor).toBeUndefined();
  const cursors = harness.memory.writes.filter(
    (one) => one.key.sk === 'META' && 'set' in one.change && one.change.set?.['cursor'] !== undefined,
  );
  expect(cursors.length).toBeGreaterThan(5);
  expect(harness.memory.writes.filter((one) => putting(one) && one.applied)).toHaveLength(1_000);
  expect(harness.provider.names()).toHaveLength(10);
  expect(consistencyViolations(harness)).toEqual([]);
});

test('a pull request that closes between two steps of a long prepare is destroyed in the order of a destroy (P6, I8)', async () => {
  const harness = createHarness();
  const lines = [
    { id: 'base', things: { base: '1' } },
    ...Array.from({ length: 140 }, (_, at) => ({ id: `l${at}`, things: { [`t${at}`]: { from: 'base.id' } } })),
  ];
  await harness.release(7, 'one', lines);
  slow(harness, 40);
  harness.pull(7, 'two', lines);
  const id = await harness.event('synchronize', 7, 'two');
  for (;;) {
    const next = harness.queues.take('control');
    if (!next) throw new Error('the prepare went through in one step');
    await harness.deliver(next);
    const run = await harness.run(id).catch(() => undefined);
    if (run?.progress.cursor !== undefined) break;
  }
  const pull = harness.code.pulls.get(7);
  if (pull) harness.code.pulls.set(7, { ...pull, open: false });
  await harness.quiet();
  expect(await harness.run(id)).toMatchObject({ kind: 'destroy', outcome: 'complete' });
  expect(harness.provider.names()).toEqual([]);
  expect(harness.provider.writes.at(-1)).toMatchObject({ method: 'DELETE', name: 'base' });
  expect(consistencyViolations(harness)).toEqual([]);
});

test('opened again between two steps of a long destroy, the same run applies', async () => {
  const harness = createHarness();
  const lines = Array.from({ length: 140 }, (_, at) => ({
    id: `l${at}`,
    things: { [`t${at}`]: at === 0 ? '1' : { from: 'l0.id' } },
  }));
  await harness.release(7, 'one', lines);
  harness.memory.faults.before(
    (call) => call.op === 'write' && call.key.sk.startsWith('LINE#'),
    () => harness.clock.advance(40),
    40,
  );
  const pull = harness.code.pulls.get(7);
  if (pull) harness.code.pulls.set(7, { ...pull, open: false });
  const id = await harness.event('closed', 7, 'one');
  for (;;) {
    const next = harness.queues.take('control');
    if (!next) throw new Error('the prepare went through in one step');
    await harness.deliver(next);
    const run = await harness.run(id).catch(() => undefined);
    if (run?.progress.cursor !== undefined) break;
  }
  if (pull) harness.code.pulls.set(7, { ...pull, open: true });
  await harness.quiet();
  expect(await harness.run(id)).toMatchObject({ kind: 'apply', outcome: 'complete' });
  expect(harness.provider.names()).toHaveLength(140);
  expect(consistencyViolations(harness)).toEqual([]);
});

test('a step writes no items if its claim could expire first (P1.2)', async () => {
  const harness = createHarness();
  harness.pull(7, 'one', many(2));
  const id = await harness.event('opened', 7, 'one');
  await harness.deliver(harness.queues.takeAt(0) as Queued);
  const run = {
    ...(await harness.run(id)),
    progress: { ...(await harness.run(id)).progress, step: { attempt: 1, until: harness.clock.now() + 100 } },
  };
  const lines = [
    {
      spec: {
        kind: 'inline' as const,
        id: 'l0',
        order: 0,
        adapter: 'example',
        op: 'things',
        params: {},
        provider: {},
        needs: [],
        dependants: [],
      },
      after: [],
    },
  ];
  await expect(enterPhase(harness.world(), run, { phase: 'planning', lines, change: {}, fence: 0 })).rejects.toThrow(
    /about to expire/,
  );
  expect(Object.keys(await harness.lines(id))).toEqual([]);
});
