import { expect, test } from 'vitest';
import { disagreements } from '../../../test/support/ports/agreement.ts';
import { exampleRegistry, things } from '../../../test/support/ports/example-op.ts';
import { written } from '../../../test/support/ports/memory-table.ts';
import { openWorkbench, scopeOf, type Workbench, type WorkbenchParts } from '../../../test/support/ports/workbench.ts';
import { RetryLater } from '../../errors/retry-later.ts';
import type { LiveResource, Op } from '../../model/op/op.ts';
import { readLedgerLine } from '../../store/ledger/ledger-line.ts';

const line = (value: string) => [{ id: 'a', things: { x: value } }];
const entry = async (bench: Workbench) => (await readLedgerLine(bench.memory.table, scopeOf(7), 'a'))?.entries[0];
/** A crash followed by a redelivery. */
const died = (what: string) => new RetryLater(`died before it ${what}`, 1);

/** The example op with its live resources transformed. */
const showing = (seen: (resource: LiveResource) => LiveResource, more: Partial<typeof things> = {}): WorkbenchParts => {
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
async function diesBeforeTheRecord(bench: Workbench, commit: string, value: string): Promise<void> {
  bench.pull(7, commit, line(value));
  await bench.event('synchronize', 7, commit);
  const before = bench.provider.writes.length;
  const hasWritten = () => bench.provider.writes.length > before;
  bench.memory.faults.fail((call) => isRecord(call) && hasWritten(), died('recorded'));
  while (!hasWritten()) await bench.deliver(bench.queues.take() ?? (await Promise.reject(new Error('nothing was written'))));
  while (bench.queues.nextAt() !== undefined) if (!bench.queues.take()) bench.clock.set(bench.queues.nextAt() as number);
  bench.clock.advance(60_000);
}

/** Starts a run with a new value and crashes it once before the write. */
async function goesOnWith(bench: Workbench, commit: string, value: string): Promise<void> {
  bench.provider.faults.fail(({ method }) => method === 'PUT' || method === 'PATCH', died('sent'));
  const run = await bench.release(7, commit, line(value));
  expect((await bench.report(run.id)).lines[0]?.problem).toBeUndefined();
  expect(run.outcome).toBe('complete');
}

test('a recovered resource stays ours after a crash during its next update (P4, I8)', async () => {
  const bench = openWorkbench(
    'embedded',
    showing(({ createdAt: _untold, ...rest }) => rest),
  );
  await diesBeforeTheRecord(bench, 'one', '1');
  await goesOnWith(bench, 'two', '2');
  expect([bench.provider.names(), await entry(bench)]).toEqual([['x=2'], expect.objectContaining({ createdBy: 'lockkeeper' })]);
  await bench.close(7, 'two');
  expect(bench.provider.names()).toEqual([]);
  await bench.sweep(); // Finds the crashed run.
  await bench.sweep();
  expect(disagreements(bench)).toEqual([]);
});

test('an unrecorded update is not drift, even after another crash (P4, R0.4)', async () => {
  const bench = openWorkbench();
  await bench.release(7, 'one', line('1'));
  await diesBeforeTheRecord(bench, 'two', '2');
  await goesOnWith(bench, 'three', '3');
  expect(bench.provider.names()).toEqual(['x=3']);
});

test('a manual change between two crashes is still drift (R0.4)', async () => {
  const bench = openWorkbench();
  await bench.release(7, 'one', line('1'));
  await diesBeforeTheRecord(bench, 'two', '2');
  bench.provider.edit('x', 'by hand');
  const run = await bench.release(7, 'three', line('3'));
  expect((await bench.report(run.id)).lines[0]?.problem?.code).toBe('DRIFT_CHANGED');
  expect(bench.provider.names()).toEqual(['x=by hand']);
});

test('a create is recognized by its time even with maximum clock skew (P1, P4, I8)', async () => {
  const skew = 30_000;
  const behind = showing((resource) => ({ ...resource, createdAt: (resource.createdAt as number) - skew }), {
    diff: (...given) => things.diff(...given).map(({ hash: _untold, ...change }) => change),
  });
  const bench = openWorkbench('embedded', { ...behind, timing: { skew, leaseTtl: 900_000 } });
  bench.pull(7, 'one', line('1'));
  const id = await bench.event('opened', 7, 'one');
  bench.memory.faults.fail((call) => isRecord(call) && bench.provider.writes.length > 0, died('recorded'));
  await bench.quiet();
  for (let times = 0; times < 4 && (await bench.run(id)).phase !== 'done'; times += 1) await bench.sweep();
  expect((await bench.run(id)).outcome).toBe('complete');
  expect((await entry(bench))?.createdBy).toBe('lockkeeper');
  await bench.close(7, 'one');
  expect(bench.provider.names()).toEqual([]);
});
