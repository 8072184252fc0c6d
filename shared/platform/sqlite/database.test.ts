import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { absent, always } from '../../ports/table.ts';
import { createDatabase, openDatabase } from './database.ts';
import { sqliteObjects } from './objects.ts';
import { putItem, sqliteTable } from './table.ts';

const key = { pk: 'p', sk: 's' };

function twoConnections() {
  const folder = mkdtempSync(join(tmpdir(), 'lockkeeper-sqlite-'));
  const file = join(folder, 'state.db');
  const [first, second] = [createDatabase(file), openDatabase(file)];
  onTestFinished(() => {
    first.close();
    second.close();
    rmSync(folder, { recursive: true });
  });
  return { file, first, second, ours: sqliteTable(first), theirs: sqliteTable(second) };
}

test('a write is invisible until its flushed commit, and resolves after it', async () => {
  const { second, ours, theirs } = twoConnections();
  const writing = ours.write(key, { put: {} }, absent);
  expect(await ours.get(key)).toBeUndefined();
  await writing;
  expect(await theirs.get(key)).toEqual(key);
  expect([...second.sql('PRAGMA journal_mode'), ...second.sql('PRAGMA synchronous')]).toEqual([
    { journal_mode: 'wal' },
    { synchronous: 2 },
  ]);
});

test('one of two connections wins a conditional write', async () => {
  const { ours, theirs } = twoConnections();
  expect(await Promise.all([ours, theirs].map((table) => table.write(key, { put: {} }, absent)))).toEqual([
    { applied: true },
    { applied: false },
  ]);
});

test('a change that throws is undone without the others of its group', async () => {
  const { first, ours } = twoConnections();
  const failing = first.commit(() => {
    putItem(first, { ...key, sk: 'half' });
    throw new Error('broken');
  });
  await Promise.all([expect(failing).rejects.toThrow('broken'), ours.write(key, { put: {} }, always)]);
  expect(await ours.query('p', '')).toEqual([key]);
});

test('on a full disk exactly the acknowledged writes are stored', async () => {
  const { first, ours, theirs } = twoConnections();
  first.sql('PRAGMA max_page_count = 20');
  const results = await Promise.allSettled(
    [1, 200_000, 1].map((size, index) =>
      ours.write({ ...key, sk: `${index}` }, { put: { text: 'x'.repeat(size) } }, always),
    ),
  );
  expect(results[1]).toMatchObject({
    reason: { code: 'STORE_UNREACHABLE', message: expect.stringContaining('disk is full') },
  });
  expect((await theirs.query('p', '')).map(({ sk }) => sk)).toEqual(
    results.flatMap(({ status }, index) => (status === 'fulfilled' ? [`${index}`] : [])),
  );
  expect(await ours.write(key, { put: {} }, always)).toEqual({ applied: true });
});

test.each(['', 'a\0b', '\ufeffx', '𝄞%_'])('stores %j unchanged in keys, attributes and objects', async (text) => {
  const { first, ours } = twoConnections();
  const objects = sqliteObjects(first, Date);
  await objects.put('key', text, { ifAbsent: true });
  await ours.write({ pk: 'p', sk: `s${text}` }, { put: { text } }, absent);
  expect([(await objects.get('key'))?.body, await ours.query('p', 's')]).toEqual([
    text,
    [{ pk: 'p', sk: `s${text}`, text }],
  ]);
});

test('refuses a newer schema', () => {
  const { file, first } = twoConnections();
  first.sql('PRAGMA user_version = 2');
  expect(() => openDatabase(file)).toThrow('a newer version of Lockkeeper wrote it');
});

test.each(['', 'not a database'])('refuses a file with the content %j and leaves it unchanged', (content) => {
  const file = `${twoConnections().file}.damaged`;
  writeFileSync(file, content);
  expect(() => openDatabase(file)).toThrow(expect.objectContaining({ code: 'STATE_FOLDER' }));
  expect(readFileSync(file, 'utf8')).toBe(content);
});
