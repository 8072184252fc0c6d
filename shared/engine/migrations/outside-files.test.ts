import { expect, test } from 'vitest';
import { sourceTree } from '../../iac/checkout/tree.ts';
import { findOutsideChanges, listOutside, warnOfOutside } from './outside-files.ts';
import { packMigrations, unpackMigrations } from './record.ts';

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
  ['db/views/totals/v2.sql', view],
  ['sql/grants.sql', '-- Roles\n  grant select on t to app;'],
  ['db/countries.sql', "INSERT INTO countries VALUES ('fr');"],
])('%s is recorded', (path, text) => {
  expect(pathsIn({ ...own, [path]: text })).toEqual([path]);
});

test('queries, dumps, seeds, tests and other packages are not', () => {
  const others = {
    'queries/orders.sql': 'CREATE TABLE orders ();\n-- name: All :many\nSELECT 1;',
    'queries/add.sql': 'INSERT INTO orders (a) VALUES ($1);',
    'queries/report.sql': 'CREATE TEMP TABLE t AS SELECT 1;\nSELECT * FROM t;',
    'pages/404.js': 'export default Page',
    'db/structure.sql': view,
    'db/seed.sql': view,
    'db/data/2_b.down.sql': view,
    'test/setup.sql': view,
    'docs/example.sql': view,
    'billing/package.json': '{}',
    'billing/views.sql': view,
    'audit/migrations/1_a.sql': view,
  };
  expect(pathsIn({ ...own, ...others })).toEqual([]);
});

test('only the line’s own folder counts, whatever its name', () => {
  const files = { 'demo/db/migrate/1_a.rb': rails, 'demo/views.sql': view, 'shop/views.sql': view };
  expect(pathsIn(files, 'demo')).toEqual(['demo/views.sql']);
});

test.each<[string, Files, Files, string[], boolean[]]>([
  ['a new migration', {}, { 'db/data/2_b.rb': rails }, ['added'], [false, false]],
  ['an edited one', { 'db/data/2_b.rb': rails }, { 'db/data/2_b.rb': `${rails}\n1` }, ['edited'], [true, true]],
  ['a removed one', { 'db/data/2_b.rb': rails }, {}, ['removed'], [true, true]],
  ['a moved one', { 'db/data/2_b.rb': rails }, { 'db/later/2_b.rb': rails }, ['added'], [false, false]],
  ['edited SQL', { 'db/v.sql': view }, { 'db/v.sql': `${view} --` }, ['edited'], [true, false]],
  ['other line endings', { 'db/v.sql': `${view}\n--` }, { 'db/v.sql': `${view}\r\n--` }, [], [false, false]],
  ['removed SQL', { 'db/v.sql': view }, {}, [], [false, false]],
])('%s, without and with a new migration of the line', (_, before, after, expected, warns) => {
  const record = packMigrations(listOutside(treeOf({ ...own, ...before }), lineIn('.')));
  const tree = treeOf({ ...own, ...after });
  const now = listOutside(tree, lineIn('.'));
  const changes = findOutsideChanges(tree, { now, own: [] }, record ? unpackMigrations(record) : []);
  expect(changes.map(({ is }) => is)).toEqual(expected);
  expect([false, true].map((adds) => warnOfOutside('migrate', changes, adds) !== undefined)).toEqual(warns);
});
