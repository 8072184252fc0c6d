import { existsSync, mkdtempSync, readdirSync, readFileSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { openJobFixture } from '../job.fixture.ts';
import { openUnpackedCache } from './unpacked.ts';

function setUp() {
  const { folder } = openJobFixture();
  const place = join(folder, 'unpacked');
  const open = (key = 'production', signal = new AbortController().signal) =>
    openUnpackedCache(
      { lasts: 'days', folder: () => place },
      { key: `${key}${folder}`.padEnd(44, '='), log: { append: () => undefined }, signal },
    );
  function entry(content?: string, id = '1') {
    const parent = mkdtempSync(join(folder, 'entry-'));
    if (content) writeFileSync(join(parent, 'plugin'), content);
    return { label: 'plugin', id, folder: content ? parent : join(parent, 'new') };
  }
  const indexes = () => readdirSync(place).filter((name) => name.length === 64);
  const age = () => readdirSync(place).map((name) => utimesSync(join(place, name), 0, 0));
  return { place, open, entry, indexes, age };
}

test('links an entry only for its own key, and ignores an index from another [SEC-659]', async () => {
  const { place, open, entry, indexes } = setUp();
  await open('pull request').keep(entry('other'), 'CANARY', 'copy');
  const [foreign = ''] = indexes();
  expect(open().link(entry())).toBeUndefined();
  await open().keep(entry('genuine'), 'metadata', 'copy');
  const target = entry();
  expect([open().link(target), readFileSync(join(target.folder, 'plugin'), 'utf8')]).toEqual(['metadata', 'genuine']);
  const written = readFileSync(join(place, foreign), 'utf8');
  writeFileSync(join(place, indexes().find((name) => name !== foreign) ?? ''), written);
  expect([open().link(entry()), written.includes('CANARY')]).toEqual([undefined, false]);
});

test('a copy that fails leaves nothing, and a repeated one keeps the first', async () => {
  const { place, open, entry } = setUp();
  await open().keep(entry(), 'lost', 'copy');
  expect(readdirSync(place)).toEqual([]);
  for (const metadata of ['first', 'second']) await open().keep(entry('genuine'), metadata, 'copy');
  expect([open().link(entry()), readdirSync(place).length]).toEqual(['first', 2]);
});

test('a dropped entry is a miss, but stays for the jobs that run it', async () => {
  const { open, entry } = setUp();
  const target = entry();
  await open().keep(entry('genuine'), '', 'copy');
  open().link(target);
  await open().drop(target);
  expect([open().link(entry()), existsSync(join(target.folder, 'plugin'))]).toEqual([undefined, true]);
});

test('an unused entry expires, without the folder that it refers to', async () => {
  const { open, entry, age } = setUp();
  const mirror = entry('mirror', 'linked');
  await open().keep(mirror, '', 'link');
  for (const id of ['used', 'unused']) await open().keep(entry('genuine', id), id, 'copy');
  age();
  open().link(entry(undefined, 'used'));
  await open().keep(entry('genuine'), '', 'copy');
  const found = ['linked', 'used', 'unused'].map((id) => open().link(entry(undefined, id)));
  expect([found, existsSync(join(mirror.folder, 'plugin'))]).toEqual([[undefined, 'used', undefined], true]);
});

test('a job waits for the one that fetches, until that gives up or its own job ends', async () => {
  const { open, entry } = setUp();
  const [ending, done] = [new AbortController(), [] as string[]];
  const release = await open().claim([entry()]);
  const wait = (name: string, signal?: AbortSignal, id?: string) =>
    open('production', signal)
      .claim([entry(undefined, id)])
      .then((own) => done.push(name) && own());
  const [patient, stopped] = [wait('patient'), wait('stopped', ending.signal)];
  await wait('unrelated', undefined, '2');
  ending.abort();
  await stopped;
  expect(done).toEqual(['unrelated', 'stopped']);
  release();
  await patient;
  expect(done).toContain('patient');
});
