import { describe, expect, test } from 'vitest';
import { sourceTree } from '../../../iac/checkout/tree.ts';
import { digestScripts } from '../../commands/databases/seed-scripts.ts';
import { warningOf } from '../checks/line.fixture.ts';
import { staleReader } from '../checks/skipped.ts';
import { declaredFiles, listMigrations } from '../listing/list.ts';
import { findLoaded } from '../watch/loaded-files.ts';

type Files = Record<string, string>;

const app = ['queries/q.sql', 'db/schema.sql', 'src/server.js', 'shop/views.py', 'locales/en.json', 'index.js'];
const empty = (paths: string[]) => Object.fromEntries(paths.map((path) => [path, '']));
const treeOf = (files: Files) =>
  sourceTree({ files: Object.entries(files).map(([path, text]) => ({ path, body: Buffer.from(text) })), gaps: [] });
const script = (text: string): [string, Files] => ['sh bin/up.sh', { 'bin/up.sh': text }];
const node = (text: string, more: Files = {}): [string, Files] => ['node up.js', { 'up.js': text, ...more }];
const python = (text: string, more: Files = {}): [string, Files] => ['python up.py', { 'up.py': text, ...more }];

/** Each way to reach a file must work for a line's command, for a seed, and for a migration that starts it. */
describe.each<[string, Files, string]>([
  ['for f in db/tasks/*.js; do node $f; done', {}, 'db/tasks/a.js'],
  ['for f in db/tasks/*; do $f; done', {}, 'db/tasks/a.sh'],
  ['goose -dir demo -no-versioning up', {}, 'demo/1_a.sql'],
  ['npx prettier@3 src/*.js && run-sql db/v', {}, 'db/v/a.sql'],
  ['DIR=db/v sh all.sh', { 'all.sh': 'cat $DIR/*.sql' }, 'db/v/a.sql'],
  ['knex --knexfile db/k.js seed:run', { 'db/k.js': 'seeds: { directory: "v", recursive: true }' }, 'db/v/eu/a.js'],
  [...script('node -e "readdirSync(\'db/v\').map(run)"'), 'db/v/a.sql'],
  ['django-admin loaddata initial', {}, 'data/initial.json'],
  ['for a in initial; do django-admin loaddata $a; done', {}, 'data/initial.json.gz'],
  [...python('call_command("loaddata", "eu/initial")'), 'data/eu/initial.yaml'],
  [...python('from core.db import fill', { 'core/db.py': 'glob("demo/*.sql")' }), 'demo/a.sql'],
  ['knex seed:run', { 'knexfile.js': 'require("./db/k")', 'db/k.js': 'seeds: { directory: "db/v" }' }, 'db/v/a.js'],
  ['sequelize db:seed:all', { '.sequelizerc': '"seeders-path": resolve("db", "v"),' }, 'db/v/a.js'],
  ['prisma db seed', { 'package.json': '{"prisma": {"seed": "tsx db/fill.ts"}}' }, 'db/fill.ts'],
  ['import-pages content/*.md', {}, 'content/a.md'],
  [...python('glob("db/words/*.txt")'), 'db/words/a.txt'],
  ['GOOSE_MIGRATION_DIR=demo goose up', {}, 'demo/1_a.sql'],
  ['django-admin loaddata initial', {}, 'tests/data/initial.json'],
  ['knex seed:run', { 'knexfile.js': 'a: { seeds: { directory: "x" } }, b: { seeds: { directory: "v" } }' }, 'v/a.js'],
  [
    'knex seed:run --env b',
    { 'knexfile.js': 'a: { seeds: { directory: "src" } }, b: { seeds: { directory: "v" } }' },
    'v/a.js',
  ],
  ['knex seed:run', { 'knexfile.js': 'const DIR = "v";\nconst seeds = { directory: DIR }' }, 'v/a.js'],
  ['knex seed:run', { 'knexfile.js': 'seeds: { directory: isTest ? "x" : "v" }' }, 'v/a.js'],
  ['knex seed:run', { 'knexfile.js': 'seeds: { directory: "v/" + process.env.STAGE }' }, 'v/dev/a.js'],
  ['run-parts db/tasks', {}, 'db/tasks/a'],
  ['django-admin loaddata */fixtures/*.json', {}, 'shop/fixtures/a.json'],
  ['django-admin loaddata eu/a', {}, 'shop/fixtures/eu/a.yaml'],
  ['npm run up', { 'package.json': '{"scripts":{"up":"eslint src/*.js; cat db/v/*.sql"}}' }, 'db/v/a.sql'],
  ['sh all.sh db/v', { 'all.sh': 'for f in "$1"/*.sql; do psql -f "$f"; done' }, 'db/v/a.sql'],
  ['node all.js db/tasks', { 'all.js': 'for (const f of readdirSync(argv[2])) require(f)' }, 'db/tasks/a.js'],
  ['psql -f db/all.sql', { 'db/all.sql': '\\ir v/a.sql' }, 'db/v/a.sql'],
  ['psql -f db/all.sql', { 'db/all.sql': "\\copy a from 'db/v/a.csv' csv" }, 'db/v/a.csv'],
  [...script('cd "$(dirname "$0")"\ncat v/*.sql'), 'bin/v/a.sql'],
  [...script('cat "$(dirname "$0")"/v/*.sql'), 'bin/v/a.sql'],
  [...script('D=db/v\ncd "$D"\ncat *.sql'), 'db/v/a.sql'],
  [...script('cd db/v\nfor f in *; do psql "pg://$HOST/$NAME" -c "select * /* all */" -f $f; done'), 'db/v/a.sql'],
  [...script('find "$(dirname "$0")/../db/tasks" -type f -name "*.js" -exec node {} ;'), 'db/tasks/eu/a.js'],
  [...script('for f in $(ls db/v | sort); do psql -f db/v/$f; done'), 'db/v/a.sql'],
  [...node('await knex.seed.run()'), 'seeds/a.js'],
  [...node('await knex.seed.run({ directory: "./db/ref", specific: "a.js" })'), 'db/ref/a.js'],
  [...node('for (const f of readdirSync(join(__dirname, "db/tasks"))) require(f)'), 'db/tasks/a.js'],
  [...node('require("./all")("db/tasks")', { 'all.js': 'readdirSync(d); require(f)' }), 'db/tasks/a.js'],
  [...node('for (const f of readdirSync("db/tasks")) child_process.execSync(f)'), 'db/tasks/a.sh'],
  [...python('call_command("sync")', { 'shop/management/commands/sync.py': 'glob("db/v/*.sql")' }), 'db/v/a.sql'],
  [...python('call_command("loaddata", "a")'), 'shop/fixtures/a.json'],
  [...python('os.system("cat db/v/*.sql | psql")'), 'db/v/a.sql'],
  [
    'ruby up.rb',
    { 'up.rb': 'Rake::Task["db:views"].invoke', 'lib/tasks/v.rake': 'task :views\nDir["db/v/*.sql"]' },
    'db/v/a.sql',
  ],
  ['ruby up.rb', { 'up.rb': 'Rails.application.load_seed' }, 'db/seeds/a.rb'],
  ['knex seed:run --env b', { 'knexfile.js': 'b: { prefix: "{", seeds: { directory: "v" } }' }, 'v/a.js'],
])('`%s` with %j reaches %s, and none of the app', (run, files, added) => {
  const line = { path: '.', migrations: ['m'], repeatable: true, run };
  const withAdded = { ...files, [added]: '' };

  test('as a line’s command', () => {
    const watched = findLoaded(treeOf({ ...withAdded, ...empty(app) }), line, [])?.files;
    expect(new Set(watched)).toEqual(new Set(Object.keys(withAdded)));
  });

  test('as a seed', () => {
    const digest = digestScripts(treeOf(withAdded), line);
    expect(digestScripts(treeOf(files), line)).not.toBe(digest);
    expect(digestScripts(treeOf({ ...withAdded, ...empty([...app, 'm/1_a.sql']) }), line)).toBe(digest);
  });

  test('in an applied migration', () => {
    const migration = { 'm/1_a.js': `child_process.execSync("${run}")` };
    const [before, tree] = [treeOf({ ...files, ...migration }), treeOf({ ...withAdded, ...empty(app), ...migration })];
    const list = (commit: typeof tree) => listMigrations(commit, declaredFiles(commit, line), line);
    const found = warningOf(staleReader, { tree, command: line, current: list(tree), ran: list(before) });
    expect(found?.message).toContain(`may read ${added}, which is`);
  });
});
