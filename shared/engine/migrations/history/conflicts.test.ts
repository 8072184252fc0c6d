import { expect, test } from 'vitest';
import { hintOf } from '../../../advice/sentences.ts';
import type { Problem } from '../../../errors/error.ts';
import { sourceTree } from '../../../iac/checkout/tree.ts';
import type { CommandRecord } from '../../../model/ledger/command-entry.ts';
import type { CommandLine } from '../../../model/op/kinds.ts';
import { stepScope } from '../../../model/run/advice/run-steps.ts';
import type { Run } from '../../../model/run/run.ts';
import { standingWarning } from '../../commands/databases/table-warnings.ts';
import { rebuildStep, recreateStep } from '../../inspect/values/recreate-advice.ts';
import { withUnrecorded } from '../attempts/marks.ts';
import { lineWith, warningOf } from '../checks/line.fixture.ts';
import { lintLine } from '../checks/lint.ts';
import { unclearOrder } from '../checks/order.ts';
import { reusedVersion, staleReader } from '../checks/skipped.ts';
import { judgeHistory, type Situation } from '../judge/judge.ts';
import { wordJudgement } from '../judge/wording.ts';
import { declaredFiles, findUnreadable, listMigrations } from '../listing/list.ts';
import { fileOf } from '../model/migration.ts';
import { isDefinite, isImported, packMigrations, shortDigest, unpackMigrations } from '../model/record.ts';
import { describeConflicts, findConflicts, findPossibleConflicts, findRenumbered } from './conflicts.ts';
import { markAlternatives } from './pairs.ts';
import { markParentChanges, type ParentHistory } from './parent-changes.ts';

type Files = Record<string, string | null>;

const treeOf = (files: Files) =>
  sourceTree({
    files: Object.entries(files).flatMap(([path, text]) => (text === null ? [] : { path, body: Buffer.from(text) })),
    gaps: [],
  });

const list = (files: Files) => listAll(files).filter(isDefinite);

function listAll(files: Files) {
  const tree = treeOf(files);
  return listMigrations(tree, tree.files.keys());
}

function conflictsAfter(before: Files, edits: Files, find: typeof findPossibleConflicts = findConflicts): string {
  const record = packMigrations(listAll(before));
  if (!record) throw new Error('too many migrations');
  return describeConflicts(find(listAll({ ...before, ...edits }), unpackMigrations(record)));
}

const journal = (times: Record<string, number>): Files => ({
  'meta/_journal.json': JSON.stringify({ entries: Object.entries(times).map(([tag, when]) => ({ tag, when })) }),
});
const filled = (paths: string[], text: string): Files => Object.fromEntries(paths.map((path) => [path, text]));

type Given = Partial<Omit<Situation, 'parent'>> & {
  readonly parent?: Omit<ParentHistory, 'branch'> | undefined;
  readonly run?: unknown;
  readonly line?: string;
  readonly ownDatabase?: string;
};

/** Judges a line, and words the verdicts. */
function judgeWith({ line = 'migrate', ownDatabase, parent, ...given }: Given) {
  const run = {
    environment: 'preview',
    scope: 'pr-1',
    plan: 'main',
    settings: {},
    request: { options: {} },
    ...(given.run as object),
  } as unknown as Run;
  const { tree, tools, current, ran, commands } = lineWith(given);
  const situation = {
    ...{ tree, tools, current, ran, commands, isProtected: false, obstacle: undefined, stranded: [], accepted: [] },
    ...given,
    parent: parent && { branch: 'main', ...parent },
    isAccepted: run.request.options.recreate?.includes(line) === true,
  };
  const judgement = judgeHistory(situation);
  const findings = wordJudgement(judgement, {
    ...situation,
    line,
    ownDatabase,
    recreatable: undefined,
    scope: stepScope(run),
    hasHistory: ran.length > 0,
    recreate: (lines) => recreateStep(lines, run),
    rebuild: (lines) => rebuildStep(lines, run),
  });
  return { ...findings, ...(judgement.rebuild && { rebuild: judgement.rebuild }) };
}

test.each<[string, string, string[], string[]]>([
  ['Prisma', '0_init/migration.sql', ['20260101_b/migration.sql'], ['migration_lock.toml']],
  ['Supabase', '20260101000000_b.sql', ['20260102000000_a.sql'], ['README.md', '.gitkeep', 'seed.sql']],
  ['Knex', '20260101_b.ts', ['20260102_a.js'], ['helpers.ts', '20260101_b.d.ts']],
  ['node-pg-migrate', '1700000000001_b.cjs', ['20260102000000000_a.sql'], ['package.json']],
  ['Django', 'b/0002_z.py', ['a/0001_initial.py', 'b/0002_a.py', 'b/0003_merge.py'], ['b/__init__.py']],
  ['Alembic', 'f3a91c_b.py', ['07be21_a.py'], ['env.py', '__pycache__/f3a91c_b.cpython-312.pyc']],
  ['Rails', '20260101000000_b.rb', ['20260102000000_a.rb'], ['schema.rb']],
  ['goose', '9_b.sql', ['10_a.go'], ['embed.go', '9_b_test.go']],
  ['Flyway', 'V1_9__b.sql', ['V1_9_1__a.sql', 'V1.10__a.sql'], ['R__views.sql', 'U1_9__b.sql']],
  ['yoyo', '1-b.sql', ['2-scale-down.sql', '3.d.sql'], ['1-b.rollback.sql']],
  ['golang-migrate', '1_b.up.sql', ['2_a.up.sql'], ['1_b.down.sql']],
])('%s: only a change to a migration that has run is a conflict', (_tool, ran, added, others) => {
  const before = filled([ran, ...others], 'one\ntwo\n');
  expect(list(filled([...added, ...others], ''))).toHaveLength(added.length);
  expect(conflictsAfter(before, { ...filled([...added, ...others], 'new'), [ran]: '\uFEFFone\r\ntwo' })).toBe('');
  expect(conflictsAfter(before, { [ran]: 'new' })).toBe(`${ran} was edited`);
  expect(conflictsAfter(before, { [ran]: null })).toBe(`${ran} was removed`);
});

test('the down file of a pair is no migration, and a script that exports `up` is one without a number', () => {
  const scripts = {
    'k/a.js': 'exports.up = run',
    'k/b.ts': 'export async function up() {}',
    'k/c.js': 'exports.upper = 1',
  };
  const names = list({ ...scripts, ...filled(['s/1-a-up.sql', 's/1-a-down.sql'], '') }).map(({ name }) => name);
  expect(names).toEqual(['a.js', 'b.ts', '1-a-up.sql']);
});

test.each([
  'module.exports = { up, down }',
  'export default {\n  down() {},\n  async up(db) {} }',
  'export { down, up }',
])('%j is a migration, and a numbered helper below it is none', (text) => {
  expect(list({ 'k/a.js': text, 'k/lib/2fa.js': 'exports.a = 1' }).map(({ name }) => name)).toEqual(['a.js']);
});

test.each<[Files, string]>([
  [{ 'm/lib.js': 'b' }, 'm/lib.js was edited'],
  [{ 'm/rows.csv': null }, 'm/rows.csv was removed'],
  [{ 'm/manual/3_fix.sql': 'b' }, 'm/manual/3_fix.sql was edited'],
  [{ 'm/v1/view.sql': 'b', 'm/v2/view.sql': 'a' }, 'm/v1/view.sql was edited'],
  [{ 'm/2_b.sql': null, 'm/old/2_b.sql': 'a' }, 'm/old/2_b.sql was moved'],
  [{ 'm/v2/view.sql': 'a', 'm/README.md': 'b' }, ''],
])('%j is no conflict, and has the possible conflict %j', (edits, caveat) => {
  const others = ['m/2_b.sql', 'm/lib.js', 'm/rows.csv', 'm/manual/3_fix.sql', 'm/v1/view.sql', 'm/README.md'];
  const before = { 'm/1_a.js': "read('view.sql')", ...filled(others, 'a') };
  expect(conflictsAfter(before, edits)).toBe('');
  expect(conflictsAfter(before, edits, findPossibleConflicts)).toBe(caveat);
});

test.each([
  [['db'], ['1_a.js']],
  [['db/*'], ['1_a.js']],
  [
    ['db/migrations', './db/migrations/tenant/'],
    ['1_a.js', '2_b.js'],
  ],
  [
    ['db', '*/seeds'],
    ['1_a.js', '3_c.js'],
  ],
])('a folder below or beside the migrations counts only if %j names it', (migrations, names) => {
  const tree = treeOf(filled(['db/migrations/1_a.js', 'db/migrations/tenant/2_b.js', 'db/seeds/3_c.js'], ''));
  const line: Partial<CommandLine> = { path: '.', migrations };
  const found = listMigrations(tree, declaredFiles(tree, line as CommandLine), line as CommandLine);
  expect(found.filter(isDefinite).map(({ name }) => name)).toEqual(names);
});

test.each([
  ['-- migrate:up', '-- migrate:down', '1_a.sql'],
  ['-- +goose Up', '-- +goose Down', '1_a.sql'],
  ['-- +goose Up', '-- +goose Down', '1700000000000_a.sql'],
  ['--- up migration: a', '-- Down Migration (cleans up)', '1700000000000_a.sql'],
  ['-- Up Migration', '-- Down Migration', '1700000000000_a.sql'],
])('an edit counts after %j, but not after %j', (up, down, name) => {
  const file = (...lines: string[]): Files => ({ [name]: lines.join('\n') });
  const before = file(up, 'a', down, 'b');
  expect(conflictsAfter(before, file(up, 'a', down, 'c'))).toBe('');
  expect(conflictsAfter(file(up, 'a'), before)).toBe('');
  expect(conflictsAfter(before, file(up, 'c', down, 'b'))).toBe(`${name} was edited`);
  expect(conflictsAfter(before, file(up, 'a', down, 'b', up, 'c'))).toBe(`${name} was edited`);
  expect(conflictsAfter(file(down, 'b', up, 'a'), file(down, 'b', up, 'c'))).toBe(`${name} was edited`);
  const older = list(before).map((file) => ({ ...file, digest: shortDigest(`\n${before[name]}`) }));
  expect(findConflicts(list(before), older)).toEqual([]);
});

test.each([
  ['committed', 'current'],
  ['up', 'down'],
])('beside the folder %s, the files in %s do not count', (runs, other) => {
  expect(list(filled([`${runs}/1.sql`, `${other}/1.sql`], '')).map(({ folder }) => folder)).toEqual([runs]);
});

test.each([
  ['1_a.js', 'exports.up = (knex) => {}', '1_a_verify.sql', false],
  ['1_a.rb', 'class A < ActiveRecord::Migration[8.0]', '2_b.sql', false],
  ['1_a.sql', '', '2_backfill.ts', false],
  ['1_a.sql', '', '2.test.sql', false],
  ['1_a.sql', '', '2_b.draft.sql', false],
  ['1_a.js', 'exports.up = (pgm) => {}', '2_b.sql', true],
  ['1_a.js', "exports.up = read('1_a.sql')", '1_a.sql', false],
  ['1_a.py', 'from yoyo import step', '2_b.sql', true],
])('beside %s with %j, an edit of %s is a conflict: %s', (name, text, other, counts) => {
  const before = { [name]: text, [other]: 'a' };
  expect(conflictsAfter(before, { [other]: 'b' }, counts ? findConflicts : findPossibleConflicts)).toBe(
    `${other} was edited`,
  );
  expect(conflictsAfter(before, { [name]: `${text} b` })).toBe(`${name} was edited`);
});

test.each([
  ['20261201090000000_a.sql', '1798000000000_b.sql'],
  ['1700000000000_a.sql', '20261201090000000_b.sql'],
  ['20261201090000_a.sql', '20261202090000000_b.sql'],
  ['20261201090000000_a.sql', '20261201990000000_b.sql'],
])('%s comes before %s', (first, second) => {
  expect(conflictsAfter({ [first]: '' }, { [second]: '' })).toBe('');
  expect(conflictsAfter({ [second]: '' }, { [first]: '' })).toBe(`${first} is older than ${second}`);
});

test('a script and its compiled form conflict only if both change', () => {
  const both = filled(['1_a.js', '1_a.ts'], 'a');
  expect(conflictsAfter(both, { '1_a.ts': null })).toBe('');
  expect(conflictsAfter({ '1_a.ts': 'a' }, both)).toBe('');
  expect(conflictsAfter(both, { '1_a.js': 'b' }, findPossibleConflicts)).toBe('1_a.js was edited');
  expect(conflictsAfter(both, filled(Object.keys(both), 'b'))).toBe('1_a.js was edited, 1_a.ts was edited');
});

test('a skipped migration orders no other, and its warning outlasts the run', () => {
  const before = filled(['2_a.sql', '4_b.sql'], '');
  const entry = { begun: { migrations: packMigrations(list(before)) } } as CommandRecord;
  const last = withUnrecorded(entry, ['4_b.sql']).begun as CommandRecord['last'];
  const ran = last?.migrations ? unpackMigrations(last.migrations) : [];
  const adding = (name: string): string => describeConflicts(findConflicts(list({ ...before, [name]: '' }), ran));
  expect([adding('3_c.sql'), adding('1_c.sql')]).toEqual(['', '1_c.sql is older than 2_a.sql']);
  const run = {
    environment: 'preview',
    scope: 'pr-1',
    plan: 'main',
    settings: {},
    request: { options: {} },
  } as unknown as Run;
  expect(standingWarning(run, 'migrate', last)?.message).toContain('did not apply 4_b.sql,');
  expect(standingWarning(run, 'migrate', last)?.hint).toContain('hide a failure');
  const parent = { branch: 'main', atTip: list(before), atFork: list(before) };
  const removal: Given = { run, ran, parent, current: list({ '2_a.sql': '' }) };
  expect(judgeWith(removal).onSameDatabase?.problem.message).toContain('may have skipped');
});

test.each([
  ['goose up', 'refuse'],
  ['# -allow-missing\ngoose up', 'refuse'],
  ['goose -allow-missing up', 'warn'],
])('a file that is older than the parent’s, with %j', (commands, action) => {
  const run = { environment: 'preview', scope: 'pr-1', plan: 'main', settings: {}, request: { options: {} } };
  const [ran, current] = [list({ '2_b.sql': 'b' }), list({ '1_a.sql': 'a', '2_b.sql': 'b' })];
  const situation = { run, line: 'migrate', commands, current, ran: [], parent: { atTip: ran, atFork: ran } };
  expect(judgeWith(situation).onNewDatabase?.do).toBe(action);
});

test.each<[string, Files, string[]]>([
  ['1_a.sql', {}, []],
  ['1_a.sql', journal({ '1_a': 1 }), ['Drizzle']],
  ['shop/migrations/0001_a.py', {}, ['Django']],
  ['versions/a.py', { 'versions/a.py': "revision = 'a'\ndown_revision = None" }, ['Alembic']],
])('the warning about an unapplied %s names only its own tool', (path, files, tools) => {
  const entry = { begun: { migrations: packMigrations(listAll({ [path]: '', ...files })) } } as CommandRecord;
  const last = withUnrecorded(entry, [path]).begun as CommandRecord['last'];
  const run = { environment: 'preview', scope: 'pr-1', plan: 'main', settings: {}, request: { options: {} } };
  const { hint } = standingWarning(run as unknown as Run, 'migrate', last) as Problem;
  expect(hint?.match(/Drizzle|Django|Alembic/g) ?? []).toEqual(tools);
});

test.each([
  ['npx prisma migrate deploy', '/migration.sql', 'runs'],
  ['./migrate', '/migration.sql', 'runs'],
  ['bin/rails db:migrate', '.rb', 'runs'],
  ['knex migrate:latest', '.js', 'runs'],
  ['sequelize db:migrate', '.js', 'runs'],
  ['typeorm migration:run', '.ts', 'runs'],
  ['supabase db push --include-all', '.sql', 'runs'],
  ['supabase db push', '.sql', 'refuses'],
  ['kysely migrate:latest', '.ts', 'refuses'],
  ['./migrate', '.sql', 'may skip'],
  ['./migrate', '.ts', 'may skip'],
])('after a newer migration was merged, `%s` with a file in %s %s the older one', (commands, ending, does) => {
  const [own, newer] = ['20260101000000_a', '20260202000000_b'].map((name) => ({ [name + ending]: name }));
  const [ran, ofMain, current] = [list({ ...own }), list({ ...newer }), list({ ...own, ...newer })];
  const merged = judgeWith({ commands, current, ran, parent: { atTip: ofMain, atFork: ofMain } });
  const released = judgeWith({ commands, current, ran: ofMain, isProtected: true, obstacle: 'it is protected' });

  expect(released.onSameDatabase?.problem.hint).toContain(does);
  expect([merged.onSameDatabase, merged.onNewDatabase].some(Boolean)).toBe(does !== 'runs');
  expect(merged.rebuild).toBeUndefined();
});

test('an edit of a merged migration has a way on if the parent is behind', () => {
  const run = { environment: 'preview', scope: 'pr-1', plan: 'main', settings: {}, request: { options: {} } };
  const [ran, current] = [list({ '1_a.sql': 'a' }), list({ '1_a.sql': 'b' })];
  const parent = { branch: 'main', atTip: ran, atFork: ran };
  const hintFor = (own: Given) =>
    hintOf(judgeWith({ run, line: 'migrate', current, parent, ...own }).onSameDatabase?.problem as Problem);
  expect(hintFor({ ran, ownDatabase: 'db' })).toMatch(/--recreate db --recreate migrate.*deletes/);
  expect(hintFor({ ran: [] })).toContain('a new copy already fits these files');
  expect(hintFor({ ran })).not.toContain('If the parent');
});

test('a renamed Django app is a possible conflict, and a moved one is none', () => {
  const path = (app: string): string => `${app}/migrations/0001_initial.py`;
  const moveTo = (app: string): string =>
    conflictsAfter({ [path('blog')]: '' }, { [path('blog')]: null, [path(app)]: '' }, findPossibleConflicts);
  expect([moveTo('news'), moveTo('apps/blog')]).toEqual([`${path('news')} was moved`, '']);
  expect(conflictsAfter({ [path('blog')]: 'a' }, { [path('blog')]: null, [path('news')]: 'b' })).toBe(
    `${path('blog')} was replaced by ${path('news')}`,
  );
});

test('a link has its own name and its target’s content', () => {
  const link = { path: 'm/1_a.sql', link: '../a.sql', body: Buffer.from('') };
  const tree = sourceTree({ files: [link, { path: 'a.sql', body: Buffer.from('a') }], gaps: [] });
  const line: Partial<CommandLine> = { path: '.', migrations: ['m'] };
  expect(listMigrations(tree, declaredFiles(tree, line as CommandLine))).toEqual(list({ 'm/1_a.sql': 'a' }));
});

test('a new SQL migration with a version that has run is a warning', () => {
  const judge = (name: string) => {
    const situation: Given = {
      ran: list({ '1_a.sql': '' }),
      current: list(filled(['1_a.sql', name], '')),
    };
    return judgeWith(situation);
  };
  expect(judge('1_b.sql').onSameDatabase).toMatchObject({
    do: 'warn',
    problem: { message: expect.stringContaining('1_b.sql and 1_a.sql') },
  });
  expect(judge('2_b.sql')).toEqual({});
});

test('the parent’s older migration conflicts only if it comes before one of the preview’s own', () => {
  const atTip = list(filled(['1_a.sql', '2_b.sql'], ''));
  const conflictsWith = (...own: string[]) => {
    const { current, ran } = markParentChanges({
      ran: list(filled(['2_b.sql', ...own], '')).map((file) => ({ ...file, isInherited: !own.includes(file.name) })),
      current: [...atTip, ...list(filled(own, ''))],
      parent: { branch: 'main', atTip, atFork: atTip },
    });
    return describeConflicts(findConflicts(current, ran));
  };
  expect([conflictsWith(), conflictsWith('3_c.sql')]).toEqual(['', '1_a.sql is older than 3_c.sql']);
});

test('Drizzle’s journal decides the order, whatever the file names say', () => {
  const before = { ...journal({ '0000_a': 20 }), '0000_a.sql': 'a', 'meta/0000_snapshot.json': '{}' };
  const added = { '0001_b.sql': 'b', 'meta/0000_snapshot.json': '[]', 'schema.ts': '' };
  const withTimes = (a: number, b: number) =>
    conflictsAfter(before, { ...added, ...journal({ '0000_a': a, '0001_b': b }) });
  expect(withTimes(20, 100)).toBe('');
  expect(withTimes(20, 20)).toBe('0001_b.sql is older than 0000_a.sql');
  expect(withTimes(21, 100)).toBe('0000_a.sql was edited');
  const path = 'meta/_journal.json';
  expect(findUnreadable(treeOf({ [path]: '<<<<<<< HEAD' }), [path])).toBe(path);
});

test('7,000 migrations fit in a record that still finds an edit of the oldest, and 8,000 do not', () => {
  const many = (length: number) =>
    filled(
      Array.from({ length }, (_, at) => `sql/${at}_add_a_column.sql`),
      'a',
    );
  expect(conflictsAfter(many(7000), { 'sql/0_add_a_column.sql': 'b' })).toBe('sql/0_add_a_column.sql was edited');
  expect(packMigrations(list(many(8000)))).toBeUndefined();
});

test('the stored form never changes, because other digests would rebuild every preview', () => {
  const files = { 'sql/1_a.sql': 'a', 'b.sql': 'b', ...journal({ b: 7 }) };
  expect(packMigrations(listAll(files))?.folders).toEqual({ sql: 'dLLyhF~c2Gm9L', '.': 'BEkDXh=L3Fg0i' });
});

test('an installed Django app outside `migrations` gets a warning', () => {
  const [shop, blog] = ['shop/migrations/0001_a.py', 'apps/blog/migrations/0001_a.py'] as const;
  const settings = { 'settings.py': 'LOCAL_APPS = [\n "shop",\n "apps.blog.apps.BlogConfig",\n]' };
  const warning = (more: Files, declared: string[] = [shop]) =>
    lintLine(
      lineWith({
        tree: treeOf({ ...filled([shop, blog, 'manage.py'], ''), ...more }),
        declared,
        current: list(filled(declared, '')),
      }),
    )[0]?.message;
  expect(warning(settings)).toContain('apps/blog/migrations');
  expect(warning(settings, [shop, blog])).toBeUndefined();
  expect(warning({ ...settings, 'apps/manage.py': '' })).toBeUndefined();
  expect(warning({ 'settings.py': 'INSTALLED_APPS = [\n # "apps.blog",\n]' })).toBeUndefined();
});

test.each([
  ['m/1_a.js', 'read(__dirname + "/../sql/a.sql"); read("a.down.sql")'],
  ['m/0001_a.py', 'RunSQL((SQL / "a.sql").read_text())'],
  ['m/1_a.sql', '\\ir ../sql/a.sql'],
])('SQL that %s reads from outside `migrations` is recorded', (path, text) => {
  const tree = treeOf({ [path]: text, ...filled(['sql/a.sql', 'sql/a.down.sql', 'seed.sql'], '') });
  expect(listMigrations(tree, [path], { path: '.' }).filter(isImported).map(fileOf)).toEqual(['sql/a.sql']);
});

test('reverting a failed migration gets no advice to restore it', () => {
  const ran = list({ '1_a.sql': '' }).map((file) => ({ ...file, isUncertain: true }));
  const situation: Given = { ran, current: [], isProtected: true, obstacle: 'production is protected' };
  expect(judgeWith(situation).onSameDatabase).toMatchObject({
    do: 'warn',
    problem: { hint: expect.stringMatching(/^Check what that run left/) },
  });
});

test('accepted files get no advice to restore them, which would be another edit', () => {
  const run = { request: { options: { recreate: ['migrate'] } } } as unknown as Run;
  const edit = { run, line: 'migrate', ran: list({ '1_a.sql': 'a' }), current: list({ '1_a.sql': 'b' }) };
  const hint = (more: Given) => judgeWith({ ...edit, ...more }).onSameDatabase?.problem.hint;
  expect(hint({})).toMatch(/as it is\. After this run, keep the files.* delete its data\.$/);
  expect(hint({ obstacle: 'it is shared' })).not.toMatch(/Restor/);
  expect(hint({ isProtected: true })).toContain('already started the command, keep the files');
  expect(hint({ isProtected: true, current: list({ '2_a.sql': 'a' }) })).toContain('may run it again');
});

test('an edit keeps the database if the parent has the migration under another number', () => {
  const run = {
    environment: 'preview',
    scope: 'pr-1',
    plan: 'main',
    settings: {},
    request: { options: {} },
  } as unknown as Run;
  const judge = (files: Files) => {
    const parent = { branch: 'main', atTip: list(files), atFork: [] };
    const edit = { ran: list({ '2_b.sql': 'a' }), current: list({ '2_b.sql': 'b' }) };
    return judgeWith({
      ...edit,
      run,
      line: 'm',
      tree: treeOf({}),
      commands: '',
      parent,
      stranded: [],
      accepted: [],
      isProtected: false,
      obstacle: undefined,
    });
  };
  expect(judge({ '5_b.sql': 'a' })).not.toHaveProperty('rebuild');
  expect(judge({ '5_b.sql': 'a' }).onSameDatabase?.do).toBe('refuse');
  expect(judge({ '5_b.sql': 'other', '6_c.sql': 'a' }).rebuild).toMatchObject([
    { is: 'edited', now: { name: '2_b.sql' } },
  ]);
});

test('a renumbered Django migration is recognized although its dependencies differ', () => {
  const [ran, current] = [list({ '0002_h.py': 'a' }), list({ '0002_h.py': 'b' })];
  expect(findRenumbered(current, ran, list({ '0003_h.py': 'c' }))).toHaveLength(1);
  expect(findRenumbered(current, ran, list({ '0003_i.py': 'a' }))).toEqual([]);
});

test('a backfill may come before the migration that failed', () => {
  const ran = list({ '2_b.sql': 'a' }).map((file) => ({ ...file, isUncertain: true }));
  const situation = {
    ran,
    current: list({ '1_a.sql': 'b', '2_b.sql': 'a' }),
    isProtected: true,
    obstacle: 'protected',
  };
  expect(judgeWith(situation).onSameDatabase?.problem.hint).toContain('nothing else is needed');
});

test('an edit of a skipped migration does not claim that it may have run', () => {
  const files = { '1_a.sql': 'a', '2_b.sql': 'b' };
  const ran = list(files).map((file) => (file.name === '2_b.sql' ? { ...file, caveat: 'skipped' as const } : file));
  const situation = { line: 'migrate', tree: treeOf({}), ran, current: list({ ...files, '2_b.sql': 'c' }) };
  expect(judgeWith(situation).onSameDatabase?.problem.message).toBe(
    'Line migrate changes migrations that its last run left out: 2_b.sql was edited.',
  );
});

test('a Django migration is older if its `run_before` names one that has run', () => {
  const added = (entry: string): string =>
    conflictsAfter({ 'shop/migrations/1_a.py': '' }, { 'blog/migrations/1_b.py': `  run_before = [\n${entry},\n]` });
  expect(added("('shop', '1_a')")).toBe('blog/migrations/1_b.py is older than shop/migrations/1_a.py');
  expect(["('shop', '2_new')", "('hop', '1_a')", "# ('shop', '1_a')"].map(added)).toEqual(['', '', '']);
});

test.each([
  ['2_b.sql', '2_b.sql.disabled', '-- +goose Up'],
  ['b.py', 'b.py.bak', 'revision = "b"\ndown_revision = None'],
])('renaming %s to %s removes the migration', (name, hidden, text) => {
  expect(conflictsAfter({ [name]: text }, { [name]: null, [hidden]: text })).toBe(`${name} was removed`);
});

test.each([
  ['a/2_b.sql', 'b/2_c.sql', '-- migrate:up'],
  ['b.py', '_b.py', 'revision = "b"\ndown_revision = None'],
])('renaming %s to %s is no conflict, even over two commits', (name, other, text) => {
  expect(conflictsAfter({ [name]: text }, { [name]: null, [other]: text })).toBe('');
  const current = list({ [other]: text });
  const copy = current.map((file) => ({ ...file, caveat: 'unclear' as const }));
  const ran = [...list({ [name]: text }), ...copy];
  expect([findConflicts(current, ran), findPossibleConflicts(current, ran)]).toEqual([[], []]);
});

test.each([
  ['20260201120000_a.js', '20260301_b.js', 'exports.up = run'],
  ['20260301120000_a.sql', '20260301_b.sql', '-- migrate:up'],
  ['20260201120000_a/migration.sql', '20260301_b/migration.sql', ''],
  ['supabase/migrations/20260201120000_a.sql', 'supabase/migrations/20260301_b.sql', ''],
  ['supabase/migrations/20260301_a.sql', 'supabase/migrations/20260301010000_b.sql', ''],
  ['supabase/migrations/1_a.sql', 'supabase/migrations/10_b.sql', ''],
  ['20260301_a.sql', '20260201120000_b.sql', '-- +goose Up'],
])('the tool runs %s before %s', (first, second, text) => {
  expect(conflictsAfter({ [first]: text }, { [second]: text })).toBe('');
  expect(conflictsAfter({ [second]: text }, { [first]: text })).toBe(`${first} is older than ${second}`);
});

test.each([
  ['1_plants.sql', 0],
  ['2_plants.sql', 1],
  ['1-plants.sql', 1],
])('renaming Supabase’s 1_plnats.sql to %s gives %d conflicts', (name, count) => {
  const [now, ran] = [name, '1_plnats.sql'].map((file) => list({ [`supabase/migrations/${file}`]: 'SELECT 1;' }));
  expect(findConflicts(now ?? [], ran ?? [])).toHaveLength(count);
});

test.each<[string, string, string | undefined, string?]>([
  ['9_a.js', '10_b.js', 'as text'],
  ['9_a.js', '10_b.js', undefined, 'node-pg-migrate up'],
  ['20260301_9_a.js', '20260301_10_b.js', 'as text'],
  ['a/2_a.sql', 'b/1_b.sql', 'which has run'],
  ['10_a.js', '9_b.js', 'as text'],
  ['b.js', 'a.js', 'which has run'],
  ['09_a.js', '10_b.js', undefined],
  ['v9_a.js', 'v10_b.js', 'as text'],
  ['V2__a.js', '20260301_b.js', undefined],
  ['a/2_a.js', 'b/1_b.js', 'which has run'],
  ['a/1_a.js', 'b/2_b.js', undefined],
  ['v2/1_a.js', 'v1/2_b.js', 'which has run', 'v1 v2 sortDirsSeparately'],
  ['v2/1_a.sql', 'v1/2_b.sql', 'which has run', 'up v1 && up v2'],
  ['v1/1_a.sql', 'v2/2_b.sql', undefined, 'up v1 && up v2'],
  ['1700000000000_part9.js', '1700000000000_part10.js', undefined],
])('after %s, a new %s keeps the data, and the warning says: %s', (first, second, says, commands = '') => {
  const [ran, current] = [list({ [first]: 'exports.up = a' }), list(filled([first, second], 'exports.up = a'))];
  expect(findConflicts(current, ran)).toEqual([]);
  expect(warningOf(unclearOrder, { tree: treeOf({}), current, own: current, ran, commands })?.message).toEqual(
    says && expect.stringContaining(says),
  );
});

test('a change to Knex’s order of folders is a possible conflict', () => {
  const listWith = (order: string) =>
    listMigrations(treeOf({ 'a/1_a.js': '', 'knexfile.js': `sortDirsSeparately ${order}` }), ['a/1_a.js'], {
      path: '.',
    });
  expect(describeConflicts(findPossibleConflicts(listWith('b a'), listWith('a b')))).toBe('knexfile.js was edited');
});

test.each([
  ['db/mysql', 'goose -dir db/postgres up', 0],
  ['db/sqlite', 'go run .', 0],
  ['db/tenant', 'up db/postgres && up db/tenant', 1],
  ['db/tenant', 'go run .', 1],
])('an edit in %s beside db/postgres, with %j, gives %i conflicts', (folder, commands, count) => {
  const having = (text: string) => list({ 'db/postgres/1_a.sql': 'a', [`${folder}/1_a.sql`]: text });
  const { current, ran } = markAlternatives({ tree: treeOf({}), commands, ran: having('b'), current: having('c') });
  expect([findConflicts(current, ran).length, findPossibleConflicts(current, ran).length]).toEqual([count, 1 - count]);
});

test('another app’s knexfile does not choose a line’s folders', () => {
  const tree = treeOf({ 'shop/knexfile.js': 'pg', 'blog/knexfile.js': 'mysql' });
  const having = (text: string) => list({ 'shop/pg/1_a.js': 'a', 'shop/mysql/1_a.js': text });
  const { current, ran } = markAlternatives({ tree, commands: '', ran: having('b'), current: having('c') });
  expect([findConflicts(current, ran).length, findPossibleConflicts(current, ran).length]).toEqual([0, 1]);
});

test.each([
  ['views/a.sql', "readdirSync(__dirname + '/../views/')"],
  ['views/a.sql', "read(join(root, 'views', name + '.sql'))"],
  ['db/views/a.sql', "glob('db/views/*.sql')"],
  ['shop/fixtures/plans.json', "load('../shop/fixtures/plans.json')"],
  ['countries.csv', "load('countries.csv')"],
  ['sql/1_drop.sql', "read('../sql/1_drop.sql')"],
  ['views/old/a.sql', "glob('views/**/*.sql')"],
  ['views/a.sql', "read('views', 'a.sql')"],
  ['m/sql/a.sql', "exports.up = () => read('sql/a.sql')"],
  ['m/sql/R__a.sql', "read('sql/R__a.sql')"],
])('an edit of %s only warns after %s', (path, code) => {
  const having = (text: string) => {
    const tree = treeOf({ 'm/1_a.js': code, [path]: text, 'm/a.sql': '', 'db/queries/b.sql': text });
    return listMigrations(tree, declaredFiles(tree, { path: '.', migrations: ['m', 'sql'] }), { path: '.' });
  };
  expect(findConflicts(having('b'), having('a'))).toEqual([]);
  expect(describeConflicts(findPossibleConflicts(having('b'), having('a')))).toBe(`${path} was edited`);
});

const listsFolder = "exports.up = () => readdirSync('sql')";

test.each([
  ['', expect.stringContaining('may read sql/new.sql')],
  [listsFolder, undefined],
])('SQL that joins a listed folder warns, unless a new migration reads it: %j', (second, message) => {
  const files = { '1_a.js': listsFolder, 'sql/new.sql': 'b', '2_b.js': second };
  const change = {
    tree: treeOf(files),
    command: { path: '.' },
    current: listAll(files),
    ran: listAll({ '1_a.js': listsFolder }),
  };
  expect(warningOf(staleReader, change)?.message).toEqual(message);
});

test('the advice for an older Django migration names `run_before`', () => {
  const before = { 'shop/migrations/1_a.py': '' };
  const current = list({ ...before, 'shop/migrations/2_b.py': "  run_before = [('shop', '1_a')]" });
  const situation = { tree: treeOf({}), ran: list(before), current, isProtected: true, obstacle: 'protected' };
  expect(judgeWith(situation).onSameDatabase?.problem.hint).toContain('`run_before`');
});

test('a name in full does not stand for a new file with the same ending', () => {
  const before = { '1_a.js': "read('view.sql')", 'view.sql': 'a' };
  const files = { ...before, 'review.sql': 'b' };
  expect(
    warningOf(staleReader, {
      command: { path: '.' },
      tree: treeOf(files),
      current: listAll(files),
      ran: listAll(before),
    }),
  ).toBeUndefined();
});

test.each([
  ['0201_orders.sql', 'sql/201_nick.sql ran with that version'],
  ['202_orders.sql', undefined],
  ['201_orders.js', undefined],
])('%s follows the revert of number 201', (name, expected) => {
  const kept = Array.from({ length: 200 }, (_, at) => `sql/${at + 1}_a.sql`);
  const gone = list({ 'sql/201_nick.sql': '' }).map((file) => ({ ...file, caveat: 'gone' as const }));
  const ran = unpackMigrations(packMigrations([...gone, ...list(filled(kept, ''))]) ?? { folders: {}, names: [] });
  const finding = warningOf(reusedVersion, { current: list({ [`sql/${name}`]: '' }), ran });
  expect(finding?.message).toEqual(expected && expect.stringContaining(expected));
});
