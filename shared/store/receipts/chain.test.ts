import { describe, expect, test } from 'vitest';
import { countingIds } from '../../../test/support/ports/counting-ids.ts';
import { manualClock } from '../../../test/support/ports/manual-clock.ts';
import { memoryObjects } from '../../../test/support/ports/memory-objects.ts';
import { memoryTable } from '../../../test/support/ports/memory-table.ts';
import { reportOf } from '../../../test/support/reports/report.ts';
import { sha256 } from '../../json/sha256.ts';
import { grantLease } from '../lease/lease.ts';
import { latestKey, receiptKey, storeReceipt } from './chain.ts';
import { parseReceipt } from './codec.ts';
import type { Receipt } from './receipt.ts';

const at = { path: '71/main/preview/pr-7', scope: '71#main#preview#pr-7' };
const latest = latestKey(at.path);
const receiptOf = (run: string, round = 1): Receipt => ({
  ...reportOf({ run, round }),
  fence: 1,
  ledger: [],
  history: [],
});

function harness() {
  const memory = memoryTable();
  const bucket = memoryObjects();
  const clock = manualClock();
  const world = {
    table: memory.table,
    ids: countingIds(),
    clock,
    timing: { leaseTtl: 900_000, skew: 0 },
    objects: bucket.objects,
  };
  const store = (run: string, round = 1) => storeReceipt(world, at, receiptOf(run, round));
  const links = () =>
    bucket.bodies(latest).map((body) => ({ run: parseReceipt(body).run, previous: parseReceipt(body).previous }));
  return { memory, bucket, clock, world, store, links, hold: (run: string) => grantLease(world, at.scope, run) };
}

describe('the chain of receipts (P5, I6)', () => {
  test("starts with a null link, and each receipt names its predecessor's digest", async () => {
    const { store, links, bucket } = harness();
    expect(await store('one')).toBe('stored');
    expect(await store('two')).toBe('stored');
    const [first] = bucket.bodies(latest);
    expect(links()).toEqual([
      { run: 'one', previous: null },
      { run: 'two', previous: sha256(first as string) },
    ]);
  });

  test('has one link a round, however often it is stored', async () => {
    const { store, links } = harness();
    await store('one');
    await store('one');
    await store('one', 2);
    expect(links().map((link) => link.run)).toEqual(['one', 'one']);
  });

  test('a run has its own object for each round, written once and without a link', async () => {
    const { store, bucket } = harness();
    await store('one');
    await store('one');
    await store('one', 2);
    expect(bucket.bodies(receiptKey(at.path, 'one', 1))).toHaveLength(1);
    expect(JSON.parse(bucket.bodies(receiptKey(at.path, 'one', 2))[0] as string)).not.toHaveProperty('previous');
  });

  test('relinks after a conflict while the lease is held', async () => {
    const { store, hold, bucket, links } = harness();
    await hold('two');
    bucket.faults.before(
      (call) => call.op === 'put' && call.key === latest,
      () => store('one'),
    );
    expect(await store('two')).toBe('stored');
    expect(links()).toEqual([
      { run: 'one', previous: null },
      { run: 'two', previous: sha256(bucket.bodies(latest)[0] as string) },
    ]);
  });

  test('stops after a conflict once the lease is lost', async () => {
    const { store, hold, bucket, links } = harness();
    await hold('three');
    bucket.faults.before(
      (call) => call.op === 'put' && call.key === latest,
      () => store('three'),
    );
    expect(await store('two')).toBe('lost');
    expect(links().map((link) => link.run)).toEqual(['three']);
    expect(bucket.keys()).toContain(receiptKey(at.path, 'two', 1));
    expect(await store('four')).toBe('stored');
  });

  test("a delayed worker cannot overwrite a newer holder's receipt (I9, P5)", async () => {
    const { world, store, links } = harness();
    await storeReceipt(world, at, { ...receiptOf('two'), fence: 2 });
    expect(await store('one')).toBe('lost');
    expect(links().map((link) => link.run)).toEqual(['two']);
  });

  test('stops after a conflict once the lease has expired', async () => {
    const { store, hold, bucket, clock } = harness();
    await hold('two');
    clock.advance(900_001);
    bucket.faults.before(
      (call) => call.op === 'put' && call.key === latest,
      () => store('one'),
    );
    expect(await store('two')).toBe('lost');
  });

  test('a retry recognizes a put whose response was lost', async () => {
    const { store, bucket, links } = harness();
    bucket.faults.loseResponse((call) => call.op === 'put' && call.key === latest);
    await expect(store('one')).rejects.toMatchObject({ code: 'STORE_UNREACHABLE' });
    expect(await store('one')).toBe('stored');
    expect(links()).toEqual([{ run: 'one', previous: null }]);
  });
});

describe('a stored receipt that cannot be read is an error, never "nothing managed" (I6)', () => {
  test.each([
    ['no JSON', 'RECEIPT_CORRUPT', '{'],
    ['JSON that is no receipt', 'RECEIPT_CORRUPT', '{"format":1}'],
    [
      'a ledger line without its entries',
      'RECEIPT_CORRUPT',
      JSON.stringify({ ...receiptOf('one'), previous: null, ledger: [{ line: 'a' }] }),
    ],
    [
      'a fence that no lease gets to',
      'RECEIPT_CORRUPT',
      JSON.stringify({ ...receiptOf('one'), previous: null, fence: 2 ** 53 - 1 }),
    ],
    ['a link to what is no digest', 'RECEIPT_CORRUPT', JSON.stringify({ ...receiptOf('one'), previous: 1 })],
    ['a newer format', 'RECEIPT_VERSION', JSON.stringify({ ...receiptOf('one'), format: 2 })],
  ] as const)('%s', async (_what, code, body) => {
    const { store, bucket } = harness();
    expect(() => parseReceipt(body)).toThrow(expect.objectContaining({ code }));
    bucket.plant(latest, body);
    await expect(store('one')).rejects.toMatchObject({ code });
    expect(bucket.bodies(latest)).toEqual([body]);
  });

  test.each(['null', '[]', '"text"', '1'])('%s', (body) => {
    expect(() => parseReceipt(body)).toThrow(expect.objectContaining({ code: 'RECEIPT_CORRUPT' }));
  });
});
