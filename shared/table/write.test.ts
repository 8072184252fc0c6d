import { describe, expect, test } from 'vitest';
import type { Effect } from '../../test/support/faults/store-faults.ts';
import { countingIds } from '../../test/support/ports/counting-ids.ts';
import { memoryTable, written } from '../../test/support/ports/memory-table.ts';
import { absent, always, equal, present, ResponseLost } from '../ports/table.ts';
import { write } from './write.ts';

const key = { pk: 'P', sk: 'S' };

function harness() {
  const memory = memoryTable();
  const writer = { table: memory.table, ids: countingIds('w') };
  const other = { table: memory.table, ids: countingIds('o') };
  return { memory, writer, other, peek: () => memory.peek('P', 'S') };
}

describe('a conditional write recognizes itself by its writeId (P4)', () => {
  test.each<[string, Effect]>([
    ['after its effect', 'done'],
    ['before its effect', 'never'],
  ])('when its response is lost %s', async (_when, effect) => {
    const { memory, writer, peek } = harness();
    memory.faults.loseResponse(written('P'), effect);
    const result = await write(writer, key, { put: { a: 1 } }, absent);
    expect(result).toMatchObject({ won: true });
    expect(peek()).toMatchObject({ a: 1, writeId: result.won ? result.writeId : '' });
  });

  test('when the first attempt lands between the read and the retry', async () => {
    const { memory, writer, peek } = harness();
    memory.faults.loseResponse(written('P'), 'late');
    let writes = 0;
    memory.faults.before(
      (call) => call.op === 'write' && ++writes === 2,
      () => memory.faults.landLate(),
    );
    expect(await write(writer, key, { put: { a: 1 } }, absent)).toMatchObject({ won: true });
    expect(memory.writes.map((one) => one.applied)).toEqual([true, false]);
    expect(peek()).toMatchObject({ a: 1 });
  });

  test('when the first attempt lands after the retry and is rejected', async () => {
    const { memory, writer, other, peek } = harness();
    memory.faults.loseResponse(written('P'), 'late');
    expect(await write(writer, key, { put: { a: 1 } }, absent)).toMatchObject({ won: true });
    await write(other, key, { set: { a: 2 } }, present);
    memory.faults.landLate();
    expect(peek()).toMatchObject({ a: 2 });
  });
});

test('a failed condition returns the current item', async () => {
  const { writer, other } = harness();
  await write(other, key, { put: { from: 'other' } }, absent);
  expect(await write(writer, key, { put: { from: 'us' } }, absent)).toMatchObject({
    won: false,
    found: { from: 'other' },
  });
});

test('a lost write that was then overwritten does not count as won', async () => {
  const { memory, writer, other, peek } = harness();
  await write(other, key, { put: { version: 'one', from: 'start' } }, absent);
  memory.faults.loseResponse(written('P'));
  memory.faults.before(
    (call) => call.op === 'get',
    () => memory.table.write(key, { set: { version: 'three', writeId: 'three', from: 'other' } }, always),
  );
  const result = await write(
    writer,
    key,
    (writeId) => ({ set: { version: writeId, from: 'us' } }),
    equal('version', 'one'),
  );
  expect(result).toMatchObject({ won: false, found: { from: 'other' } });
  expect(peek()).toMatchObject({ from: 'other' });
});

test('a write is recognized by its version after a set update', async () => {
  const { memory, writer, other } = harness();
  await write(other, key, { put: { version: 'one' } }, absent);
  memory.faults.loseResponse(written('P'));
  memory.faults.before(
    (call) => call.op === 'get',
    () => write(other, key, { add: { notes: ['came in between'] } }, present),
  );
  const result = await write(writer, key, (writeId) => ({ set: { version: writeId } }), equal('version', 'one'));
  expect(result).toMatchObject({ won: true });
  expect(memory.peek('P', 'S')?.['notes']).toEqual(new Set(['came in between']));
});

test.each<Effect>(['done', 'never'])(
  'a delete with a lost response (%s) succeeds if the item is gone',
  async (effect) => {
    const { memory, writer, other, peek } = harness();
    await write(other, key, { put: { a: 1 } }, absent);
    memory.faults.loseResponse(written('P'), effect);
    expect(await write(writer, key, { delete: true }, present)).toMatchObject({ won: true });
    expect(peek()).toBeUndefined();
  },
);

test('throws after two lost responses', async () => {
  const { memory, writer } = harness();
  memory.faults.loseResponse(written('P'), 'never', 2);
  await expect(write(writer, key, { put: { a: 1 } }, absent)).rejects.toBeInstanceOf(ResponseLost);
});

test('returns the replaced item', async () => {
  const { writer, other } = harness();
  await write(other, key, { put: { a: 1 } }, absent);
  expect(await write(writer, key, { set: { a: 2 } }, present)).toMatchObject({ won: true, before: { a: 1 } });
});

test('an update with `present` does not create an item', async () => {
  const { writer, peek } = harness();
  expect(await write(writer, key, { drop: { after: ['x'] } }, present)).toMatchObject({ won: false, found: undefined });
  expect(peek()).toBeUndefined();
});
