import { expect, test } from 'vitest';
import { createHarness, type Harness, type HarnessOptions, scopeOf } from '../../../test/support/harness/harness.ts';
import { consistencyViolations } from '../../../test/support/invariants/consistency.ts';
import { exampleRegistry, things } from '../../../test/support/ports/example-op.ts';
import { written } from '../../../test/support/ports/memory-table.ts';
import { RetryLater } from '../../errors/error.ts';
import type { Op } from '../../model/op/op.ts';
import type { LiveResource } from '../../model/op/resource.ts';
import { readLedgerLine } from '../../store/ledger/ledger-line.ts';

const line = (value: string) => [{ id: 'a', things: { x: value } }];
const entry = async (harness: Harness) => (await readLedgerLine(harness.memory.table, scopeOf(7), 'a'))?.entries[0];
/** A crash followed by a redelivery. */
const died = (what: string) => new RetryLater(`died before it ${what}`, 1);

/** The example op with its live resources transformed. */
const showing = (seen: (resource: LiveResource) => LiveResource, more: Partial<typeof things> = {}): HarnessOptions => {
  const op = {
    ...things,
    async read(...given: Parameters<typeof things.read>) {
      const reading = await things.read(...given);
      return { ...reading, resources: reading.resources.map(seen) };
    },
    async lookup(...given: Parameters<typeof things.lookup>) {
      const found = await things.lookup(...given);
      return found && seen(found);
    },
    ...more,
  };
  return { registry: { ...exampleRegistry, find: () => op as Op } };
};

const isRecord = written('SCOPE#', 'LEDGER#a');

/** Crashes a run between its provider write and the ledger record, and drops its messages. */
async function crashBeforeRecord(harness: Harness, commit: string, value: string): Promise<void> {
  harness.pull(7, commit, line(value));
  await harness.event('synchronize', 7, commit);
  const before = harness.provider.writes.length;
  const hasWritten = () => harness.provider.writes.length > before;
  harness.memory.faults.fail((call) => isRecord(call) && hasWritten(), died('recorded'));
  while (!hasWritten())
    await harness.deliver(harness.queues.take() ?? (await Promise.reject(new Error('nothing was written'))));
  while (harness.queues.nextAt() !== undefined)
    if (!harness.queues.take()) harness.clock.set(harness.queues.nextAt() as number);
  harness.clock.advance(60_000);
}

/** Starts a run with a new value and crashes it once before the write. */
async function goesOnWith(harness: Harness, commit: string, value: string): Promise<void> {
  harness.provider.faults.fail(({ method }) => method === 'PUT' || method === 'PATCH', died('sent'));
  const run = await harness.release(7, commit, line(value));
  expect((await harness.report(run.id)).lines[0]?.problem).toBeUndefined();
  expect(run.outcome).toBe('complete');
}

test('a recovered resource stays ours after a crash during its next update (P4, I8)', async () => {
  const harness = createHarness(
    'installation',
    showing(({ createdAt: _untold, ...rest }) => rest),
  );
  await crashBeforeRecord(harness, 'one', '1');
  await goesOnWith(harness, 'two', '2');
  expect([harness.provider.names(), await entry(harness)]).toEqual([
    ['x=2'],
    expect.objectContaining({ createdBy: 'lockkeeper' }),
  ]);
  await harness.close(7, 'two');
  expect(harness.provider.names()).toEqual([]);
  await harness.sweep(); // Finds the crashed run.
  await harness.sweep();
  expect(consistencyViolations(harness)).toEqual([]);
});

test('an unrecorded update is not drift, even after another crash (P4)', async () => {
  const harness = createHarness();
  await harness.release(7, 'one', line('1'));
  await crashBeforeRecord(harness, 'two', '2');
  await goesOnWith(harness, 'three', '3');
  expect(harness.provider.names()).toEqual(['x=3']);
});

test('a manual change between two crashes is still drift', async () => {
  const harness = createHarness();
  await harness.release(7, 'one', line('1'));
  await crashBeforeRecord(harness, 'two', '2');
  harness.provider.edit('x', 'by hand');
  const run = await harness.release(7, 'three', line('3'));
  expect((await harness.report(run.id)).lines[0]?.problem?.code).toBe('DRIFT_CHANGED');
  expect(harness.provider.names()).toEqual(['x=by hand']);
});

test('a create is recognized by its time even with maximum clock skew (P1, P4, I8)', async () => {
  const skew = 30_000;
  const behind = showing((resource) => ({ ...resource, createdAt: (resource.createdAt as number) - skew }), {
    diff: (...given) => things.diff(...given).map(({ hash: _untold, ...change }) => change),
  });
  const harness = createHarness('installation', { ...behind, timing: { skew, leaseTtl: 900_000 } });
  harness.pull(7, 'one', line('1'));
  const id = await harness.event('opened', 7, 'one');
  harness.memory.faults.fail((call) => isRecord(call) && harness.provider.writes.length > 0, died('recorded'));
  await harness.quiet();
  for (let times = 0; times < 4 && (await harness.run(id)).phase !== 'done'; times += 1) await harness.sweep();
  expect((await harness.run(id)).outcome).toBe('complete');
  expect((await entry(harness))?.createdBy).toBe('lockkeeper');
  await harness.close(7, 'one');
  expect(harness.provider.names()).toEqual([]);
});
