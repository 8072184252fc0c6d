import { expect, test } from 'vitest';
import { sourceTree } from '../../../../shared/iac/checkout/tree.ts';
import type { CommandWork } from '../../../../shared/model/iac/command-work.ts';
import { ownTables } from './own-tables.ts';

const tree = sourceTree({ files: [{ path: '.env', body: Buffer.from('DBMATE_MIGRATIONS_TABLE="seeds"') }], gaps: [] });
const all = ['goose_db_version', 'seeds', 'auth.versions', 'auth.seeds'];

test.each([
  ['goose up', 'goose', {}, ['goose_db_version']],
  ['goose -table public.seeds up', 'goose', {}, ['seeds']],
  ['goose up', 'goose', { GOOSE_TABLE: 'versions' }, ['auth.versions']],
  ['goose up && goose -table=seeds up', 'goose', {}, ['goose_db_version', 'seeds']],
  ['goose -table "$TABLE" up', 'goose', {}, all],
  ['export GOOSE_TABLE=seeds; goose up', 'goose', {}, all],
  ['goose -table auth.seeds up', 'goose', {}, ['auth.seeds']],
  ['dbmate up', 'rails', { URL: '?search_path=auth' }, ['auth.seeds']],
  ['dbmate up', 'rails', { URL: '?options=-c%20search_path%3Dauth,public' }, ['auth.seeds']],
  ['dbmate up', 'rails', { URL: '?search_path=other' }, ['seeds', 'auth.seeds']],
  ['dbmate -u "$URL?search_path=$TENANT" up', 'rails', { URL: '?search_path=auth' }, ['seeds', 'auth.seeds']],
  ['dbmate up && dbmate -u "$URL?search_path=auth" up', 'rails', {}, ['seeds', 'auth.seeds']],
  ['dbmate up', 'rails', {}, ['seeds']],
  ['dbmate --migrations-table new up', 'rails', {}, []],
  ['bin/rails db:migrate', 'rails', {}, all],
] as const)('the tables of `%s` (%s, %j)', (text, tool, environment, expected) => {
  const work = { root: { path: '.' }, command: { text, environment } } as unknown as CommandWork;
  expect(ownTables(work, tree, tool, all)).toEqual(expected);
});
