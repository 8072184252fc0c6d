/** Reads the stores of a release's fixtures as they are, without the product's code. */
import { existsSync, globSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { withSets } from '../fixture.ts';
import { extractFixture, readJsonFixture } from './release-folder.ts';
import type { StoreContents } from './stored-kinds.ts';

/** A row has `[attributes, members of sets]`. */
function itemOf(json: string): StoreContents['items'][number] {
  const [item, sets] = JSON.parse(json) as [object, Record<string, string[]>];
  return { ...item, ...Object.fromEntries(Object.entries(sets).map(([name, members]) => [name, new Set(members)])) };
}

function inSqlite(file: string): StoreContents {
  const database = new DatabaseSync(file);
  const rows = <Row>(sql: string): Row[] => database.prepare(sql).all() as Row[];
  const contents: StoreContents = {
    items: rows<{ json: string }>('SELECT json FROM items').map(({ json }) => itemOf(json)),
    objects: rows('SELECT key, CAST(body AS TEXT) AS body FROM objects ORDER BY id'),
    messages: rows('SELECT queue, body FROM messages'),
  };
  database.close();
  return contents;
}

/** Takes the quoted values of the rows that `pg_dump --inserts` wrote. */
function inDump(sql: string): StoreContents {
  const rows = (table: string): string[][] =>
    sql
      .split('\n')
      .filter((line) => line.startsWith(`INSERT INTO lockkeeper.${table} `))
      .map((line) => [...line.matchAll(/'([^']*(?:''[^']*)*)'/g)].map(([, text = '']) => text.replaceAll("''", "'")));
  return {
    items: rows('items').map(([_side, _pk, _sk, json = '']) => itemOf(json)),
    objects: rows('objects').map(([_side, key = '', _version, _etag, hex = '']) => ({
      key,
      body: Buffer.from(hex.slice('\\x'.length), 'hex').toString(),
    })),
    messages: [],
  };
}

function inArchive(folder: string, name: string): StoreContents[] {
  const into = mkdtempSync(join(tmpdir(), 'lockkeeper-fixture-'));
  try {
    extractFixture(folder, name, into);
    const dump = join(into, 'state.sql');
    const database = existsSync(dump) ? [inDump(readFileSync(dump, 'utf8'))] : [];
    const folders = globSync('.lockkeeper/**/state.db', { cwd: into });
    return [...folders.map((file) => inSqlite(join(into, file))), ...database];
  } finally {
    rmSync(into, { recursive: true });
  }
}

/** By the fixture's name. */
export function recordedStores(folder: string): Record<string, StoreContents[]> {
  const archives = ['folder.tar.gz', 'postgres.tar.gz', 'cluster.tar.gz'];
  const moments = readJsonFixture(folder, 'installation.json.br') as StoreContents[];
  return {
    'installation.json.br': moments.map((one) => ({ ...one, items: withSets(one.items) as StoreContents['items'] })),
    ...Object.fromEntries(archives.map((name) => [name, inArchive(folder, name)])),
  };
}
