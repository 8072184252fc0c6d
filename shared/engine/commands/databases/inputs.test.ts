import { expect, test } from 'vitest';
import { packMigrations, shortDigest } from '../../migrations/model/record.ts';
import { changedInputs } from './inputs.ts';

test.each([
  ['#', 'new', ['its last run left out a migration']],
  ['#', 'old', []],
  ['=', 'new', []],
])('a line whose migration is marked %s, with the %s unwatched files', (mark, tree, reasons) => {
  const migrations = { folders: { db: `aaaaaa${mark}bbbbbb` }, names: [] };
  const last = { commit: 'a', definition: 'a', env: {}, resources: {}, watched: 'a', tree: 'old', migrations };
  expect(changedInputs({ inputs: { ...last, tree }, marks: [], unknown: [] }, last)).toEqual(reasons);
});

test.each([
  ['old', 'env.URL changed'],
  ['new', 'env.URL was recorded with a lost or retired key'],
])('another fingerprint under the %s key says: %s', (key, reason) => {
  const last = { commit: 'a', definition: 'a', env: { 'env.URL': { key: 'old', mac: 'a' } }, resources: {} };
  const inputs = { ...last, env: { 'env.URL': { key, mac: 'b' } } };
  expect(changedInputs({ inputs, marks: [], unknown: [] }, last)).toEqual([reason]);
});

test('a line runs again when files that it already watched become its migrations', () => {
  const recordOf = (...names: string[]) =>
    packMigrations(names.map((name) => ({ folder: 'db', id: shortDigest(name), digest: shortDigest(name) })));
  const inputs = (tree: string, ...names: string[]) => {
    const migrations = recordOf(...names);
    return {
      commit: 'a',
      definition: 'a',
      env: {},
      resources: {},
      watched: 'a',
      tree,
      ...(migrations && { migrations }),
    };
  };
  expect(changedInputs({ inputs: inputs('new', 'a', 'b'), marks: [], unknown: [] }, inputs('old', 'a'))).toEqual([
    '`migrations` has gained files',
  ]);
});
