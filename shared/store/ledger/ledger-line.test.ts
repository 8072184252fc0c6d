import { describe, expect, test } from 'vitest';
import type { Effect } from '../../../test/support/faults/store-faults.ts';
import { countingIds } from '../../../test/support/ports/counting-ids.ts';
import { memoryTable, written } from '../../../test/support/ports/memory-table.ts';
import type { Entry, LedgerLine } from '../../model/ledger/entry.ts';
import { present } from '../../ports/table.ts';
import { ledgerKey } from '../../table/keys.ts';
import { write } from '../../table/write.ts';
import {
  createLedgerLine,
  LedgerConflict,
  readLedger,
  readLedgerLine,
  removeLedgerLine,
  saveLedgerLine,
} from './ledger-line.ts';

const scope = 'repo#main#preview#pr-7';
const lease = (fence: number) => ({ fence, deadline: Number.MAX_SAFE_INTEGER });
const entryOf = (key: string, label = key): Entry => ({
  kind: 'resource',
  adapter: 'example',
  op: 'things',
  opVersion: 1,
  provider: {},
  account: { place: 'here' },
  key,
  label,
  createdBy: 'intent',
  run: 'one',
  fence: 1,
  sequence: key,
});

async function harness() {
  const memory = memoryTable();
  const writer = { table: memory.table, ids: countingIds() };
  const make = (run = 'one', fence = 1) =>
    createLedgerLine(writer, scope, lease(fence), run, { line: 'a', adapter: 'example', op: 'things', needs: [] });
  const read = async () => (await readLedgerLine(memory.table, scope, 'a')) as LedgerLine;
  await make();
  return { memory, writer, make, read };
}

const ledgerLine = written('SCOPE#', 'LEDGER#');

test('a ledger line is created once: doing it again overwrites nothing (P4)', async () => {
  const { writer, make, read } = await harness();
  await saveLedgerLine(writer, scope, lease(1), 'one', await read(), { entries: [entryOf('k')] });
  const before = await read();
  await make('two', 2);
  expect(await read()).toEqual(before);
});

test('a save returns the line for the next save', async () => {
  const { writer, read } = await harness();
  const first = await saveLedgerLine(writer, scope, lease(1), 'one', await read(), { entries: [entryOf('k')] });
  expect(await read()).toEqual(first);
  const second = await saveLedgerLine(writer, scope, lease(1), 'one', first, { entries: [] });
  expect(await read()).toEqual(second);
});

test('a save with a stale version is refused (P4)', async () => {
  const { writer, read } = await harness();
  const stale = await read();
  await saveLedgerLine(writer, scope, lease(1), 'one', stale, { entries: [entryOf('k')] });
  await expect(saveLedgerLine(writer, scope, lease(1), 'one', stale, { entries: [] })).rejects.toBeInstanceOf(
    LedgerConflict,
  );
  expect((await read()).entries).toHaveLength(1);
});

test('a save with an older fence is refused (I9)', async () => {
  const { memory, writer, read } = await harness();
  const before = await read();
  await memory.table.write(ledgerKey(scope, 'a'), { set: { fence: 2 } }, present);
  await expect(
    saveLedgerLine(writer, scope, lease(1), 'one', before, { entries: [entryOf('k')] }),
  ).rejects.toBeInstanceOf(LedgerConflict);
  expect(await read()).toMatchObject({ entries: [], fence: 2 });
});

test('a recreated line has a new version', async () => {
  const { writer, make, read } = await harness();
  const before = await read();
  await removeLedgerLine(writer, scope, lease(1), before);
  await make();
  await expect(
    saveLedgerLine(writer, scope, lease(1), 'one', before, { entries: [entryOf('k')] }),
  ).rejects.toBeInstanceOf(LedgerConflict);
});

test('a line is removed only as it was read', async () => {
  const { writer, read } = await harness();
  const stale = await read();
  await saveLedgerLine(writer, scope, lease(1), 'one', stale, { entries: [entryOf('k')] });
  await removeLedgerLine(writer, scope, lease(1), stale);
  expect((await read()).entries).toHaveLength(1);
});

test('an item of a newer format is refused, never taken for "nothing managed"', async () => {
  const { memory, read } = await harness();
  await memory.table.write(ledgerKey(scope, 'a'), { set: { format: 2 } }, present);
  await expect(read()).rejects.toMatchObject({ code: 'RECEIPT_VERSION' });
  await expect(readLedger(memory.table, scope)).rejects.toMatchObject({ code: 'RECEIPT_VERSION' });
});

describe.each<Effect>(['done', 'never'])('with a lost response (%s)', (effect) => {
  test('a create, a save and a removal are recognised (P4)', async () => {
    const { memory, writer, make, read } = await harness();
    await removeLedgerLine(writer, scope, lease(1), await read());
    memory.faults.loseResponse(ledgerLine, effect);
    await make('three', 3);
    expect(await read()).toMatchObject({ lastRun: 'three', fence: 3 });
    memory.faults.loseResponse(ledgerLine, effect);
    const saved = await saveLedgerLine(writer, scope, lease(3), 'three', await read(), { entries: [entryOf('k')] });
    expect(await read()).toEqual(saved);
    memory.faults.loseResponse(ledgerLine, effect);
    await removeLedgerLine(writer, scope, lease(3), saved);
    expect(await readLedgerLine(memory.table, scope, 'a')).toBeUndefined();
  });

  test('a save is recognized by its version even after fencing', async () => {
    const { memory, writer, read } = await harness();
    const before = await read();
    memory.faults.loseResponse(ledgerLine, effect);
    memory.faults.before(
      (call) => call.op === 'get',
      () => write(writer, ledgerKey(scope, 'a'), { set: { fence: effect === 'done' ? 2 : 1 } }, present),
    );
    expect(await saveLedgerLine(writer, scope, lease(1), 'one', before, { entries: [entryOf('k')] })).toMatchObject({
      entries: [{ key: 'k' }],
    });
    expect((await read()).entries).toHaveLength(1);
  });
});
