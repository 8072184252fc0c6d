import { expect, test } from 'vitest';
import { sourceTree } from '../../../iac/checkout/tree.ts';
import { historyKey } from '../../../model/ledger/migration-record.ts';
import { findConflicts } from '../history/conflicts.ts';
import { listMigrations } from '../listing/list.ts';
import { packTableKeys } from '../tables/keys.ts';
import { parentQuery } from '../tables/queries.ts';
import { repeatedRevisions, skippedRevisions } from './alembic.ts';

const revision = (id: string, down: string): string => `revision: str = '${id}'\r\ndown_revision: str | None = ${down}`;

test.each<[string, Record<string, string>, string[], string[] | undefined]>([
  ['nothing was committed', {}, [], ['a.py', 'b.py']],
  ['the target is an earlier revision', {}, ['a'], ['b.py']],
  ['a branch is left out', { c: revision('c', '"a" # was "b"') }, ['c'], ['b.py']],
  ['branches are merged', { c: revision('c', '"a"'), d: revision('d', '(\n "b",\n "c",\n)') }, ['d'], []],
  ['a branch depends on another', { c: revision('c', 'None\ndepends_on = ["b"]') }, ['c'], []],
  ['a predecessor is computed', { c: revision('c', 'PREVIOUS') }, ['c'], undefined],
  ['the commit lacks the recorded revision', {}, ['z'], undefined],
  ['subfolders are ignored', { 'new/c': revision('c', '"b"'), 'old/z': revision('z', 'None') }, ['b'], ['c.py']],
])('the revisions that Alembic skipped when %s', (_, more, heads, skipped) => {
  const texts = Object.entries({ a: revision('a', 'None'), b: revision('b', '"a"'), ...more });
  const files = texts.map(([name, text]) => ({ path: `versions/${name}.py`, body: Buffer.from(text) }));
  const tree = sourceTree({ files, gaps: [] });
  const found = skippedRevisions(tree, listMigrations(tree, tree.files.keys()), heads);
  expect(found?.map(({ name }) => name)).toEqual(skipped);
});

function commit(texts: Record<string, string>) {
  const files = Object.entries(texts).map(([name, text]) => ({ path: `${name}.py`, body: Buffer.from(text) }));
  const tree = sourceTree({ files, gaps: [] });
  return { tree, current: listMigrations(tree, tree.files.keys()) };
}

test('a revision repeats an id only within its folder', () => {
  const first = revision('1', 'None');
  const { tree, current } = commit({ 'm/a': first, 'm/b': first, 'm/c': revision('2', '"1"'), 'other/d': first });
  expect(repeatedRevisions(tree, current, new Set(current.slice(0, 1)))).toMatchObject([{ name: 'b.py' }]);
});

test.each([
  ['2', false],
  ['1', true],
])('after a merged revision took the id 1, an own one with id %s counts as run by the parent: %s', (id, counts) => {
  const [ran, merged] = [commit({ 'm/own': revision('1', 'None') }), { 'm/merged': revision('1', 'None # theirs') }];
  const now = commit({ ...merged, 'm/own': revision(id, '"1"') });
  const sources = {
    ...now,
    ofParent: commit(merged).current,
    commands: '',
    recorded: packTableKeys(ran.tree, ran.current),
  };
  const { files } = parentQuery(sources, findConflicts(now.current, ran.current));
  expect(files.map(({ keys }) => keys.includes(historyKey('alembic', '1')))).toEqual([counts]);
});
