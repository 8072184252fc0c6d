import { expect, test } from 'vitest';
import { absent, always, type Item, present, ResponseLost } from '../../../shared/ports/table.ts';
import { memoryTable, written } from './memory-table.ts';

const key = { pk: 'P', sk: 'S' };

test('a response lost after the write leaves it applied once', async () => {
  const memory = memoryTable();
  memory.faults.loseResponse(written('P'));
  await expect(memory.table.write(key, { put: { a: 1 } }, absent)).rejects.toBeInstanceOf(ResponseLost);
  expect(memory.peek('P', 'S')).toEqual({ ...key, a: 1 });
  expect(await memory.table.write(key, { set: { a: 2 } }, present)).toEqual({
    applied: true,
    before: { ...key, a: 1 },
  });
});

test('a lost request changes nothing', async () => {
  const memory = memoryTable();
  memory.faults.loseResponse(written(), 'never');
  await expect(memory.table.write(key, { put: { a: 1 } }, absent)).rejects.toBeInstanceOf(ResponseLost);
  expect(memory.items()).toEqual([]);
  expect(memory.writes).toEqual([]);
});

test('the condition of a late write is evaluated when it lands', async () => {
  const memory = memoryTable();
  memory.faults.loseResponse(written(), 'late');
  await expect(memory.table.write(key, { put: { from: 'late' } }, absent)).rejects.toBeInstanceOf(ResponseLost);
  await memory.table.write(key, { put: { from: 'second' } }, absent);
  memory.faults.landLate();
  expect(memory.peek('P', 'S')?.['from']).toBe('second');
  expect(memory.writes.map((one) => one.applied)).toEqual([true, false]);
});

test('an action planted before a write sees the table without it', async () => {
  const memory = memoryTable();
  memory.faults.before(written(), () => memory.table.write(key, { put: { from: 'other' } }, always));
  expect(await memory.table.write(key, { put: { from: 'mine' } }, absent)).toEqual({ applied: false });
  expect(memory.peek('P', 'S')?.['from']).toBe('other');
});

test('items handed out and taken in are copies', async () => {
  const memory = memoryTable();
  const open = new Set(['a']);
  await memory.table.write(key, { put: { open } }, always);
  open.add('b');
  const read = await memory.table.get(key);
  const readSet = read?.['open'];
  if (readSet instanceof Set) readSet.add('c');
  expect(readSet).toEqual(new Set(['a', 'c']));
  expect(memory.peek('P', 'S')?.['open']).toEqual(new Set(['a']));
});

test('neither the writer nor a reader can change a stored value', async () => {
  const memory = memoryTable();
  const entries = [{ key: 'a' }];
  await memory.table.write(key, { set: { entries } }, always);
  entries.push({ key: 'b' });
  for (const item of [await memory.table.get(key), memory.peek('P', 'S'), ...memory.items()]) {
    const [entry] = (item as Item)['entries'] as object[];
    expect(() => Object.assign(entry as object, { key: 'c' })).toThrow(TypeError);
    expect(() => Object.assign(item as Item, { more: 1 })).toThrow(TypeError);
  }
  expect(memory.peek('P', 'S')).toEqual({ ...key, entries: [{ key: 'a' }] });
});
