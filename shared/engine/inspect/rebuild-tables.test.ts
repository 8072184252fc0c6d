import { expect, test } from 'vitest';
import { neonDatabases } from '../../adapters/neon/databases.ts';
import { sourceTree } from '../../iac/checkout/tree.ts';
import { sha256 } from '../../json/sha256.ts';
import { findConflicts } from '../migrations/history/conflicts.ts';
import { listMigrations } from '../migrations/listing/list.ts';
import { packTableKeys } from '../migrations/tables/keys.ts';
import { parentQuery, previewQuery } from '../migrations/tables/queries.ts';
import type { InspectContext } from './ownership/context.ts';
import { askParent } from './rebuild/parent-table.ts';
import { askPreview, previewReader } from './rebuild/rebuild.ts';

type Files = Record<string, string>;
type Change = [before: Files, after: Files, onMain?: Files];

function commit(texts: Files) {
  const files = Object.entries(texts).map(([path, text]) => ({ path: `m/${path}`, body: Buffer.from(text) }));
  const tree = sourceTree({ files, gaps: [] });
  return { tree, commands: '', current: listMigrations(tree, tree.files.keys()) };
}

const runWith = (options: object) => ({
  request: { options },
  plan: { path: 'release.plan.yaml' },
  environment: 'preview',
  pullRequest: 1,
});

function ask(
  [before, after, onMain = {}]: Change,
  readHistory: (url: string) => unknown,
  host = 'parent',
  options = {},
) {
  const [ran, now] = [commit(before), commit(after)];
  const sources = { ...now, ofParent: commit(onMain).current, recorded: packTableKeys(ran.tree, ran.current) };
  const parent = parentQuery(sources, findConflicts(now.current, ran.current));
  const job = {
    ports: { readHistory, timing: { httpTimeout: 1 } },
    op: { databases: { ...neonDatabases, parentUrl: () => `postgresql://app:CANARY@${host}/shop` } },
    call: { redirected: true },
    line: { spec: { id: 'db', rebuilds: [{ parent }] } },
    run: runWith(options),
  };
  const context = job as unknown as InspectContext;
  return askParent(context, outputs, previewReader(context, outputs));
}

const outputs = { direct_connection_string: 'postgresql://app@preview/shop' };

/** From text such as `knex 1_a 2_b, knex.other 1_x`. */
const tables = (text: string) =>
  text.split(', ').map((table) => {
    const [name = '', ...keys] = table.split(' ');
    return { tool: name.split('.')[0], name, keys: new Map(keys.map((key) => [key, false])) };
  });

const edit = (path: string): Change => [{ [path]: 'old' }, { [path]: 'new' }];
const many = (length: number): Files => Object.fromEntries(Array.from({ length }, (_, at) => [`${at}_a.js`, '']));
const drizzle = (tag: string, when: number, text: string): Files => ({
  'meta/_journal.json': JSON.stringify({ entries: [{ tag, when }] }),
  [`${tag}.sql`]: text,
});
const chain = (text: string): Files => ({
  'a.py': 'revision = "a"\ndown_revision = None',
  'b.py': `revision = "b"\ndown_revision = "a"\n${text}`,
  'c.py': 'revision = "c"\ndown_revision = "b"',
});
const later: Files = Object.fromEntries(
  Array.from({ length: 40 }, (_, at) => [`${at}.py`, `revision = "${at}"\ndown_revision = "${at ? at - 1 : 'c'}"`]),
);

test.each<[string, Change, string, string, string]>([
  ['ran the edited file', edit('2_b.ts'), 'knex', '2_b', 'kept'],
  ['ran it with another tool', edit('2_b.ts'), 'other', '2_b', 'kept'],
  ['ran its class', [{ '2_b.ts': 'class B1700000000002 {}' }, {}], 'other', 'B1700000000002', 'kept'],
  ['ran the last of 100 removed files', [many(100), {}], 'knex', '99_a', 'kept'],
  ['ran none of 100 removed files', [many(100), {}], 'knex', 'other', 'clear'],
  ['may have run one of 101 removed files', [many(101), {}], 'knex', 'other', 'kept'],
  ['is ahead, with Kysely', [{ '4_b.js': '' }, { '4_b.js': 'b' }, { '3_c.js': '' }], 'kysely', '3_c', 'kept'],
  ['is ahead, with Knex', [{ '4_b.js': '' }, { '4_b.js': 'b' }, { '3_c.js': '' }], 'knex', '3_c', 'kept'],
  [
    'is ahead, with node-pg-migrate',
    [{ '4_b.js': '' }, { '4_b.js': 'b' }, { '3_c.js': '' }],
    'node-pg-migrate',
    '3_c',
    'kept',
  ],
  [
    'ran a file under another extension',
    [{ '1_a.cjs': '', '2_b.js': '' }, { '1_a.cjs': '', '2_b.js': 'b' }, { '1_a.js': '' }],
    'node-pg-migrate',
    '1_a',
    'clear',
  ],
  ['is ahead, with Supabase', [{ '4_b.sql': '' }, { '4_b.sql': 'b' }, { '3_c.sql': '' }], 'supabase', '3', 'kept'],
  ['ran a newer file', [{ '2_b.sql': '' }, { '2_b.sql': 'b' }, { '3_c.sql': '' }], 'goose', '3', 'kept'],
  ['ran a newer file, with dbmate', [{ '2_b.sql': '' }, { '2_b.sql': 'b' }, { '3_c.sql': '' }], 'rails', '3', 'clear'],
  [
    'ran a merged, newer file',
    [{ '2_b.js': '' }, { '2_b.js': 'b', '3_c.js': '' }, { '3_c.js': '' }],
    'node-pg-migrate',
    '3_c',
    'kept',
  ],
  ['did so with Knex', [{ '2_b.js': '' }, { '2_b.js': 'b', '3_c.js': '' }, { '3_c.js': '' }], 'knex', '3_c', 'clear'],
  ['has a later time', [drizzle('b', 2, ''), drizzle('b', 2, 'b'), drizzle('a', 1, 'a')], 'drizzle', '3', 'kept'],
  ['has none', [drizzle('b', 2, ''), drizzle('b', 2, 'b'), drizzle('a', 1, 'a')], 'drizzle', '1', 'clear'],
  ['ran the older file that appears', [{ '2_b.js': '' }, { '1_a.js': '', '2_b.js': '' }], 'knex', '1_a', 'kept'],
  ['ran only another file', edit('2_b.ts'), 'knex', '1_a', 'clear'],
  ['has that number in another tool’s table', edit('2_b.ts'), 'goose', '2', 'clear'],
  ['ran the edited folder', edit('2_b/migration.sql'), 'prisma', '2_b', 'kept'],
  ['ran it in that app', edit('shop/migrations/2_b.py'), 'django', 'shop/2_b', 'kept'],
  ['ran it in another app', edit('shop/migrations/2_b.py'), 'django', 'blog/2_b', 'clear'],
  ['ran the removed file', [{ '02_b.sql': '' }, {}], 'goose', '2', 'kept'],
  ['took the file’s old number', [{ '2_b.sql': '' }, { '3_b.sql': '' }, { '2_a.sql': '' }], 'goose', '2', 'clear'],
  ['took the number that it keeps', [{ '2_b.sql': '' }, { '2_b.sql': 'b' }, { '2_a.sql': '' }], 'goose', '2', 'kept'],
  ['merged the new text', [{ '2_b.js': '' }, { '2_b.js': 'b' }, { '2_b.js': 'b' }], 'knex', '2_b', 'clear'],
  ['ran the file after a new one', [{ '2_b.js': '' }, { '1_a.js': '', '2_b.js': '' }], 'knex', '2_b', 'kept'],
  ['ran the old text renumbered', [drizzle('b', 2, 'old'), drizzle('c', 9, 'new')], 'drizzle', sha256('old'), 'kept'],
  ['ran the text that stays', [drizzle('b', 2, 'old'), drizzle('c', 9, 'old')], 'drizzle', sha256('old'), 'clear'],
  ['is before the edited revision', [chain('old'), chain('new')], 'alembic', 'a', 'clear'],
  ['is after the edited revision', [chain('old'), chain('new')], 'alembic', 'c', 'kept'],
  [
    'is 40 revisions later',
    [
      { ...chain('old'), ...later },
      { ...chain('new'), ...later },
    ],
    'alembic',
    '39',
    'kept',
  ],
  ['is at an unknown revision', [chain('old'), chain('new')], 'alembic', 'CANARY', 'kept'],
])('a rebuild when the parent %s', async (_, change, tool, key, expected) => {
  const answer = await ask(change, () => tables(`${tool} ${key}`));
  expect(answer.is).toBe(expected);
  expect(JSON.stringify(answer)).not.toContain('CANARY');
});

test.each([
  ['goose', '2', /the number of m\/2_b.sql.*renumber/, [{ verb: 'recreate', line: 'db' }]],
  ['node-pg-migrate', '2_b', /an entry for m\/2_b.sql$/, []],
])('the reason claims only what the table of %s shows', async (tool, key, why, next) => {
  const answer = await ask(edit('2_b.sql'), () => tables(`${tool} ${key}`));
  expect(answer).toMatchObject({ is: 'kept', why: expect.stringMatching(why), next });
});

const timed: Change = [drizzle('b', 2, ''), drizzle('b', 2, 'b'), drizzle('a', 1, 'a')];
const revised: Change = [chain('old'), chain('new')];

test.each<[string, Change, string, string, string]>([
  ['a row that no branch has', edit('2_b.js'), 'knex 1_fix', 'knex 2_b', 'kept'],
  ['that with node-pg-migrate', edit('2_b.js'), 'node-pg-migrate 1_fix', 'node-pg-migrate 2_b', 'kept'],
  ['no row that the tool has not seen', edit('2_b.js'), 'knex 1_lost', 'knex 1_lost 2_b', 'clear'],
  ['a row of the commit', [{ '2_b.js': '' }, { '2_b.js': 'b', '3_c.js': '' }], 'knex 3_c', 'knex 2_b', 'clear'],
  ['another app’s row', edit('2_b.js'), 'knex.other 1_x', 'knex 2_b, knex.other', 'clear'],
  ['a higher number', edit('2_b.go'), 'goose 3', 'goose 2', 'kept'],
  ['a lower number', edit('2_b.go'), 'goose 1', 'goose 2', 'clear'],
  ['another app’s higher number', edit('2_b.go'), 'goose.other 3', 'goose 2', 'clear'],
  ['a later time in one of two tables', timed, 'drizzle 3, drizzle.other 1', 'drizzle 2', 'kept'],
  ['another app’s later time', timed, 'drizzle.other 3', 'drizzle 2', 'clear'],
  ['a second head', revised, 'alembic a x', 'alembic c', 'kept'],
  ['another app’s revision', revised, 'alembic.other x', 'alembic c', 'clear'],
])('a rebuild when the parent has gained %s', async (_, change, parent, preview, is) => {
  expect(await ask(change, (url) => tables(url.includes('preview') ? preview : parent))).toMatchObject({ is });
});

test('a name that two tables list may be another app’s', async () => {
  const read = (url: string) => tables(url.includes('preview') ? 'knex 1_a, knex.own 1_a' : 'knex 1_a');
  expect(await ask(edit('1_a.js'), read)).toMatchObject({
    is: 'kept',
    next: [{ verb: 'recreate', when: expect.stringContaining('another app’s') }],
  });
});

test('a parent counts as unread if neither database has a known table', async () => {
  expect(await ask(edit('1_a.sql'), () => [])).toEqual({ is: 'unread', why: expect.stringContaining('no table') });
});

const failing = (code?: string) => () => Promise.reject(Object.assign(new Error('CANARY'), { code }));

test.each([
  [undefined, 'kept'],
  ['ECONNREFUSED', 'kept'],
  ['53300', 'kept'],
  ['28P01', 'unread'],
])('a parent that fails with %s gives away nothing [SEC-980]', async (code, is) => {
  const answer = await ask(edit('1_a.sql'), failing(code));
  expect(answer.is).toBe(is);
  expect(JSON.stringify(answer)).not.toContain('CANARY');
});

test('a preview that does not answer is left to its own check, even if the parent has no table', async () => {
  const read = (url: string) => (url.includes('preview') ? failing('53300')() : []);
  expect(await ask(edit('1_a.sql'), read)).toEqual({ is: 'clear' });
});

test('the parent is left alone if a stand-in made up its address, or a person asks for the rebuild', async () => {
  for (const host of ['ep-made-up.aws.neon.tech', 'preview'])
    expect(await ask(edit('1_a.sql'), failing(), host)).toMatchObject({ is: 'unread' });
  expect(await ask(edit('1_a.sql'), failing(), 'parent', { recreate: ['db'] })).toEqual({ is: 'unasked' });
});

function askOwn([before, after]: Change, readHistory: () => unknown, outcome = 'succeeded') {
  const [ran, now] = [commit({ '1_a.js': '', ...before }), commit({ '1_a.js': '', ...after })];
  const sources = { ...now, ofParent: [], recorded: packTableKeys(ran.tree, ran.current) };
  const earlier = ran.current.map((one) => ({
    ...one,
    isUncertain: outcome !== 'succeeded',
    isPartial: outcome === 'failed',
  }));
  const preview = previewQuery(sources, findConflicts(now.current, earlier));
  const job = {
    ports: { readHistory, timing: { httpTimeout: 1 } },
    op: { databases: neonDatabases },
    line: { spec: { id: 'db', rebuilds: [{ preview }] } },
    run: runWith({}),
  };
  const context = job as unknown as InspectContext;
  return askPreview(context, previewReader(context, outputs));
}

const own = { '3_c.js': '', '4_d.js': '' };
const prisma = (text: string): Files => ({ '1_a/migration.sql': '', '2_b/migration.sql': text });

test.each<[string, Change, string, boolean, string?]>([
  ['lacks the edited file', edit('2_b.js'), 'knex 1_a', true],
  ['lists it', edit('2_b.js'), 'knex 1_a 2_b', false],
  ['is another tool’s', edit('2_b.js'), 'knex other', false],
  ['lacks the removed files', [own, {}], 'knex 1_a', true],
  ['lists one of them', [own, {}], 'knex 1_a 3_c', false],
  ['lacks all files after an older one', [own, { ...own, '2_b.js': '' }], 'knex 1_a', true],
  ['lacks only the last', [own, { ...own, '2_b.js': '' }], 'knex 1_a 3_c', false],
  ['is before the edited revision', [chain('old'), chain('new')], 'alembic a', true],
  ['may be after it', [chain('revision = OLD'), chain('revision = NEW')], 'alembic c', false],
  ['is after it', [chain('old'), chain('new')], 'alembic c', false],
  ['lacks a half-applied file', edit('2_b.js'), 'knex 1_a', false, 'failed'],
  ['lacks an interrupted file', edit('2_b.js'), 'knex 1_a', true, 'unknown'],
  ['lacks one that now leaves its transaction', [own, { ...own, '4_d.js': 'COMMIT;' }], 'knex 1_a', true, 'unknown'],
  ['is empty', edit('2_b.js'), 'knex', true],
  ['has only goose’s first row', edit('2_b.go'), 'goose 0', true],
  ['is another tool’s empty one', edit('2_b.js'), 'alembic', false],
  ['lacks one of Prisma’s', [prisma('old'), prisma('new')], 'prisma 1_a', false, 'unknown'],
])('whether the data stays if the preview’s own table %s', async (_, change, table, stays, outcome) => {
  expect(await askOwn(change, async () => tables(table), outcome)).toEqual(stays ? { is: 'needless' } : undefined);
});

test('a preview that does not answer stays, and the ledger decides for one that refuses the login', async () => {
  const answer = await askOwn(edit('2_b.js'), failing('53300'));
  expect(answer).toMatchObject({ is: 'kept', next: [{ verb: 'retry' }, { verb: 'recreate', line: 'db' }] });
  expect(JSON.stringify(answer)).not.toContain('CANARY');
  expect(await askOwn(edit('2_b.js'), failing('28P01'))).toBeUndefined();
});
