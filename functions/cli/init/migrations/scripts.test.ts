import { expect, test } from 'vitest';
import { init, initAs } from '../init.fixture.ts';

const app = (migrate: string, others: object = {}, tool = 'pg'): Record<string, string> => ({
  'package.json': JSON.stringify({ scripts: { ...others, migrate }, dependencies: { pg: '1', [tool]: '1' } }),
  'up.js': 'const pool = new Pool({ connectionString: process.env.SHOP_URL });\ndrizzle(pool);',
  'vault.js': 'log(process.env.SHOP_URL);\nnew Pool(await secrets());',
  'either.js': "postgres(isHosted ? process.env.SHOP_URL : 'postgres://localhost/shop')",
  'source.ts': 'export default new DataSource({ url: process.env.SHOP_URL })',
  '.sequelizerc': "module.exports = { config: path.resolve('db', 'all.json') }",
  'db/all.json': '{"development":{"host":"localhost"},"hosted":{"use_env_variable":"SHOP_URL"}}',
});
const wired = { migrate: { SHOP_URL: { from: 'db.direct_connection_string' } } };

test.each([
  'tsc && node up.js',
  'npm run orm -- -d source.ts migration:run',
  'sequelize db:migrate --env hosted',
  'dbmate -e SHOP_URL up',
  'psql "$SHOP_URL" -f all.sql',
])('`%s` gets the variable that it connects through', async (script) => {
  expect((await init(app(script, { orm: 'typeorm' }))).each('env')).toMatchObject(wired);
});

test.each(['migrate -path sql -database "$SHOP_URL" up', 'atlas migrate apply --url "$SHOP_URL"'])(
  '`%s` gets no connection check, which could not see it',
  async (script) => {
    const { each } = await init(app(script));
    expect(each('env')).toMatchObject(wired);
    expect(each('connects_to')).toEqual({});
  },
);

test('a script without evidence gets a line only if the user names its variable [SEC-905]', async () => {
  for (const script of ['tool up', 'node vault.js', 'node up.js && ./more', 'env-cmd node up.js', 'npm run migrate']) {
    const { each, text } = await init(app(script));
    expect([each('run'), text]).toEqual([{}, expect.stringContaining('nothing shows')]);
    expect((await initAs({ flags: ['--database-variable', 'SHOP_URL'] }, app(script))).each('env')).toMatchObject(
      wired,
    );
  }
});

test('DATABASE_URL in a .env file does not show how a script connects', async () => {
  const files = { '.env.example': 'DATABASE_URL=\n', 'fixed.js': "open('postgres://localhost/shop')" };
  const others = [
    'tool up',
    'env-cmd tool up',
    'tool --host db up',
    'DATABASE_URL=$LIVE tool up',
    'node vault.js',
    'node fixed.js',
  ];
  for (const script of others) expect((await init({ ...app(script), ...files })).each('run'), script).toEqual({});
});

test.each(['sequelize db:migrate', 'node either.js', 'SHOP_URL=$OTHER node up.js'])(
  '`%s` chooses its own database, whatever the user says',
  async (script) => {
    expect((await initAs({ flags: ['--database-variable', 'SHOP_URL'] }, app(script))).each('run')).toEqual({});
  },
);

test('options come from one script, and the others are named without their values', async () => {
  const tool = 'node-pg-migrate';
  const { each, text } = await init(
    app(`${tool} --no-lock up -t log --key=canary`, { audit: `${tool} up -m audit` }, tool),
  );
  expect(each('run')).toEqual({ migrate: ['npx', tool, 'up', '--migrations-table', 'log'] });
  expect(text).toMatch(/pass --no-lock, --key as the script migrate.*pass -m as the script audit/);
  expect(text).not.toContain('canary');
});

test.each(["'postgres://localhost/shop'", 'process.env.OTHER'])(
  'code that may choose %s gets a line only if the job can check its connection',
  async (other) => {
    const choice = `let url = process.env.SHOP_URL;\nif (isLocal) url = ${other};\n`;
    const files = { 'choice.js': `${choice}postgres(url)` };
    expect((await init({ ...app('node choice.js'), ...files })).each('connects_to')).toEqual({ migrate: 'SHOP_URL' });
    expect((await init({ ...app('bun choice.js'), ...files })).each('run')).toEqual({});
    const { each, text } = await init({
      ...app('prisma migrate deploy'),
      'prisma.config.ts': `${choice}({ datasource: { url } })`,
    });
    expect([each('run'), text]).toEqual([{}, expect.stringContaining('nothing shows')]);
  },
);

test.each(['db/migrations', 'drizzle'])('a script’s only likely folder, %s, is declared', async (folder) => {
  const { each } = await init({ ...app('node up.js'), [`${folder}/01_a.sql`]: '' });
  expect([each('migrations'), each('when_changed')]).toEqual([{ migrate: folder }, { migrate: ['**'] }]);
});

test('the flags of a remote call are not advised', async () => {
  const tool = 'node-pg-migrate';
  const { text } = await init(app(`${tool} up`, { live: `heroku run ${tool} up -a shop` }, tool));
  expect(text).not.toContain('does not pass');
});

test('the flags of a script that develops migrations are not advised', async () => {
  const scripts = { develop: 'prisma migrate dev --skip-seed' };
  const schema = 'datasource db {\n provider = "postgresql"\n url = env("DATABASE_URL")\n}';
  const files = { 'prisma/schema.prisma': schema, 'prisma/migrations/1_a/migration.sql': '' };
  const { text, each } = await init({ ...app('prisma migrate deploy', scripts, 'prisma'), ...files });
  expect(each('run')).toEqual({ migrate: ['npx', 'prisma', 'migrate', 'deploy'] });
  expect(text).not.toContain('does not pass');
});

test('migrations without a known tool or script are named', async () => {
  expect((await init({ 'package.json': '{}', 'migrations/01-a.js': '' })).text).toContain('leaves out migrations.');
});

test('a tool that brings its own PostgreSQL driver gets a database', async () => {
  const manifest = { scripts: { migrate: 'graphile-migrate migrate' }, dependencies: { 'graphile-migrate': '1' } };
  const files = { 'package.json': JSON.stringify(manifest), '.env.example': 'DATABASE_URL=' };
  expect(Object.keys((await initAs({ flags: ['--app-host', 'none'] }, files)).lines)).toEqual(['db', 'migrate']);
});

test('a fixed database name gets a note', async () => {
  const code = "new Pool({ host: env.DB_HOST, user: env.DB_USER, password: env.DB_PASS, database: 'shop' })";
  const { text } = await init({ ...app('node up.js'), 'up.js': code });
  expect(text.match(/found for its \w+ name/g)).toEqual(['found for its database name']);
});
