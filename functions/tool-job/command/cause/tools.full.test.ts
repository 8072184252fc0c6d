/** The real tools from their registries, on real PostgreSQL. */
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { lacksPostgres, type PostgresSim, query, startPostgresSim } from '../../../../test/support/postgres/neon.ts';
import { openTlsFront } from '../../../../test/support/postgres/tls-front.ts';
import { type Files, migrate, newDatabase } from './cause.fixture.ts';
import { badCast, badNotNull, rowValue } from './refusal.fixture.ts';
import { type App, django, drizzle, nativeApps, nodeApps, pythonApps } from './tools.fixture.ts';

const npm = [
  ...['drizzle-kit@0.31.11', 'drizzle-orm@0.45.4', 'pg@8.23.1', 'postgres@4.4.0', '@neondatabase/serverless@1.2.2'],
  ...['knex@3.3.0', 'kysely@0.29.10', 'kysely-ctl@0.21.0', 'node-pg-migrate@9.0.1', 'typeorm@1.1.4', 'ws@8.23.4'],
  ...['sequelize@6.37.8', 'sequelize-cli@6.6.5', 'dbmate@2.36.0', 'supabase@3.6.0'],
];
const pip = [
  ...['django==6.1.4', 'dj-database-url==3.2.0', 'alembic==1.21.0', 'sqlalchemy[asyncio]==2.1.11'],
  ...[
    'yoyo-migrations==9.0.0',
    'psycopg[binary]==3.3.11',
    'psycopg2-binary==2.9.13',
    'asyncpg==0.32.0',
    'pg8000==1.31.8',
  ],
];
const goose =
  '-tags=no_clickhouse,no_libsql,no_mssql,no_mysql,no_sqlite3,no_vertica,no_ydb github.com/pressly/goose/v3/cmd/goose@v3.26.0';

/** drizzle-kit takes the first driver that is installed, so the other two get a copy without those before them. */
const install = `
mkdir pg; (cd pg; echo {} > package.json; npm install --no-audit --ignore-scripts ${npm.join(' ')})
cp -Rl pg postgres; rm -r postgres/node_modules/pg
cp -Rl postgres neon; rm -r neon/node_modules/postgres
python3 -m venv python; python/bin/pip install --no-compile '${pip.join("' '")}'
GOBIN=$PWD/go go install ${goose}
GOBIN=$PWD/go go install -tags=postgres,pgx5 github.com/golang-migrate/migrate/v4/cmd/migrate@v4.20.1`;

const around = (second: string): string[] => ['CREATE TABLE plants (name text)', second, 'DROP TABLE plants'];

describe.skipIf(lacksPostgres('the causes of failed migrations'))('a failed migration', { timeout: 120_000 }, () => {
  let sim: PostgresSim;
  let tools: string;
  beforeAll(async () => {
    tools = mkdtempSync(join(tmpdir(), 'lockkeeper-tools-'));
    execFileSync('sh', ['-ec', install], { cwd: tools, stdio: 'pipe' });
    sim = await startPostgresSim({ tcp: true });
  }, 1_200_000);
  afterAll(async () => {
    rmSync(tools, { recursive: true });
    await sim?.stop();
  });

  function run(files: Files, text: string, DATABASE_URL: string, { driver = 'pg', more = {} } = {}) {
    const path = `$PWD/node_modules/.bin:${tools}/python/bin:${tools}/go:$PATH`;
    const prepared = `ln -s ${tools}/${driver}/node_modules .; PATH=${path}; ${text}`;
    return migrate(files, prepared, { DATABASE_URL }, more);
  }
  const runApp = async (app: App, sql: readonly string[], url?: string) =>
    run(app.files(sql), app.run, url ?? (await newDatabase(sim)));

  const { psql, golangMigrate, ...withCodes } = nativeApps;
  const verbosePsql = { ...psql, run: psql.run.replace('-v', '-v VERBOSITY=verbose -v') };

  test.each(Object.entries({ drizzle, ...nodeApps, ...pythonApps, ...withCodes, verbosePsql }))(
    'has its code and file with %s',
    async (_, app) => {
      const { postgres, toolOutput } = await runApp(app, around(badCast));
      expect(postgres, toolOutput).toMatchObject({ sqlstate: '22P02', isCause: true, file: app.second });
      expect(toolOutput).toContain(rowValue);
    },
  );

  test.each(Object.entries({ drizzle, django }))('is no failure once corrected, with %s', async (_, app) => {
    const url = await newDatabase(sim);
    const { message } = await runApp(app, around(badNotNull), url);
    expect(message).toContain(
      `${app.second}: 23502, a NOT NULL column has null values (table \`users\`, column \`bio\`).`,
    );
    await query(url, "UPDATE users SET bio = ''");
    expect(await runApp(app, around(badNotNull), url)).toMatchObject({ did: 'applied' });
  });

  test.each(Object.entries({ drizzle, django }))('names the object that is missing, with %s', async (_, app) => {
    const { message } = await runApp(app, around('ALTER TABLE users ADD embedding vector(3)'));
    expect(message).toMatch(/42704, .* \(`vector`\)\./);
  });

  test('names the file of a data migration that raises an exception', async () => {
    const raising = `from django.db import migrations
def split(apps, editor):
    int("${rowValue}")
class Migration(migrations.Migration):
    operations = [migrations.RunPython(split)]`;
    const files = { ...django.files(around('SELECT 1')), 'db/migrations/0001_first.py': raising };
    const { message, postgres } = await run(files, django.run, await newDatabase(sim));
    expect(postgres).toBeUndefined();
    expect(message).toContain('db/migrations/0001_first.py raised an error that is not a refusal by PostgreSQL.');
  });

  test('has its code, but no file, with golang-migrate’s pgx driver', async () => {
    const url = (await newDatabase(sim)).replace('postgresql:', 'pgx5:');
    const { postgres } = await runApp(golangMigrate, around(badCast), url);
    expect(postgres).toEqual({ sqlstate: '22P02', meaning: expect.any(String), isCause: true });
  });

  test.each(Object.entries({ psql, golangMigrate }))('says that %s gives no code', async (_, app) => {
    const { message, postgres } = await runApp(app, around(badCast));
    expect([message, postgres]).toEqual([expect.stringContaining('gave no PostgreSQL error code'), undefined]);
  });

  test.each(['postgres', 'neon'])('has its code and file with Drizzle’s driver %s', async (driver) => {
    const url = await newDatabase(sim);
    const { WebSocketServer, createWebSocketStream } = createRequire(join(tools, 'pg/package.json'))('ws');
    const proxy = new WebSocketServer({ host: '127.0.0.1', port: 0 }).on('connection', (socket: unknown) => {
      const stream = createWebSocketStream(socket);
      pipeline(stream, connect(Number(new URL(url).port), '127.0.0.1'), stream, () => undefined);
    });
    await once(proxy, 'listening');
    onTestFinished(() => proxy.close());
    const settings = `{ wsProxy: '127.0.0.1:${proxy.address().port}', useSecureWebSocket: false, pipelineConnect: false }`;
    const files = {
      ...drizzle.files(around(`${badCast} /* ${'a long frame '.repeat(6000)} */`)),
      'proxy.mjs': `import { neonConfig } from '@neondatabase/serverless'; Object.assign(neonConfig, ${settings});`,
    };
    const text = 'node --import ./proxy.mjs node_modules/drizzle-kit/bin.cjs migrate';
    const { postgres, toolOutput } = await run(files, text, url, { driver });
    expect(toolOutput).toContain(`Using '${driver === 'neon' ? '@neondatabase/serverless' : driver}' driver`);
    expect(postgres, toolOutput).toMatchObject({ sqlstate: '22P02', file: 'db/0002_second.sql' });
  });

  test.each(['pg', 'postgres'])('has its code and file over TLS with the driver %s', async (driver) => {
    const other = await startPostgresSim();
    onTestFinished(() => other.stop());
    const url = new URL(await newDatabase(other));
    const { port, authority } = await openTlsFront(() => url.searchParams.get('host') ?? '');
    const files = { ...drizzle.files(around(badCast)), 'trusted.pem': authority };
    const secure = `postgresql://${url.username}:${url.password}@localhost:${port}${url.pathname}?sslmode=require`;
    const { postgres, toolOutput } = await run(files, `NODE_EXTRA_CA_CERTS=trusted.pem ${drizzle.run}`, secure, {
      driver,
    });
    expect(postgres, toolOutput).toMatchObject({ sqlstate: '22P02', file: drizzle.second });
  });

  test('names the candidates if two files have the statement', async () => {
    const [create = ''] = around('');
    const { postgres } = await runApp(drizzle, [create, 'SELECT 2', create]);
    expect(postgres).toMatchObject({ sqlstate: '42P07', candidates: ['db/0001_first.sql', 'db/0003_third.sql'] });
    expect(postgres).not.toHaveProperty('file');
  });

  test('blames no file for a COMMIT that fails', async () => {
    const deferred = 'CREATE TABLE a (x int UNIQUE DEFERRABLE INITIALLY DEFERRED); INSERT INTO a VALUES (1), (1)';
    const { postgres } = await runApp(drizzle, ['SELECT 2 /* commit */', deferred, 'SELECT 3']);
    expect(postgres).toMatchObject({ sqlstate: '23505' });
    expect(postgres).not.toHaveProperty('file');
  });

  test.each(Object.entries({ drizzle, django }))('explains tables without a history to %s', async (_, app) => {
    const { message } = await runApp(app, ['CREATE TABLE users (email text)', 'SELECT 2', 'SELECT 3']);
    expect(message).toMatch(
      /0001_first.\w+: 42P07, a table or index already exists \(`users`\). The tool found no migration recorded/,
    );
  });

  test('reports no name that RAISE took from a row', async () => {
    const raise = "DO $$ BEGIN RAISE 'no' USING TABLE = (SELECT email FROM users); END $$";
    expect((await runApp(drizzle, around(raise))).postgres).toMatchObject({ sqlstate: 'P0001' });
  });

  describe.each([
    ['28P01', { password: 'a-wrong-password' }],
    ['3D000', { pathname: 'missing' }],
  ])('a refused login, %s', (sqlstate, parts) => {
    test.each(Object.entries({ drizzle, django, psql }))('is reported with %s', async (_, app) => {
      const url = Object.assign(new URL(await newDatabase(sim)), parts).href;
      const { message, postgres } = await runApp(app, around('SELECT 2'), url);
      expect([message, postgres?.sqlstate]).toEqual([expect.stringContaining('connection'), sqlstate]);
    });
  });

  const node = (steps: string): string => `const client = new (require('pg').Client)(process.env.DATABASE_URL);
const sql = (text) => client.query(text), probe = () => sql('SELECT FROM absent').catch(() => {}), bad = '${badCast}';
client.connect().then(async () => { ${steps} });`;
  const python = (steps: string): string => `import os, sys, psycopg
sql, bad = psycopg.connect(os.environ['DATABASE_URL'], autocommit=True).execute, '${badCast}'
${steps}`;
  const probe = "try: sql('SELECT FROM absent')\nexcept Exception:";
  const [blamed, doubted] = [true, false].map((isCause) => expect.objectContaining({ sqlstate: '22P02', isCause }));

  test.each([
    ['node', node('await probe(); await sql(bad)'), blamed],
    ['node', node("await sql('BEGIN'); await sql(bad).catch(() => {}); await sql('SELECT 1')"), blamed],
    [
      'node',
      node('await sql(bad).catch(async (error) => { await probe(); console.error(error); process.exit(1); })'),
      blamed,
    ],
    ['node', node('await sql(bad).catch(() => process.exit(1))'), doubted],
    ['node', node('await probe(); null.other'), undefined],
    ['node', node("await sql(bad).catch(console.error); await sql('SELECT 1'); process.exit(1)"), undefined],
    ['python', python(`${probe} sql(bad)`), blamed],
    ['python', python("sql('BEGIN')\ntry: sql(bad)\nfinally: sql('SELECT 1')"), blamed],
    ['python', python('try: sql(bad)\nexcept Exception: sys.exit(1)'), blamed],
    ['python', python(`${probe} None.other`), undefined],
    ['python', python(`${probe} pass\nsys.exit(1)`), undefined],
  ])('is only the error that ended the command: %s, case %#', async (program, script, expected) => {
    const more = { migrations: undefined, connectsTo: ['DATABASE_URL'] };
    const { did, postgres, toolOutput } = await run({ script }, `${program} script`, await newDatabase(sim), { more });
    expect([did, postgres], toolOutput).toEqual(['failed', expected]);
  });

  test.each([
    ['node script || true; node -e "process.exit(1)"', undefined],
    ['node script || exit 7', doubted],
    [`node -e "require('child_process').exec('NODE_OPTIONS= node script', () => process.exit(1))"`, blamed],
  ])('follows the steps of `%s`', async (text, expected) => {
    const more = { connectsTo: ['DATABASE_URL'] };
    const { postgres } = await run({ script: node('await sql(bad)') }, text, await newDatabase(sim), { more });
    expect(postgres).toEqual(expected);
  });

  test.each([{}, { connectsTo: ['DATABASE_URL'] }])('leaves another sitecustomize in force: %j', async (more) => {
    const files = { 'own/sitecustomize.py': 'print("loaded")' };
    const environment = { PYTHONPATH: 'own', DATABASE_URL: await newDatabase(sim) };
    const { did, toolOutput } = await migrate(files, `${tools}/python/bin/python -c pass`, environment, more);
    expect([did, toolOutput.split('\n').slice(1)]).toEqual(['applied', ['loaded']]);
  });
});
