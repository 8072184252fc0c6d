import { expect, test } from 'vitest';
import { sourceTree } from '../../iac/checkout/tree.ts';
import { skippedRevisions } from './alembic.ts';
import { listMigrations } from './list.ts';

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
