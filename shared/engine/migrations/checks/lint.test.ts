import { expect, test } from 'vitest';
import { sourceTree } from '../../../iac/checkout/tree.ts';
import { filesReadBy } from '../guesses/read-files.ts';
import { describeConflicts, findConflicts, findPossibleConflicts } from '../history/conflicts.ts';
import { listMigrations } from '../listing/list.ts';
import { recordsOnly, resetWarning } from './command.ts';
import { lineWith, warningOf } from './line.fixture.ts';
import { lintLine } from './lint.ts';
import { misnamedFile, nestedFile, undeclaredSibling, unnumberedFile } from './misplaced.ts';
import { emptyUpSection } from './skipped.ts';

const treeOf = (paths: string[]) =>
  sourceTree({ files: paths.map((path) => ({ path, body: Buffer.from('') })), gaps: [] });

test('a pattern that leaves out a migration of its folder gets a warning', () => {
  const warning = (other: string) =>
    warningOf(undeclaredSibling, { tree: treeOf(['m/1_a.js', other]), declared: ['m/1_a.js'] })?.message;
  expect(warning('m/2_b.cjs')).toContain('m/2_b.cjs, which `migrations` leaves out');
  expect(['m/helper.cjs', 'm/1_a.down.sql', 'other/2_b.js'].filter(warning)).toEqual([]);
});

test('a file in a subfolder gets a warning only if it continues the numbering', () => {
  const warning = (other: string, migrations = ['m']) => {
    const paths = ['m/010_a.sql', 'm/030_c.sql', other];
    return warningOf(nestedFile, { current: listMigrations(treeOf(paths), paths, { path: '.', migrations }) })?.message;
  };
  expect(warning('m/billing/020_b.sql')).toContain('may skip m/billing/020_b.sql');
  expect(warning('m/billing/020_b.sql', ['m', 'm/billing'])).toBeUndefined();
  const others = ['m/v1/001_b.sql', 'm/copy/030_c.sql', 'm/seeds/040_d.sql', 'm/lib/2fa.sql', 'm/data/040_d.csv'];
  expect(others.filter((path) => warning(path))).toEqual([]);
});

test('a command that only records migrations gets a warning', () => {
  expect(warningOf(recordsOnly, { commands: 'alembic stamp head && alembic upgrade head' })?.message).toContain(
    '`stamp head`',
  );
  expect(warningOf(recordsOnly, { commands: './manage.py migrate --fake' })?.message).toContain('`--fake`');
  expect(warningOf(recordsOnly, { commands: './manage.py migrate --fake-initial' })).toBeUndefined();
});

test('one warning does not hide another', () => {
  const declared = ['m/1_a.js', 'd/a.sql', 'd/meta/_journal.json'];
  const files = [...declared, 'm/2_b.cjs'].map((path) => ({ path, body: Buffer.from('{"entries":[]}') }));
  expect(lintLine(lineWith({ tree: sourceTree({ files, gaps: [] }), declared }))).toHaveLength(2);
});

test('a Django migration reads the fixtures that it names without an extension', () => {
  const fixtures = ['shop/fixtures/plans.json', 'blog/fixtures/plans.yaml', 'shop/fixtures/shop.json'];
  const read = (call: string) => filesReadBy('m/2_a.py', `dependencies = [("shop", "1")]\n${call}`, fixtures);
  expect(read('call_command("loaddata", "plans")')).toEqual(fixtures.slice(0, 2));
  expect(read('CreateModel("plans")')).toEqual([]);
});

test.each([
  ['2_b', 'SELECT 1;', 'extension'],
  ['2_b.slq', '-- +goose Up\nSELECT 1;', 'extension'],
  ['2_b.sql.bak', '-- +goose Up\nSELECT 1;', undefined],
  ['2_b.csv', 'a,b', undefined],
  ['2_b.sql', '-- migrate:up\n-- migrate:down\nSELECT 1;', 'down section'],
  ['2_b.sql', '-- migrate:up\n-- migrate:down transaction:false', undefined],
  ['2_b.sql', '-- migrate:up\nSELECT 1;\n-- migrate:down\nSELECT 2;', undefined],
])('the warning for %s with %j is about: %s', (name, text, subject) => {
  const files = Object.entries({ 'm/1_a.sql': '', [`m/${name}`]: text });
  const tree = sourceTree({ files: files.map(([path, body]) => ({ path, body: Buffer.from(body) })), gaps: [] });
  const all = listMigrations(tree, tree.files.keys());
  const warning = warningOf(misnamedFile, { tree, current: all }) ?? warningOf(emptyUpSection, { tree, current: all });
  expect(warning?.message).toEqual(subject && expect.stringContaining(subject));
});

test.each<[Record<string, string>, string, string | undefined]>([
  [{ 'm/1_a.sql': '', 'm/add_rls.sql': 'SELECT 1;' }, 'up', 'm/add_rls.sql'],
  [{ 'm/1_a/migration.sql': '', 'm/fix.sql': 'SELECT 1;' }, 'up', 'm/fix.sql'],
  [{ 'm/1_a/migration.sql': '', 'm/1_a/backfill.sql': 'SELECT 1;' }, 'up', 'm/1_a/backfill.sql'],
  [{ 'm/1_a/migration.sql': '', 'm/1_a/down.sql': 'SELECT 1;' }, 'up', undefined],
  [{ 'm/1_a.js': 'exports.up = run', 'm/2_b.sql': 'SELECT 1;' }, 'up', 'm/2_b.sql'],
  [{ 'm/1_a.rb': '', 'm/add_b.rb': 'class AddB < ActiveRecord::Migration[7.1]' }, 'up', 'm/add_b.rb'],
  [{ 'm/1_a.js': 'exports.up = read("./b.sql")', 'm/b.sql': 'SELECT 1;' }, 'up', undefined],
  [{ 'm/1_a.sql': '', 'm/views.sql': 'SELECT 1;' }, 'up && psql -f m/views.sql', undefined],
  [{ 'm/1_a.sql': '', 'm/notes.sql': '-- later', 'm/2_b.draft.sql': 'SELECT 1;', 'm/h.rb': 'x' }, 'up', undefined],
])('among %j, `%s` is warned that it may skip %s', (texts, run, path) => {
  const files = Object.entries(texts).map(([path, text]) => ({ path, body: Buffer.from(text) }));
  const tree = sourceTree({ files, gaps: [] });
  const current = listMigrations(tree, tree.files.keys());
  const command = { path: '.', run, migrations: ['m'], repeatable: false };
  const warning = warningOf(unnumberedFile, { tree, command, current });
  expect(warning?.message).toEqual(path && expect.stringContaining(`may skip ${path},`));
});

test('a command that empties the database gets a warning', () => {
  const resets = ['knex migrate:rollback --all && knex migrate:latest', 'prisma migrate reset', 'goose -dir m reset'];
  const others = ['goose up && git reset', '# rails db:reset', 'npm run db:reset-cache'];
  expect([...resets, ...others].filter((run) => resetWarning('migrate', run))).toEqual(resets);
});

test('an edited Django router warns, and is no reason to rebuild', () => {
  const list = (answer: string) => {
    const texts = { 'm/0001_a.py': 'from django.db import migrations', 'router.py': `def allow_migrate(): ${answer}` };
    const files = Object.entries(texts).map(([path, text]) => ({ path, body: Buffer.from(text) }));
    return listMigrations(sourceTree({ files, gaps: [] }), ['m/0001_a.py'], { path: '.', migrations: ['m'] });
  };
  expect(describeConflicts(findPossibleConflicts(list('True'), list('False')))).toBe('router.py was edited');
  expect(findConflicts(list('True'), list('False'))).toEqual([]);
});

test.each([
  ['SET a = 1;\n-- Up Migration\na;', true],
  ['-- Up Migration\na;\n-- Down migration is not possible\nb;', true],
  ['-- Up Migration\na;\n-- Down migration is not possible', false],
  ['/* note */\n-- Up Migration\na;\n-- Down Migration (reverts a)\nb;', false],
])('node-pg-migrate leaves out SQL of %j by mistake: %s', (text, warns) => {
  const tree = sourceTree({ files: [{ path: '1700000000000_a.sql', body: Buffer.from(text) }], gaps: [] });
  expect(lintLine(lineWith({ tree, current: listMigrations(tree, tree.files.keys()) }))).toEqual(
    warns ? [expect.objectContaining({ message: expect.stringContaining('may skip SQL in') })] : [],
  );
});

test.each([
  ['a1 b2', undefined],
  ['b2 a1', 'a.sql after an entry'],
  ['a1 b2 a3', 'a.sql twice'],
])('the journal %s is no edit, and its warning is about: %s', (order, subject) => {
  const commit = (text: string) => {
    const entries = text.split(' ').map(([tag, when]) => ({ tag, when }));
    const files = Object.entries({ 'a.sql': 'a', 'b.sql': 'b', 'meta/_journal.json': JSON.stringify({ entries }) });
    const tree = sourceTree({ files: files.map(([path, body]) => ({ path, body: Buffer.from(body) })), gaps: [] });
    return { tree, all: listMigrations(tree, tree.files.keys()) };
  };
  const { tree, all } = commit(order);
  expect(findConflicts(all, commit('a1 b2').all)).toEqual([]);
  expect(lintLine(lineWith({ tree, current: all }))[0]?.message).toEqual(subject && expect.stringContaining(subject));
});

test.each(['up', 'wipe', '$ACTION'])(
  'a script that resets in one branch warns, whatever its argument: %s',
  (argument) => {
    const script = 'case "$1" in\n up) goose up ;;\n wipe|clear) goose reset ;;\nesac';
    expect(resetWarning('migrate', `sh db.sh ${argument}\n${script}`)?.message).toContain(
      'may delete the database’s data',
    );
  },
);
