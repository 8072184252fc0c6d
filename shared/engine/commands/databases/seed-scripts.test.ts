import { expect, test } from 'vitest';
import { sourceTree } from '../../../iac/checkout/tree.ts';
import { digestScripts } from './seed-scripts.ts';

function digestOf(run: string, texts: Record<string, string>): string {
  const files = Object.entries(texts).map(([path, text]) => ({ path, body: Buffer.from(text) }));
  return digestScripts(sourceTree({ files, gaps: [] }), { path: '.', run });
}

test.each([
  ['knex seed:run', 'db/seeds/a.js', 'db/seeds/README.md'],
  ['knex seed:run --specific=a.js', 'seeds/a.js', 'seeds/b.js'],
  ['prisma db seed', 'prisma/seed.ts', 'prisma/schema.prisma'],
  ['bin/rails db:seed', 'db/seeds.rb', 'test/fixtures/a.yml'],
  ['python manage.py loaddata plants', 'shop/fixtures/plants.json', 'shop/fixtures/other.json'],
  ['goose -dir db/seeds -no-versioning up', 'db/seeds/1_a.sql', 'db/1_a.sql'],
  ['cat demo/*.sql | psql', 'demo/1.sql', 'db/1.sql'],
  ['./manage.py load', 'shop/management/commands/load.py', 'shop/management/commands/mail.py'],
  ['make rows', 'seeds/a.sql', 'seeds/b.sql'],
])('the seed `%s` changes with %s, but not with %s', (run, own, other) => {
  const files = { Makefile: 'rows:\n\tpsql -f seeds/a.sql', [own]: '1', [other]: '1' };
  expect(digestOf(run, { ...files, [own]: '2' })).not.toBe(digestOf(run, files));
  expect(digestOf(run, { ...files, [other]: '2' })).toBe(digestOf(run, files));
});

test.each<[string, Record<string, string>, string]>([
  [
    'node s.js',
    { 's.js': 'require("./lib/sql").runDir("db/demo")', 'lib/sql.js': 'readdirSync(dir)' },
    'db/demo/a.sql',
  ],
  ['python bin/s.py db/demo', { 'bin/s.py': 'Path(sys.argv[1]).glob("*.csv")' }, 'db/demo/a.csv'],
  ['find db/demo -name "*.sql" | xargs cat | psql', {}, 'db/demo/eu/a.sql'],
  ['knex seed:run', { 'knexfile.js': 'seeds: { directory: join(__dirname, "db", "demo") }' }, 'db/demo/a.js'],
])('the seed `%s` with %j changes with a new %s, but not with a new migration', (run, files, added) => {
  expect(digestOf(run, { ...files, [added]: '' })).not.toBe(digestOf(run, files));
  expect(digestOf(run, { ...files, 'db/migrations/1_a.sql': '', 'drizzle/1_a.sql': '' })).toBe(digestOf(run, files));
});

test.each([
  ['seeds/users', true],
  ['data', true],
  ['schema', false],
])('editing %s, which a seed imports, changes the seed: %s', (name, changes) => {
  const digest = (text: string) =>
    digestOf('tsx db/seed.ts', { 'db/seed.ts': `import a from "./${name}"`, [`db/${name}.ts`]: text });
  expect(digest('1') !== digest('2')).toBe(changes);
});

test('a seed may take its folder from `env`', () => {
  const digest = (text: string) => {
    const tree = sourceTree({ files: [{ path: 'demo/a.sql', body: Buffer.from(text) }], gaps: [] });
    return digestScripts(tree, { path: '.', run: 'cat $SEED_DIR/*.sql' }, ['SEED_DIR=demo']);
  };
  expect(digest('1')).not.toBe(digest('2'));
});

test('moving a seed does not change it', () => {
  expect(digestOf('knex seed:run', { 'db/seeds/a.js': '1' })).toBe(digestOf('knex seed:run', { 'seeds/a.js': '1' }));
});

test('a Knex seed ignores the folders that its settings do not name', () => {
  const files = { 'knexfile.js': 'seeds: { directory: "seeds/live" }', 'seeds/live/a.js': '' };
  const others = { 'knexfile.extra.js': 'seeds: { directory: "extra" }', 'extra/a.js': '', 'seeds/test/a.js': '' };
  expect(digestOf('knex seed:run', { ...files, ...others })).toBe(digestOf('knex seed:run', files));
});
