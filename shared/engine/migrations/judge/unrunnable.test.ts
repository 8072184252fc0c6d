import { posix } from 'node:path';
import { expect, test } from 'vitest';
import { sourceTree } from '../../../iac/checkout/tree.ts';
import { findConflicts } from '../history/conflicts.ts';
import { listMigrations } from '../listing/list.ts';
import { identifyTools } from '../tools/registry.ts';
import { markSuperseded, whyUnrunnable } from './judge.ts';

type Files = Record<string, string | null>;

function commit(texts: Files) {
  const files = Object.entries(texts).flatMap(([name, text]) =>
    text === null ? [] : { path: posix.join('shop/migrations', name), body: Buffer.from(text) },
  );
  const tree = sourceTree({ files, gaps: [] });
  return { tree, all: listMigrations(tree, tree.files.keys()) };
}

const revision = (id: string, parent: string) => `revision = '${id}'\ndown_revision = ${parent}`;
const alembic = { 'a.py': revision('a', 'None'), 'b.py': revision('b', "'a'") };
const django = { '1_a.py': '', '2_b.py': "  dependencies = [('shop', '1_a')]" };
const twoHeads = { 'b.py': `${alembic['b.py']}\nedited`, 'c.py': revision('c', "'a'") };
const twoLeaves = { '2_b.py': `${django['2_b.py']}\nedited`, '2_c.py': django['2_b.py'] };
const journal = (...tags: string[]) => JSON.stringify({ entries: tags.map((tag) => ({ tag })) });
const drizzle = { 'meta/_journal.json': journal('0_a', '1_b'), '0_a.sql': 'a', '1_b.sql': 'b' };
const up = '-- +goose Up\nb';
const goose = { '2_b.sql': up };
const squash = "  replaces = [('shop', '1_a'), ('shop', '2_b')]";
const squashed = { ...django, '1_squashed_2.py': squash };

test.each<[string, Files, Files, (string | undefined)?, string?]>([
  ['repeats goose’s number', { '2_b.sql': '-- +goose Up\nb' }, { '02_a.sql': '-- +goose Up\na' }, 'one version'],
  ['repeats it in Go', { '2_b.sql': '-- +goose Up\nb' }, { '02_a.go': 'a' }, 'one version'],
  ['repeats Supabase’s', { 'supabase/migrations/2_b.sql': 'b' }, { 'supabase/migrations/2_a.sql': 'a' }, 'one version'],
  ['has a dash for goose', goose, { '2_b.sql': null, '2-b.sql': up }, 'positive number', 'goose up'],
  ['hides a file from goose', goose, { '2_b.sql': null, '_2_b.sql': up }, 'positive number', 'goose up'],
  ['hides it from a library', goose, { '2_b.sql': null, '_2_b.sql': up }, undefined, 'go run .'],
  ['loses goose’s marker', goose, { '2_b.sql': 'b' }, 'goose Up', 'goose up'],
  ['leaves a statement open', goose, { '2_b.sql': `${up}\n-- +goose StatementBegin` }, 'StatementEnd', 'goose up'],
  ['keeps goose’s form', goose, { '2_b.sql': `${up};` }, undefined, 'goose up'],
  [
    'loses dbmate’s marker',
    { '2.sql': '-- migrate:up\n-- migrate:down' },
    { '2.sql': '-- migrate:up\nb' },
    'migrate:down',
    'dbmate up',
  ],
  ['edits a squashed file', squashed, { '1_a.py': 'edited' }, 'may lack the edit'],
  ['adds the squash with the edit', django, { ...squashed, '1_a.py': 'edited' }, 'may lack the edit'],
  ['has no package', django, { '1_a.py': 'from django.db import migrations' }, '__init__.py'],
  ['computes a revision', alembic, { 'a.py': 'revision = ID\ndown_revision = None' }],
  ['has a byte order mark', goose, { '2_b.sql': `\uFEFF${up};` }, 'byte order mark', 'goose up'],
  ['has SQL above the marker', goose, { '2_b.sql': `SET a = 1;\n${up}` }, 'before any SQL', 'goose up'],
  ['starts with the way down', goose, { '2_b.sql': `-- +goose Down\n${up}` }, 'Down', 'goose up'],
  ['misspells an annotation', goose, { '2_b.sql': `-- +goose NO_TRANSACTION\n${up}` }, 'annotation', 'goose up'],
  ['spells it right', goose, { '2_b.sql': `-- +goose NO TRANSACTION\r\n${up}` }, undefined, 'goose up'],
  ['edits its squash too', squashed, { '1_a.py': 'edited', '1_squashed_2.py': `${squash}\nedited` }],
  ['repeats Knex’s', { '2_b.js': 'b' }, { '2_a.js': 'a' }],
  ['has a stray copy', { '2_b.js': 'b' }, { '2_b copy.js': 'b' }, 'one version'],
  ['is half merged', { '1_a.sql': 'a' }, { '1_a.sql': '<<<<<<< HEAD\na' }, 'merge conflict'],
  ['removes a listed file', drizzle, { '1_b.sql': null }, 'commit lacks'],
  [
    'forgets a listed file',
    drizzle,
    { '1_b.sql': 'c', 'meta/_journal.json': journal('0_a', '1_b', '2_c') },
    'commit lacks',
  ],
  ['lists a file twice', drizzle, { '1_b.sql': 'c', 'meta/_journal.json': journal('0_a', '1_b', '0_a') }, 'twice'],
  ['loses the journal', drizzle, { 'meta/_journal.json': null }, 'journal is missing'],
  ['removes its entry too', drizzle, { '1_b.sql': null, 'meta/_journal.json': journal('0_a') }],
  ['removes a needed revision', alembic, { 'a.py': null }, 'b.py depends'],
  ['needs a missing revision', alembic, { 'b.py': `${alembic['b.py']}\ndepends_on = 'z'` }, 'b.py depends'],
  [
    'needs a labelled branch',
    alembic,
    { 'a.py': `${alembic['a.py']}\nbranch_labels = ('z',)`, 'b.py': `${alembic['b.py']}\ndepends_on = 'z'` },
  ],
  ['removes the last revision', alembic, { 'b.py': null }],
  ['has a cycle', alembic, { 'a.py': revision('a', "'b'") }, 'cycle'],
  ['has two heads', alembic, twoHeads, 'follows the other'],
  ['upgrades both', alembic, twoHeads, undefined, 'alembic upgrade heads'],
  ['merges them', alembic, { ...twoHeads, 'd.py': revision('d', "('b', 'c')") }],
  ['has two leaves', django, twoLeaves, 'follows the other'],
  [
    'has a leaf and its squash',
    django,
    { '1_a.py': 'edited', '2_c.py': `${django['2_b.py']}\n  replaces = [('shop', '2_b')]` },
  ],
  ['removes a dependency', django, { '1_a.py': null }, '2_b.py depends'],
  ['squashes it', django, { '1_a.py': null, '1_all.py': "  replaces = [('shop', '1_a')]" }],
])(
  'whether a commit can run on a new database if it %s',
  (_, before, change, why, commands = 'alembic upgrade head') => {
    const { tree, all } = commit({ ...before, ...change });
    const ran = commit(before).all;
    const causes = findConflicts(all, ran);
    expect(causes).not.toEqual([]);
    expect(
      whyUnrunnable(
        { tree, tools: identifyTools(tree, [], [...all, ...ran]), current: all, ran, ofParent: [], commands },
        causes,
      ),
    ).toEqual(why && expect.stringContaining(why));
  },
);

test.each<[string, string | undefined, Files?]>([
  ["dependencies = [('shop', '2_b')]", undefined],
  ["dependencies = [('shop', '3_c')]", 'commit lacks'],
  ["dependencies = [('blog', '0_z')]", 'commit lacks'],
  ["run_before = [('shop', '3_c')]", 'commit lacks'],
  ["dependencies = [('store', '3_c')]", 'commit lacks', { '../apps.py': "  label = 'store'" }],
  ["dependencies = [('shop', '3_c')]", undefined, { '../apps.py': "  label = 'store'" }],
  ["dependencies = [('shop', '3_c')]", undefined, { '3_all.py': "  replaces = [('shop', '3_c')]" }],
  ["dependencies = [('shop', '__first__'), ('auth', '0012_a')]", undefined],
  ["dependencies = [('shop', '2_b')]", 'cycle', { '1_a.py': "  dependencies = [('blog', '1_a')]" }],
  ["dependencies = [('shop', '2_b')]\n  run_before = [('shop', '1_a')]", 'cycle'],
])('whether another Django app can run with `%s` (%s, %j)', (text, why, more = {}) => {
  const { tree, all } = commit({ ...django, ...more, '../../blog/migrations/1_a.py': `  ${text}` });
  expect(
    whyUnrunnable({ tree, tools: identifyTools(tree, [], all), current: all, ran: [], ofParent: [], commands: '' }, []),
  ).toEqual(why && expect.stringContaining(why));
});

test('the parent’s revision may follow one of an installed package', () => {
  const { tree, all } = commit({ 'a.py': revision('a', "'packaged'") });
  expect(
    whyUnrunnable(
      { tree, tools: identifyTools(tree, [], all), current: all, ran: [], ofParent: all, commands: '' },
      [],
    ),
  ).toBeUndefined();
});

test.each([
  ['stays', squash, 0],
  ['drops `replaces`', '', 0],
  ['goes too', null, 2],
])('removing the files of a recorded squash that %s', (_, text, conflicts) => {
  const { tree, all } = commit({ '1_squashed_2.py': text });
  const ran = commit(squashed).all.map((file) =>
    file.name in django ? file : { ...file, caveat: 'unclear' as const },
  );
  expect(
    findConflicts(all, markSuperseded({ tree, tools: identifyTools(tree, [], all), current: all, ran })),
  ).toHaveLength(conflicts);
});

test.each([
  ['all', django, 0],
  ['a part', { '1_a.py': '' }, 1],
])('a new squash that takes the place of its files, when %s of them ran', (_, files, conflicts) => {
  const { tree, all } = commit({ '1_squashed_2.py': squash });
  expect(
    findConflicts(
      all,
      markSuperseded({ tree, tools: identifyTools(tree, [], all), current: all, ran: commit(files).all }),
    ),
  ).toHaveLength(conflicts);
});

test('a squash cannot stand in for a removed file if the parent has a part of it', () => {
  const [{ tree, all }, ran] = [commit({ ...squashed, '2_b.py': null }), commit(django).all];
  const why = (files: Files) =>
    whyUnrunnable(
      { tree, tools: identifyTools(tree, [], all), current: all, ran, ofParent: commit(files).all, commands: '' },
      findConflicts(all, ran),
    );
  expect([why({}), why({ '1_a.py': '' })]).toEqual([undefined, expect.stringContaining('has a part of')]);
});
