import { expect, test } from 'vitest';
import { sourceTree } from '../../../iac/checkout/tree.ts';
import { declaredFiles, listMigrations } from '../listing/list.ts';
import { packMigrations, unpackMigrations } from '../model/record.ts';
import { compareOutside } from './outside-changes.ts';
import { listOutside } from './outside-files.ts';

type Files = Record<string, string>;

const view = 'CREATE OR REPLACE VIEW v AS SELECT 1;';
const rails = 'class A < ActiveRecord::Migration[7.1]';
const treeOf = (files: Files) =>
  sourceTree({ files: Object.entries(files).map(([path, text]) => ({ path, body: Buffer.from(text) })), gaps: [] });
const lineIn = (path: string) => ({ path, run: 'up', migrations: ['db/migrate'], repeatable: false });
const own = { 'db/migrate/1_a.rb': rails };
const pathsIn = (files: Files, path = '.') =>
  listOutside(treeOf(files), lineIn(path)).map(({ folder, name }) => `${folder}/${name}`);

test.each([
  ['db/data/2_b.rb', rails],
  ['packs/orders/db/migrate/2_b.rb', rails],
  ['db/views/totals/v2.sql', view],
  ['sql/grants.sql', '-- Roles\n  grant select on t to app;'],
  ['db/views/demographics.sql', `/* Billing */ ${view}`],
  ['db/billing/schema.sql', view],
  ['db/cron.sql', "SELECT cron.schedule('0 3 * * *', 'VACUUM');"],
  ['db/jobs.pgsql', 'DO $$ BEGIN PERFORM 1; END $$;'],
  ['db/prices.sql', "BEGIN; UPDATE plans SET note = 'why?'; COMMIT;"],
  ['db/countries.sql', "INSERT INTO countries VALUES ('fr');"],
])('%s is recorded', (path, text) => {
  expect(pathsIn({ ...own, [path]: text })).toEqual([path]);
});

test('queries, dumps, seeds, tests and other packages are not', () => {
  const others = {
    'queries/orders.sql': 'CREATE TABLE orders ();\n-- name: All :many\nSELECT 1;',
    'queries/lock.sql': "-- Create a lock\nSELECT 'drop it' FROM t FOR UPDATE;",
    'queries/add.sql': 'INSERT INTO orders (a) VALUES ($1);',
    'queries/report.sql': 'CREATE TEMP TABLE t AS SELECT 1;\nSELECT * FROM t;',
    'pages/404.js': 'export default Page',
    'db/structure.sql': `SET statement_timeout = 0;\n${view}`,
    'queries/edit.sql': 'UPDATE $<schema~>.orders SET a = 1',
    'queries/drop.sql': 'DELETE FROM orders WHERE id = $(id)',
    'db/seed.sql': view,
    'db/data/2_b.down.sql': view,
    'test/setup.sql': view,
    'docs/example.sql': view,
    'billing/package.json': '{}',
    'billing/views.sql': view,
  };
  expect(pathsIn({ ...own, ...others })).toEqual([]);
});

test('only the line’s own folder counts, whatever its name', () => {
  const files = { 'demo/db/migrate/1_a.rb': rails, 'demo/views.sql': view, 'shop/views.sql': view };
  expect(pathsIn(files, 'demo')).toEqual(['demo/views.sql']);
});

test('a Rails app watches its engines, but not another app', () => {
  const app = { Gemfile: '', 'config/application.rb': '', ...own };
  const engine = { 'blog/Gemfile': '', 'blog/db/migrate/2_b.rb': rails };
  expect(pathsIn({ ...app, ...engine })).toEqual(['blog/db/migrate/2_b.rb']);
  expect(pathsIn({ ...app, ...engine, 'blog/config/application.rb': '' })).toEqual([]);
});

test('a large folder does not push out a small one', () => {
  const many = Object.fromEntries(Array.from({ length: 600 }, (_, at) => [`db/old2/${1000 + at}_a.rb`, rails]));
  const paths = pathsIn({ ...own, ...many, 'db/a.sql': view });
  expect(paths).toHaveLength(500);
  expect(paths).toEqual(expect.arrayContaining(['db/a.sql', 'db/old2/1599_a.rb']));
});

const [data, sql] = [{ 'db/data/2_b.rb': rails }, { 'db/v.sql': view }];
const edited = view.replace('1', '2');

test.each<[string, Files, Files, string[]]>([
  ['a new migration', {}, data, ['added']],
  ['an edited one', data, { 'db/data/2_b.rb': `${rails}\n1` }, ['edited']],
  ['a removed one', data, {}, ['removed']],
  ['a moved one', data, { 'db/later/2_b.rb': rails }, ['added']],
  ['a renumbered one', data, { 'db/data/3_b.rb': rails }, ['added', 'removed']],
  ['one that joins `migrations`', data, { 'db/migrate/2_b.rb': rails }, []],
  ['edited SQL', sql, { 'db/v.sql': edited }, ['edited']],
  ['edited SQL beside a new migration', sql, { 'db/v.sql': edited, 'db/migrate/2_v.rb': rails }, ['edited']],
  ['renamed SQL', sql, { 'db/views/w.sql': view }, ['added']],
  ['renamed and edited SQL', sql, { 'db/views/w.sql': edited }, ['added', 'removed']],
  ['other line endings', { 'db/v.sql': `${view}\n--` }, { 'db/v.sql': `${view}\r\n--` }, []],
  ['removed SQL', sql, {}, ['removed']],
])('%s', (_, before, after, expected) => {
  const [tree, line] = [treeOf({ ...own, ...after }), lineIn('.')];
  const record = packMigrations(listOutside(treeOf({ ...own, ...before }), line));
  const now = { tree, current: listMigrations(tree, declaredFiles(tree, line)), outside: listOutside(tree, line) };
  expect(compareOutside(now, record ? unpackMigrations(record) : []).map(({ is }) => is)).toEqual(expected);
});
