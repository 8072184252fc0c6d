import { expect, test } from 'vitest';
import type { Migration } from '../../../../shared/engine/migrations/model/migration.ts';
import { findLagging } from './lagging-schemas.ts';

test.each<[string, string, string, Record<string, string>, string]>([
  ['one tenant is behind', 'knex', 'x/a x/b', { 'one.t': 'a b', 'two.t': 'a', t: 'a b' }, 'x/b'],
  ['one has skipped an older file', 'knex', 'x/a x/b', { 'one.t': 'a b', '"Two ""2"".".t': 'b' }, 'x/a'],
  ['no tenant has the file', 'knex', 'x/a x/b x/c', { 'one.t': 'a b', 'two.t': 'a' }, 'x/b'],
  ['a new tenant failed at once', 'goose', 'x/1', { 'one.t': '0 1', 'two.t': '0' }, 'x/1'],
  ['the table has moved to another name', 'knex', 'x/a x/b', { t: 'a b', earlier: 'a' }, ''],
  ['another app has such a table', 'knex', 'x/a x/b', { 'one.t': 'a b', 'two.t': 'c' }, ''],
  ['another app starts with the same name', 'knex', 'x/a x/b', { 'one.t': 'a b', 'two.t': 'a c' }, ''],
  ['the shared schema has its own folder', 'knex', 'x/a y/b y/c', { t: 'a', 'one.t': 'b c' }, ''],
  ['both folders start at 1', 'goose', 'x/1 y/1 y/2', { t: '1', 'one.t': '1 2' }, ''],
  ['a tenant is behind there', 'goose', 'x/1 y/1 y/2 y/3', { t: '1', 'one.t': '1 2 3', 'two.t': '1 2' }, 'y/3'],
  ['a tenant lacks a new Django app', 'django', 'x/a y/b', { t: 'a b', 'one.t': 'a' }, 'y/b'],
])('%s', (_, tool, paths, rows, expected) => {
  const all = paths.split(' ').map((path) => ({ folder: path[0], name: path.slice(2) }) as Migration);
  const tables = Object.entries(rows).map(([name, keys]) => ({
    tool,
    name,
    keys: new Map(keys.split(' ').map((key) => [key, false])),
  }));
  const found = findLagging(tables, all, ({ keys }) => all.filter(({ name }) => keys.has(name)));
  expect(found.map(({ folder, name }) => `${folder}/${name}`).join(' ')).toBe(expected);
});
