import { execFileSync, spawnSync } from 'node:child_process';
import { appendFileSync, cpSync, existsSync, mkdtempSync, readdirSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { acquireFolder, type Held } from '../../../functions/cli/backends/local/lock/lock-file.ts';
import { databaseFile, isMigrated, migrate } from '../../../functions/cli/backends/local/migration/migrate.ts';
import { lockFolder, unlockFolder } from '../../../functions/cli/backends/local/state/folder-lock.ts';
import { type Database, openDatabase } from '../../../shared/platform/sqlite/database.ts';
import { sqliteObjects } from '../../../shared/platform/sqlite/objects.ts';
import { sqliteQueues } from '../../../shared/platform/sqlite/queues.ts';
import { sqliteTable } from '../../../shared/platform/sqlite/table.ts';
import { openAsRelease, releasedItems, sendAsRelease } from './release-stores.ts';

const quiet = (): void => undefined;

function temporaryFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'lockkeeper-migration-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return folder;
}

function releasedFolder(): string {
  const folder = temporaryFolder();
  execFileSync('tar', ['-xzf', join(import.meta.dirname, '0d2bb3fc/folder.tar.gz'), '--no-same-owner', '-C', folder]);
  return join(folder, '.lockkeeper/sim');
}

async function migrated(folder: string): Promise<Database> {
  await migrate(folder, quiet);
  const database = openDatabase(databaseFile(folder));
  onTestFinished(database.close);
  return database;
}

/** Bodies are compared as text, which is much faster than byte by byte. */
const dump = ({ sql }: Database): unknown =>
  ['* FROM items', '* FROM messages', 'key, version, etag, at, hex(body) FROM objects'].map((part) =>
    sql(`SELECT ${part}`),
  );

test('migrates every item, object version and queued message, as the emulators read them', async () => {
  const folder = releasedFolder();
  const queueNames = { control: 'ControlE02988EC', lines: 'LinesD85E37EB', dead: 'LinesDead74426189' } as const;
  for (const [queue, name] of Object.entries(queueNames))
    await sendAsRelease(folder, `lockkeeper-Queues${name}`, queue);
  const items = await releasedItems(folder);
  const objects = openAsRelease(folder).map((one) => ({ ...one, body: one.body() }));
  expect(objects).not.toEqual([]);
  appendFileSync(join(folder, 'bucket/log.jsonl'), '{"change":"vers');

  const database = await migrated(folder);

  expect(database.sql('SELECT pk FROM items')).toHaveLength(items.length);
  for (const item of items) expect(await sqliteTable(database).get(item)).toEqual(item);
  expect(await sqliteTable(database).list({ index: 'due', partition: 'awaiting' })).toHaveLength(1);
  expect(database.sql('SELECT id FROM objects')).toHaveLength(objects.length);
  for (const { key, id, etag, body } of objects)
    expect(await sqliteObjects(database, Date).get(key, id)).toEqual({ version: id, etag, body });
  for (const queue of ['control', 'lines', 'dead'] as const)
    expect(await sqliteQueues(database, Date).receive(queue, 10, 60)).toMatchObject([{ body: queue }]);
  expect(statSync(databaseFile(folder)).mode & 0o777).toBe(0o600);
});

test('a kill at any step loses nothing, and never leaves two writable ledgers', { timeout: 300_000 }, async () => {
  const expected = dump(await migrated(releasedFolder()));
  for (let step = 1; ; step++) {
    const folder = releasedFolder();
    const { signal, status } = spawnSync(process.execPath, [
      join(import.meta.dirname, 'killed-migration.fixture.ts'),
      folder,
      String(step),
    ]);
    if (existsSync(databaseFile(folder))) expect(() => openAsRelease(folder)).toThrow('Update Lockkeeper');
    expect(dump(await migrated(folder)), `step ${step}`).toEqual(expected);
    expect(dump(await migrated(join(folder, 'before-sqlite'))), `backup, step ${step}`).toEqual(expected);
    if (signal === null) return expect([status, step > 10]).toEqual([0, true]);
  }
});

test('the release is fenced out of a new folder too', async () => {
  const folder = temporaryFolder();
  await migrate(folder, quiet);
  expect(() => openAsRelease(folder)).toThrow('Update Lockkeeper');
});

test('waits for a running release before it migrates', async () => {
  const folder = releasedFolder();
  const release = (await acquireFolder(folder, { command: 'lockkeeper apply' })) as Held;
  release.share({ TABLE_NAME: 'table' });
  const shown = Promise.withResolvers<string>();
  const locking = lockFolder(folder, 'plan', {
    reporter: { note: quiet, progress: { show: shown.resolve, clear: quiet } },
    signal: new AbortController().signal,
  });
  expect(await shown.promise).toContain('Waiting for lockkeeper apply');
  expect(existsSync(databaseFile(folder))).toBe(false);
  await release.alone();
  await release.release();
  await unlockFolder(await locking);
  expect(isMigrated(folder)).toBe(true);
});

test.each(['table/CURRENT', 'table/000005.ldb', 'bucket/blobs'])(
  'refuses a folder without %s, and does not fence it',
  async (part) => {
    const folder = releasedFolder();
    rmSync(join(folder, part), { recursive: true });
    await expect(migrate(folder, quiet)).rejects.toMatchObject({ code: 'STATE_FOLDER' });
    expect(readdirSync(folder)).not.toContain('state.db');
    expect(() => openAsRelease(folder)).not.toThrow();
  },
);

test('refuses a migrated folder with an old copy restored over it, or without its database', async () => {
  const folder = releasedFolder();
  await migrate(folder, quiet);
  cpSync(releasedFolder(), folder, { recursive: true });
  await expect(migrate(folder, quiet)).rejects.toThrow('two ledgers');
  rmSync(databaseFile(folder));
  await expect(migrate(folder, quiet)).rejects.toThrow('state.db is missing');
});
