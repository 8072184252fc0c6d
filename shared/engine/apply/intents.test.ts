import { describe, expect, test } from 'vitest';
import { createHarness, type Harness, scopeOf } from '../../../test/support/harness/harness.ts';
import { consistencyViolations } from '../../../test/support/invariants/consistency.ts';
import { exampleRegistry, things } from '../../../test/support/ports/example-op.ts';
import type { Queued } from '../../../test/support/ports/memory-queues.ts';
import { written } from '../../../test/support/ports/memory-table.ts';
import { LockkeeperError } from '../../errors/error.ts';
import { entryCodec } from '../../model/ledger/codec.ts';
import type { Entry } from '../../model/ledger/entry.ts';
import type { Op } from '../../model/op/op.ts';
import { takeClaim } from '../../store/lease/claim.ts';
import { grantLease } from '../../store/lease/lease.ts';
import { readLedgerLine } from '../../store/ledger/ledger-line.ts';

const lines = [{ id: 'a', things: { x: '1' } }];
const posting = (call: { method: string }) => call.method === 'POST';
const unreachable = new LockkeeperError({ code: 'PROVIDER_TRANSIENT', message: 'The provider is down.' });
const entries = async (harness: Harness, line = 'a'): Promise<readonly Entry[]> =>
  (await readLedgerLine(harness.memory.table, scopeOf(7), line))?.entries ?? [];

/** Leaves an intent in the ledger of a run that is gone: its lease has run out, its messages are lost. */
async function interrupted(performed: boolean): Promise<Harness> {
  const harness = createHarness();
  harness.pull(7, 'one', lines);
  await harness.event('opened', 7, 'one');
  const result = (call: { op: string; key?: { sk: string } }) =>
    call.op === 'write' && (call.key?.sk ?? '').startsWith('LEDGER#') && harness.provider.calls.some(posting);
  if (performed) harness.memory.faults.fail(result, new Error('died before it recorded'));
  else harness.provider.faults.fail(posting, new Error('died before it sent'));
  while ((await entries(harness))[0]?.createdBy !== 'intent' || !harness.provider.calls.some(posting)) {
    const next = harness.queues.take();
    if (!next) throw new Error('there is no intent');
    await harness.deliver(next);
  }
  while (harness.queues.nextAt() !== undefined)
    if (!harness.queues.take()) harness.clock.set(harness.queues.nextAt() as number);
  harness.clock.advance(60_000);
  return harness;
}

/** Sweeps, then checks consistency. */
async function expectConsistent(harness: Harness, strangers: readonly string[] = []): Promise<void> {
  await harness.sweep();
  await harness.sweep();
  expect(consistencyViolations(harness, strangers)).toEqual([]);
}

test('the intent and claim are written before the create is sent', async () => {
  const harness = createHarness();
  let before: unknown[] = [];
  harness.provider.faults.before(posting, async () => {
    before = [
      (await entries(harness))[0],
      harness.memory.items().filter((item) => item.pk.startsWith('CLAIM#')).length,
    ];
  });
  await harness.release(7, 'one', lines);
  expect(before).toEqual([
    expect.objectContaining({ createdBy: 'intent', key: 'thing:x', provider: {}, account: { place: 'here' } }),
    1,
  ]);
  expect(before[0]).not.toHaveProperty('id');
  expect((await entries(harness))[0]).toMatchObject({ createdBy: 'lockkeeper', id: 'id-1' });
});

describe('an interrupted create', () => {
  test('that succeeded is recognized by its expected fingerprint (P4)', async () => {
    const harness = await interrupted(true);
    expect((await harness.release(7, 'two', lines)).outcome).toBe('complete');
    expect((await entries(harness))[0]).toMatchObject({ createdBy: 'lockkeeper', id: 'id-1' });
    expect(harness.provider.writes).toHaveLength(1);
    await expectConsistent(harness);
  });

  test('that never arrived is repeated by the next run', async () => {
    const harness = await interrupted(false);
    expect((await harness.release(7, 'two', lines)).outcome).toBe('complete');
    expect(harness.provider.names()).toEqual(['x=1']);
    await expectConsistent(harness);
  });

  test('does not claim or destroy an older resource with the same name (I5)', async () => {
    const harness = await interrupted(false);
    const start = harness.clock.now();
    harness.clock.set(start - 3_600_000);
    harness.provider.edit('x', 'theirs');
    harness.clock.set(start);
    const run = await harness.release(7, 'two', lines);
    expect((await harness.report(run.id)).lines[0]?.problem?.code).toBe('ADOPT_REQUIRED');
    await harness.close(7, 'two');
    expect(harness.provider.names()).toEqual(['x=theirs']);
    await expectConsistent(harness, ['x']);
  });

  test('is recognized by its creation time after an outside change', async () => {
    const harness = await interrupted(true);
    harness.provider.edit('x', 'edited');
    expect((await harness.release(7, 'two', lines)).outcome).toBe('complete');
    expect(harness.provider.names()).toEqual(['x=1']);
    await harness.close(7, 'two');
    expect(harness.provider.names()).toEqual([]);
  });

  test.each([true, false])('of a removed line is resolved during finalization (performed: %s)', async (performed) => {
    const harness = await interrupted(performed);
    const run = await harness.release(7, 'two', [{ id: 'other', things: { y: '1' } }]);
    expect(run.outcome).toBe('complete');
    expect((await entries(harness)).map((entry) => [entry.createdBy, entry.orphan])).toEqual(
      performed ? [['lockkeeper', true]] : [],
    );
    await expectConsistent(harness);
  });

  test.each([true, false])('is resolved and cleaned up by a destroy (performed: %s) (I8)', async (performed) => {
    const harness = await interrupted(performed);
    expect((await harness.close(7, 'one')).outcome).toBe('complete');
    expect(harness.provider.names()).toEqual([]);
    await expectConsistent(harness);
  });

  test('that cannot be looked up fails the destroy with INTENT_UNRESOLVED and is kept', async () => {
    const harness = await interrupted(true);
    harness.provider.faults.fail((call) => call.method === 'GET', unreachable, 2);
    const run = await harness.close(7, 'one');
    expect(run.outcome).toBe('failed');
    expect((await harness.report(run.id)).lines[0]?.problem?.code).toBe('INTENT_UNRESOLVED');
    expect((await entries(harness))[0]?.createdBy).toBe('intent');
    await harness.sweep(16);
    expect((await harness.run(run.id)).outcome).toBe('complete');
    expect(harness.provider.names()).toEqual([]);
  });

  test('whose claim another scope took meanwhile is theirs', async () => {
    const harness = await interrupted(true);
    const world = harness.world();
    const [intent] = await entries(harness);
    await grantLease(world, scopeOf(8), 'another');
    await harness.memory.table.write(
      { pk: `SCOPE#${scopeOf(7)}`, sk: 'LEDGER#a' },
      { set: { entries: [] } },
      { is: 'present' },
    );
    expect(await takeClaim(world, intent as Entry, scopeOf(8), 'b')).toMatchObject({ ours: true });
    await harness.memory.table.write(
      { pk: `SCOPE#${scopeOf(7)}`, sk: 'LEDGER#a' },
      { set: { entries: [entryCodec.encode(intent as Entry)] } },
      { is: 'present' },
    );
    await harness.close(7, 'one');
    expect(harness.provider.names()).toEqual(['x=1']);
  });
});

test('an intent whose key came from another line’s output is found without that line (P4)', async () => {
  const harness = createHarness();
  harness.pull(7, 'one', [
    { id: 'a', things: { a: 'abc' } },
    { id: 'b', prefix: { from: 'a.value' }, things: { x: '1' } },
  ]);
  const id = await harness.event('opened', 7, 'one');
  harness.memory.faults.fail(
    (call) => written('SCOPE#', 'LEDGER#b')(call) && harness.provider.writes.some((one) => one.name === 'abc-x'),
    new Error('died before it recorded'),
    10,
  );
  await harness.quiet();
  await harness.sweep();
  expect((await harness.run(id)).phase).toBe('done');
  harness.memory.faults.clear();
  await harness.close(7, 'one');
  expect(harness.provider.names()).toEqual([]);
  expect(consistencyViolations(harness)).toEqual([]);
});

test('a create rejected as a duplicate leaves no intent or claim (I5)', async () => {
  const harness = createHarness();
  harness.provider.faults.before(posting, () => harness.provider.edit('x', 'theirs'));
  const run = await harness.release(7, 'one', lines);
  expect(run.outcome).toBe('failed');
  expect(await entries(harness)).toEqual([]);
  expect(harness.memory.items().some((item) => item.pk.startsWith('CLAIM#'))).toBe(false);
  expect(harness.provider.names()).toEqual(['x=theirs']);
});

test('when the second create conflicts, only the first is rolled back (I2, I5)', async () => {
  const harness = createHarness();
  harness.provider.faults.before(
    (call) => posting(call) && (call as { name?: string }).name === 'y',
    () => {
      harness.clock.advance(-3_600_000);
      harness.provider.edit('y', 'theirs');
      harness.clock.advance(3_600_000);
    },
  );
  const run = await harness.release(7, 'one', [{ id: 'a', things: { x: '1', y: '1' } }]);
  expect(run.outcome).toBe('failed');
  expect(harness.provider.names()).toEqual(['y=theirs']);
  expect(consistencyViolations(harness, ['y'])).toEqual([]);
});

test('a slow create without a hash is recognized by the time of its first attempt (I8)', async () => {
  const withoutHash = {
    ...things,
    diff: (...given: Parameters<typeof things.diff>) =>
      things.diff(...given).map(({ hash: _hash, ...change }) => change),
  };
  const harness = createHarness('installation', { registry: { ...exampleRegistry, find: () => withoutHash as Op } });
  const run = await harness.release(7, 'one', [{ id: 'a', things: { x: '1' }, busy: 2 }]);
  expect(run.outcome).toBe('complete');
  expect((await entries(harness))[0]?.createdBy).toBe('lockkeeper');
  await harness.close(7, 'one');
  expect(harness.provider.names()).toEqual([]);
});

test('a line too large for its ledger item is refused before any write', async () => {
  const harness = createHarness();
  const many = Object.fromEntries(Array.from({ length: 900 }, (_, at) => [`${at}-${'x'.repeat(200)}`, '1']));
  const run = await harness.release(7, 'one', [{ id: 'a', things: many }]);
  expect((await harness.report(run.id)).lines[0]?.problem?.code).toBe('LINE_TOO_LARGE');
  expect(harness.provider.writes).toEqual([]);
  expect(consistencyViolations(harness)).toEqual([]);
});

test('an abandoned claim of a removed line does not block other lines (P4, I11)', async () => {
  const harness = createHarness();
  await harness.release(7, 'one', [{ id: 'old', things: { x: '1' } }]);
  const claim = harness.memory.items().find((item) => item.sk === 'CLAIM');
  await harness.close(7, 'one');
  // Simulate a crash between removing the entry and the claim.
  const { pk, sk, ...left } = claim as { pk: string; sk: string };
  await harness.memory.table.write({ pk, sk }, { put: left }, { is: 'always' });
  const run = await harness.release(7, 'two', [{ id: 'new', things: { x: '1' } }]);
  expect(run.outcome).toBe('complete');
  expect(consistencyViolations(harness)).toEqual([]);
});

test('the next run inherits a resource that was still provisioning when the lease was lost (P4, I8)', async () => {
  const harness = createHarness();
  harness.pull(7, 'one', [{ id: 'a', things: { x: '1' }, busy: 4 }]);
  await harness.event('opened', 7, 'one');
  while (harness.provider.writes.length === 0) await harness.deliver(harness.queues.takeAt(0) as Queued);
  while (harness.queues.nextAt() !== undefined)
    if (!harness.queues.take()) harness.clock.set(harness.queues.nextAt() as number);
  harness.clock.advance(60_000);
  const run = await harness.release(7, 'two', [{ id: 'a', things: { x: '2' } }]);
  expect(run).toMatchObject({ outcome: 'complete', progress: { tookOver: expect.any(String) } });
  expect(harness.provider.names()).toEqual(['x=2']);
  await harness.close(7, 'two');
  expect(harness.provider.names()).toEqual([]);
});
