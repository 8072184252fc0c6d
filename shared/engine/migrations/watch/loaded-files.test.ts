import { expect, test } from 'vitest';
import { sourceTree } from '../../../iac/checkout/tree.ts';
import { describeConflicts, findConflicts, findPossibleConflicts } from '../history/conflicts.ts';
import { declaredFiles, listMigrations } from '../listing/list.ts';
import { isDefinite } from '../model/record.ts';
import { findLoaded } from './loaded-files.ts';

type Files = Record<string, string>;

const line = { path: '.', migrations: ['db/m'], repeatable: true };
const unrelated = {
  'README.md': '',
  'src/server.ts': '',
  'shop/urls.py': '',
  'shop/models.py': '',
  '.env.example': '',
};
const treeOf = (files: Files) =>
  sourceTree({
    files: Object.entries({ ...unrelated, ...files }).map(([path, text]) => ({ path, body: Buffer.from(text) })),
    gaps: [],
  });
const load = (run: string, files: Files) => findLoaded(treeOf(files), { ...line, run }, []);
const workspace = {
  'package.json': JSON.stringify({ scripts: { dev: 'tsx src/server.ts' } }),
  'pkg/data/package.json': JSON.stringify({ name: '@shop/data', scripts: { preup: 'node dist/up.js' } }),
  'pkg/data/src/up.ts': 'import "./a.js";\nimport type { App } from "../../../src/server.ts";',
  'pkg/data/src/a.ts': 'import "./up"',
};

test.each<[string, Files]>([
  ['npm ci --include dev && npm --prefix pkg/data run up', workspace],
  ['cd pkg && cd data && yarn up', workspace],
  ['pnpm --filter @shop/data up', workspace],
  ['turbo run up', workspace],
  ['supabase db push', { 'db/m/1_a.sql': '', 'db/config.toml': 'entrypoint = "../src/server.ts"' }],
  [
    'make up',
    {
      Makefile: 'include a.mk\nserve:\n\ttsx src/server.ts\nup: first\n',
      'a.mk': 'UP := bin/up.sh\nfirst:\n\t$(UP) serve',
      'bin/up.sh': '# src/server.ts\n. "$(dirname "$0")/lib.sh"',
      'bin/lib.sh': '',
    },
  ],
  [
    'django-admin migrate',
    {
      '.env': 'DJANGO_SETTINGS_MODULE=conf.live',
      'conf/live.py': 'from . import (\n base,\n)',
      'conf/base.py': 'ROOT_URLCONF = "shop.urls"',
      'uv.lock': '',
    },
  ],
  [
    'alembic upgrade head',
    {
      'pyproject.toml': '[tool.ruff]\nexclude = ["shop/urls.py"]',
      'db/m/1_a.py': 'down_revision = None',
      'db/env.py': 'import shop.db',
      'shop/db.py': '',
    },
  ],
  ['node-pg-migrate up', { 'config/default.json': '', 'package.json': '{ broken', 'yarn.lock': '' }],
  [
    'bin/rails db:migrate',
    {
      'bin/rails': 'require_relative "../config/boot"',
      'config/boot.rb': '',
      'config/database.yml': '',
      'Gemfile.lock': '',
    },
  ],
])('`%s` watches what it loads, and no other file', (run, files) => {
  expect(new Set(load(run, files)?.files)).toEqual(new Set(Object.keys(files)));
});

test.each<[string, Files, string]>([
  ['alembic upgrade head', { 'alembic/env.py': 'glob.glob("db/views/*.sql")' }, 'db/views/a.sql'],
  ['node up.js', { 'up.js': 'require("./all")("db/views")', 'all.js': 'readdirSync(dir)' }, 'db/views/a.sql'],
  ['node up.js', { 'up.js': 'require("./all")("db/views")', 'all.js': 'readdirSync(d); require(f)' }, 'db/views/a.js'],
  ['node up.js ./db/views', { 'up.js': 'readdirSync(process.argv[2])' }, 'db/views/a.sql'],
  ['node up.js', { 'up.js': 'await knex.seed.run()' }, 'db/seeds/a.js'],
  ['ruby up.rb', { 'up.rb': 'require File.expand_path("db/fill", __dir__)' }, 'db/fill.rb'],
  ['cat db/views/*.sql | psql', {}, 'db/views/a.sql'],
  ['cat db/{views,roles}/[a-z]*.sql | psql', {}, 'db/views/a.sql'],
  ['cat */views.sql | psql', {}, 'shop/views.sql'],
  ['cd db/views && cat *.sql | psql', {}, 'db/views/a.sql'],
  ['for v in a b; do psql -f "db/views/$v.sql"; done', {}, 'db/views/a.sql'],
  ['find db/views -name "*.sql" | xargs cat | psql', {}, 'db/views/eu/a.sql'],
  ['bin/up', { 'bin/up': 'DIR="$ROOT/db/views"\nfor f in "$DIR"/*.sql; do psql -f "$f"; done' }, 'db/views/a.sql'],
  ['bin/up', { 'bin/up': 'cat "$(dirname "$0")"/../db/views/* | psql' }, 'db/views/a.sql'],
  ['make up', { Makefile: 'ALL := $(wildcard db/views/*.sql)\nup:\n\tcat $(ALL) | psql' }, 'db/views/a.sql'],
  ['supabase db push --include-seed', {}, 'supabase/seed.sql'],
  ['supabase db push --include-roles', {}, 'supabase/roles.sql'],
  ['knex migrate:latest && knex seed:run', {}, 'db/seeds/a.js'],
  ['./manage.py migrate && ./manage.py loaddata roles', {}, 'shop/fixtures/roles.json'],
  [
    'django-admin migrate',
    {
      'db/m/1_a.py': 'from django.db import migrations',
      'shop/apps.py': 'from shop.hooks import views\npost_migrate.connect(views)',
      'shop/hooks.py': 'from shop.urls import all\nread("v.sql")',
    },
    'shop/v.sql',
  ],
  [
    'django-admin migrate',
    {
      'db/m/1_a.py': 'from django.db import migrations',
      'shop/totals.py': 'from django_pgviews import view\nsql = read("v.sql")',
    },
    'shop/v.sql',
  ],
])('`%s` with %j watches %s, but not the app’s queries', (run, files, read) => {
  const watched = load(run, { ...files, [read]: '', 'queries/a.sql': '', 'db/schema.sql': '' })?.files;
  expect(new Set(watched)).toEqual(new Set([...Object.keys(files).filter((path) => !path.startsWith('db/m/')), read]));
});

test.each<Files>([
  { 'knexfile.js': 'directory: ["./db/m", join(__dirname, "db", "more")], seeds: "db/seeds", views: "pages"' },
  { 'alembic.ini': 'version_locations = %(here)s/db/m:%(here)s/db/more' },
  { '.env': 'GOOSE_MIGRATION_DIR=./db/more/' },
])('a folder of migrations that only %o names is watched and reported', (settings) => {
  const files = { 'db/m/1_a.sql': '', 'db/more/2_b.sql': '', 'db/seeds/1_a.sql': '', 'pages/404.js': '' };
  expect(load('migrate', { ...files, ...settings })).toEqual({
    files: expect.arrayContaining(['db/more/2_b.sql']),
    undeclared: ['db/more'],
  });
});

test.each([
  ['drizzle-kit migrate --config own.ts', 'drizzle.config.ts'],
  ['knex --knexfile=own.ts migrate:latest', 'knexfile.js'],
  ['alembic -c own.ini upgrade head', 'alembic.ini'],
  ['rails db:migrate:primary', 'config/database.yml'],
  ['rails db:migrate:with_data', 'config/database.yml'],
  ['alembic -c alembic.ini upgrade head', 'alembic.ini'],
  ['drizzle-kit migrate && drizzle-kit migrate --config own.ts', 'drizzle.config.ts'],
])('`%s` reports the folder in %s, even if it seems to load other settings', (run, settings) => {
  expect(load(run, { 'db/m/1_a.sql': '', 'db/more/2_b.sql': '', [settings]: '"db/more"' })).toMatchObject({
    undeclared: ['db/more'],
  });
});

test.each([
  ['goose -dir db/more -no-versioning up', [], []],
  ['goose -dir db/more up; goose -dir db/more -no-versioning status', [], ['db/more']],
  ['for f in db/more/*.sql; do psql -f $f; done', [], ['db/more']],
  ['for f in db/more/*.sql; do psql -f $f; done', ['db/more'], []],
  ['run-all db/more', ['db/more/**'], []],
  ['run-all db/more', ['db/**'], ['db/more']],
])('`%s` with when_changed %j asks to declare %j', (run, watches, undeclared) => {
  const tree = treeOf({ 'db/m/1_a.sql': '', 'db/more/1_b.sql': '' });
  expect(findLoaded(tree, { ...line, run, watches }, [])).toEqual({
    files: expect.arrayContaining(['db/more/1_b.sql']),
    undeclared,
  });
});

const goose = { 'db/m/1_a.sql': '-- +goose Up', 'db/more/1_b.sql': '-- +goose Up' };

test('`when_changed` does not stand in for the history of a tool’s migrations', () => {
  const watching = { ...line, run: 'goose -dir db/more up', watches: ['db/more'] };
  expect(findLoaded(treeOf(goose), watching, [])?.undeclared).toEqual(['db/more']);
});

test.each<[string, Files]>([
  ['sh bin/up.sh', { 'bin/up.sh': 'goose -no-versioning -dir "$(dirname "$0")/../db/more" up' }],
  ['goose up; cd db/more && goose -no-versioning up', {}],
  ['cd db && goose -dir m up && goose -dir more -no-versioning up', {}],
  ['V=db/more; goose -dir "$V" --no-versioning up', {}],
  ['GOOSE_MIGRATION_DIR=db/more goose -no-versioning up; goose up', {}],
  ['goose -dir db/m up; goose -dir $FROM_ENV -no-versioning up', {}],
  ['goose -dir db/m -no-versioning reset; goose up; goose -dir db/more -no-versioning up', {}],
  ['make up', { Makefile: 'V := db/more\nG = goose -no-versioning\nup:\n\t$(G) -dir $(V) up' }],
])('the folder that `%s` applies without versions has no history, even if it is declared', (run, files) => {
  expect(declaredFiles(treeOf({ ...goose, ...files }), { path: '.', migrations: ['db'], run })).toEqual([
    'db/m/1_a.sql',
  ]);
});

test('the search gives up on too many files', () => {
  const chain = Array.from({ length: 5001 }, (_, at) => [`${at}.js`, `import "./${at + 1}.js"`]);
  expect(load('node 0.js', Object.fromEntries(chain))).toBeUndefined();
});

test.each<[string, Files]>([
  ['lib/a.json', { 'db/m/1_a.js': 'require("../../lib")', 'lib/index.js': 'require("./a")' }],
  ['lib/1_a.sql', { 'db/m/1_a.sql': '\\ir ../../lib/1_a.sql' }],
  ['lib/a.rb', { 'db/m/1_a.rb': 'require_relative "../../lib/a"' }],
  ['shop/a.py', { 'db/m/1_a.py': 'import shop.models\nfrom shop.a import b\nclass Migration(Base):' }],
])('editing %s, which a migration loads, only warns', (path, files) => {
  const list = (text: string) => {
    const tree = treeOf({ ...files, [path]: text, 'shop/models.py': text });
    return listMigrations(tree, declaredFiles(tree, line), line);
  };
  expect(describeConflicts(findPossibleConflicts(list('b'), list('a')))).toBe(`${path} was edited`);
  expect(findConflicts(list('b'), list('a'))).toEqual([]);
  const olderRecord = list('a').filter(isDefinite);
  expect(findPossibleConflicts(list('a'), olderRecord)).toEqual([]);
});

test('an initializer is followed only if it changes Rails’s migration paths', () => {
  const initializer = { 'config/initializers/a.rb': "paths['db/migrate'] << root.join('db', 'post_migrate')" };
  const files = { ...initializer, 'config/initializers/mail.rb': '', 'db/post_migrate/2_b.rb': '' };
  expect(load('rails db:migrate', files)).toMatchObject({
    files: ['config/initializers/a.rb', 'db/post_migrate/2_b.rb'],
    undeclared: ['db/post_migrate'],
  });
});

test.each([
  ['--include-seed', 'supabase/data/1.sql was edited'],
  ['', ''],
])('editing a seed of `supabase db push %s` warns with %j', (flag, expected) => {
  const pushing = { path: '.', migrations: ['supabase/migrations'], run: 'npm run up' };
  const list = (text: string) => {
    const tree = treeOf({
      'package.json': JSON.stringify({ scripts: { up: `supabase db push ${flag}` } }),
      'supabase/config.toml': '[db.seed]\nsql_paths = [\n  "./data/*.sql",\n]',
      'supabase/migrations/1_a.sql': '',
      'supabase/data/1.sql': text,
    });
    return listMigrations(tree, declaredFiles(tree, pushing), pushing);
  };
  expect(describeConflicts(findPossibleConflicts(list('b'), list('a')))).toBe(expected);
});

test('Rails runs the migrations in a subfolder', () => {
  const rails = 'class A < ActiveRecord::Migration[7.1]';
  const tree = treeOf({ 'db/m/1_a.rb': rails, 'db/m/2026/2_b.rb': rails, 'db/m/lib/3_c.rb': '' });
  const all = listMigrations(tree, declaredFiles(tree, line), line);
  expect(all.filter(isDefinite).map(({ name }) => name)).toEqual(['1_a.rb', '2_b.rb']);
});
