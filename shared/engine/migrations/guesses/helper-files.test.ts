import { expect, test } from 'vitest';
import { sourceTree } from '../../../iac/checkout/tree.ts';
import { warningOf } from '../checks/line.fixture.ts';
import { staleReader } from '../checks/skipped.ts';
import { listMigrations } from '../listing/list.ts';
import { fileOf } from '../model/migration.ts';
import { isImported } from '../model/record.ts';

function commit(texts: Record<string, string>, data: string[]) {
  const entries = [...Object.entries(texts), ...data.map((path) => [path, ''] as const)];
  const tree = sourceTree({ files: entries.map(([path, text]) => ({ path, body: Buffer.from(text) })), gaps: [] });
  return {
    tree,
    all: listMigrations(
      tree,
      Object.keys(texts).filter((path) => path.startsWith('m/')),
      { path: '.' },
    ),
  };
}

test.each<[string, string[], string[]]>([
  ['read("sql", f"{name}-up.sql")', ['sql/b-up.sql'], ['sql/b-old.sql', 'queries/c-up.sql']],
  ['read("data/%s.csv" % name)', ['data/b.csv'], ['data/b.json', 'test/c.csv']],
  ['read(here, "%s.sql" % name)', ['lib/b.sql'], ['queries/c.sql']],
  ['read(FOLDER, name + ".sql")', ['lib/b.sql', 'views/orders.sql'], ['queries/c.sql']],
  ['read(FOLDER, name + ".sql")', ['queries/c.sql'], ['db/schema.sql']],
  ['listdir("../data/countries")', ['data/countries/fr.json'], ['data/other.json', 'queries/c.sql']],
  ['walk(join("db", "seeds"))', ['db/seeds/eu/fr.csv'], ['db/other/c.csv', 'db/schema.sql']],
  ['[f for f in listdir("views") if f.endswith(".sql")]', ['views/b.sql'], ['queries/orders.sql']],
  ['glob("views/*.sql")', ['views/b.sql'], ['queries/orders.sql']],
  ['listdir(folder)', ['db/orders/b.sql'], ['analytics/c.sql', 'test/orders/c.sql']],
  ['folder.rglob("*.sql")', ['orders/a.sql', 'orders/eu/b.sql'], ['analytics/c.sql']],
  ['walk("db/objects", skip="archive")', ['db/objects/views/a.sql', 'db/objects/archive/b.sql'], ['c.sql']],
  ['folder.rglob("*.sql")', ['orders/a.sql'], ['orders/cart.html', 'orders/static/manifest.json']],
  ['listdir("views")', ['views/a.sql'], ['views/show.ejs', 'locales/orders/en.json']],
  ['glob(join("data", "eu", "*.json"))', ['shop/data/eu/fr.json'], ['shop/tests/data/order.json']],
  ['glob("tests/data/*.json")', ['shop/tests/data/order.json'], []],
  ['render("b.sql.j2")', ['sql/b.sql.j2'], ['sql/b.sql']],
  ['read("b.sql")', ['sql/b.sql'], ['sql/ab.sql', 'lib/c.sql']],
])('a helper with %s may read %j, but not %j', (helper, read, others) => {
  const texts = { 'm/1_a.py': 'from lib.load import run\nrun("orders")', 'lib/load.py': helper };
  const { all } = commit(texts, [...read, ...others]);
  expect(all.filter(isImported).map(fileOf).sort()).toEqual(['lib/load.py', ...read].sort());
});

test.each<[string, Record<string, string>]>([
  ['db/views/a.js', { 'm/1_a.js': 'for (const f of readdirSync(join(__dirname, "..", "db", "views"))) require(f)' }],
  ['db/views/a.js', { 'm/1_a.js': 'require("../all")("db/views")', 'all.js': 'glob.sync(dir).map((f) => import(f))' }],
  [
    'db/views/a.js',
    { 'm/1_a.js': 'require("../db/views")', 'db/views/index.js': 'readdirSync(__dirname); require(f)' },
  ],
  ['db/views/a.js', { 'm/1_a.js': 'require("require-dir")("../db/views")' }],
  [
    'db/views/a.py',
    { 'm/1_a.py': 'from db import views\niter_modules(views.__path__)\nimport_module(n)', 'db/views/__init__.py': '' },
  ],
  ['db/views/a.rb', { 'm/1_a.rb': 'Dir["db/views/*.rb"].each { |f| load f }' }],
  ['m/views/a.sql', { 'm/1_a.go': '//go:embed views/*.sql' }],
])('a new %s warns if an applied migration lists it: %j', (added, texts) => {
  const others = ['db/pool.js', 'db/pool.py', 'src/views/home.js', 'db/views/a.test.js', 'queries/a.sql'];
  const { tree, all } = commit(texts, [added, ...others]);
  const found = warningOf(staleReader, {
    tree,
    command: { path: '.' },
    current: all,
    ran: commit(texts, []).all,
  });
  expect(found?.message).toContain(`may read ${added}, which is`);
});

test.each([
  ['m/1_a.js', 'require("../db/views/" + name)', 'db/views/a.js'],
  ['m/1_a.js', 'require(join(__dirname, "../db/views/a"))', 'db/views/a.js'],
  ['m/1_a.py', 'import_module(f"db.views.{name}")', 'db/views/a.py'],
  ['m/1_a.py', 'import_module("db.views.a"); globals()', 'db/views/a.py'],
])('%s with %s loads %s', (path, text, loaded) => {
  const { all } = commit({ [path]: text }, [loaded, 'db/pool.js', 'db/pool.py', 'queries/a.sql']);
  expect(all.filter(isImported).map(fileOf)).toEqual([loaded]);
});

test.each([
  ['from load import timestamps', 'views/2/a.sql', true],
  ['from load import timestamps', 'views/a.py', true],
  ['from views.a import create', 'views/a.py', false],
])('migration 2 with %j, and a new %s that a helper lists: warns is %s', (pending, added, warns) => {
  const texts = { 'm/1_a.py': 'import load', 'load.py': 'walk("views"); run_path(f)' };
  const { tree, all } = commit({ ...texts, 'm/2_b.py': pending }, [added]);
  const found = warningOf(staleReader, {
    tree,
    command: { path: '.' },
    current: all,
    ran: commit(texts, []).all,
  });
  expect(found !== undefined).toBe(warns);
});

test.each([
  ['listdir("views")', undefined, true],
  ['listdir("views")', 'execute("other")', true],
  ['listdir("views")', 'from load import timestamps', true],
  ['listdir("views")', 'from load import timestamps\ncreate_table("orders_v2", "views")', true],
  ['listdir("views")', 'read("views/orders_v2.sql")', false],
  ['read("views", f"{name}_v{version}.sql")', 'execute("other")', true],
  ['read("views", f"{name}_v{version}.sql")', 'from load import run\nrun("orders", 2)', false],
])('a new file for a helper with %s, and a new migration with %j: warns is %s', (helper, pending, warns) => {
  const texts = { 'm/1_a.py': 'from load import run', 'load.py': helper };
  const { tree, all } = commit({ ...texts, ...(pending && { 'm/2_b.py': pending }) }, ['views/orders_v2.sql']);
  const line = { tree, command: { path: '.' }, current: all };
  expect(warningOf(staleReader, { ...line, ran: commit(texts, []).all })?.message).toEqual(
    warns ? expect.stringContaining('views/orders_v2.sql') : undefined,
  );
  expect(warningOf(staleReader, { ...line, ran: all })).toBeUndefined();
});

test('the plug-ins in an app’s settings are not taken for parts of a migration', () => {
  const texts = { 'm/1_a.py': 'import settings', 'settings.py': 'PLUGINS = ["shop.mail"]\nimport_module(name)' };
  expect(commit(texts, ['shop/mail.py']).all.filter(isImported).map(fileOf)).toEqual(['settings.py']);
});

test('a listed folder may be named in a module that the helper imports', () => {
  const texts = {
    'm/1_a.py': 'import lib.load',
    'lib/load.py': 'from paths import VIEWS\nlistdir(VIEWS)',
    'paths.py': 'VIEWS = "db/views"',
  };
  expect(commit(texts, ['db/views/a.sql', 'lib/b.sql']).all.map(fileOf)).toContain('db/views/a.sql');
});

test.each([
  ['', ['sql/a.sql', 'sql/b.sql'], 'sql/a.sql, sql/b.sql, which are'],
  ['', [...'abcdefg'].map((name) => `sql/${name}.sql`), 'sql/e.sql and 2 more'],
  ['read("db/tables", "a.sql")', ['db/tables/a.sql', 'sql/a.sql'], 'sql/a.sql'],
  ['down_revision = "1"\nlistdir("sql" / revision)', ['sql/1/b.sql', 'sql/2/c.sql'], 'sql/1/b.sql'],
  ['down_revision = "1"\nlistdir("sql" / revision)', ['sql/2/c.sql'], undefined],
])('a new migration with %j and the files %j leaves %s to an applied one', (pending, added, left) => {
  const texts = { 'm/1_a.py': 'listdir("sql" / revision)' };
  const { tree, all } = commit({ ...texts, 'm/2_b.py': pending }, added);
  const found = warningOf(staleReader, {
    tree,
    command: { path: '.' },
    current: all,
    ran: commit(texts, []).all,
  });
  expect(found?.message).toEqual(left && expect.stringContaining(left));
});

const many = Array.from({ length: 510 }, (_, at) => `n${at}`);

test('many SQL files do not end the search for imports', () => {
  const texts = { 'm/1_a.py': 'import load\nlistdir("views")', 'load.py': 'import columns' };
  const { all } = commit(texts, ['columns.py', ...many.map((name) => `views/${name}.sql`)]);
  expect(all.filter(isImported).map(fileOf)).toContain('columns.py');
});

test('past the limit on modules, every migration’s own imports are still listed', () => {
  const texts = {
    'm/1_a.py': many.map((name) => `import ${name}`).join('\n'),
    'm/2_b.py': 'import load',
    'load.py': 'import columns',
  };
  const { all } = commit(texts, ['columns.py', ...many.map((name) => `${name}.py`)]);
  expect(
    all
      .filter(isImported)
      .map(fileOf)
      .filter((path) => !path.startsWith('n')),
  ).toEqual(['load.py']);
});
