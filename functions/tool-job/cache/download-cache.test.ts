import { randomBytes } from 'node:crypto';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  statSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { sourceTree } from '../../../shared/iac/checkout/tree.ts';
import { openJobFixture, workOn } from '../job.fixture.ts';
import { type CacheEntry, type DownloadCache, openDownloadCache } from './download-cache.ts';
import { withCachedPackages } from './package-cache.ts';
import { type CacheStore, folderStore } from './store.ts';

function setUp() {
  const { folder, source } = openJobFixture();
  const objects = new Map<string, string>();
  const store: CacheStore = {
    get: async (name) => objects.get(name),
    put: async (name, body) => void objects.set(name, body),
  };
  const open = (key = 'production'): DownloadCache =>
    openDownloadCache({
      store,
      key: key.padEnd(44, '='),
      staging: folder,
      log: { append: () => undefined },
      signal: new AbortController().signal,
    });
  function entry(content?: string | Buffer): CacheEntry {
    const parent = mkdtempSync(join(folder, 'entry-'));
    if (content) writeFileSync(join(parent, 'plugin'), content, { mode: 0o755 });
    return { label: 'plugin', id: '1', folder: content ? parent : join(parent, 'new') };
  }
  return { folder, source, objects, store, open, entry };
}

test('restores an executable that spans several parts', async () => {
  const { open, entry } = setUp();
  const [content, target] = [randomBytes(10 * 1024 * 1024), entry()];
  await open().save(entry(content), 'metadata');
  expect(await open().restore(target)).toBe('metadata');
  expect(readFileSync(join(target.folder, 'plugin')).equals(content)).toBe(true);
  expect(statSync(join(target.folder, 'plugin')).mode & 0o100).toBe(0o100);
});

test.each([
  ['part', 1],
  ['index', 2],
])('ignores an entry whose %s was written under another key [SEC-118]', async (_, position) => {
  const { open, entry, objects } = setUp();
  const target = entry();
  await open('pull request').save(entry('other'));
  expect(await open().restore(target)).toBeUndefined();
  const foreign = [...objects.values()];
  await open().save(entry('genuine'));
  expect(await open().restore(entry())).toBe('');
  objects.set(String([...objects.keys()][foreign.length + position]), String(foreign[position]));
  expect(await open().restore(target)).toBeUndefined();
  expect(existsSync(target.folder)).toBe(false);
});

test.each([1, 2, 3])('a save that loses the response to write %i leaves a whole entry or none', async (last) => {
  const { open, entry, objects, store } = setUp();
  store.put = async (name, body) => {
    if (objects.set(name, body).size === last) throw new Error('lost');
  };
  await open().save(entry('genuine'));
  expect(await open().restore(entry())).toBe(last === 3 ? '' : undefined);
});

test('a local store removes expired files', async () => {
  const folder = join(setUp().folder, 'cache');
  await folderStore(folder).put('old', '1');
  utimesSync(join(folder, 'old'), 0, 0);
  await folderStore(folder).put('new', '2');
  expect([readdirSync(folder), await folderStore(folder).get('new')]).toEqual([['new'], '2']);
});

test('Pulumi gets its downloads back, without credentials, until a lock file changes', async () => {
  const { folder, source, open } = setUp();
  const work = workOn(await source({ 'stack/Pulumi.yaml': '' }));
  const paths = ['.pulumi/plugins/aws', '.npm/_cacache/content', '.pulumi/credentials.json', '.npmrc'];
  async function restoredWith(lock: string): Promise<string[]> {
    const home = mkdtempSync(join(folder, 'home-'));
    const tree = sourceTree({ files: [{ path: 'package-lock.json', body: Buffer.from(lock) }], gaps: [] });
    const found: string[] = [];
    await withCachedPackages({ cache: open(), work, home }, tree, async () => {
      found.push(...paths.filter((path) => existsSync(join(home, path))));
      for (const path of paths) mkdirSync(join(home, path), { recursive: true });
    });
    return found;
  }
  expect([await restoredWith('1'), await restoredWith('1'), await restoredWith('2')]).toEqual([
    [],
    paths.slice(0, 2),
    [],
  ]);
});
