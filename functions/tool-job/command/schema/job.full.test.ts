/** The schema difference of real jobs: which lines get one, and what happens when the database is hard to read. */

import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import pg from 'pg';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { isInstalled } from '../../../../test/support/installed-tools.ts';
import { lacksPostgres, query } from '../../../../test/support/postgres/neon.ts';
import { ownerPassword, type StateServer, startStateServer } from '../../../../test/support/postgres/state-server.ts';
import { runMigration, spelled, sqlCommand } from './schema.fixture.ts';

const drop = 'ALTER TABLE users DROP legacy';
const loss = 'dropped column users.legacy (40)';
const changed = (url: string, parts: Partial<URL>): string => Object.assign(new URL(url), parts).href;
const nameOf = (url: string): string => new URL(url).pathname.slice(1);

describe.skipIf(lacksPostgres('the schema difference of jobs'))('a job', () => {
  let server: StateServer;
  beforeAll(async () => {
    server = await startStateServer();
    await server.sql('ALTER ROLE owner CREATEDB');
  });
  afterAll(() => server.close());

  async function shop(): Promise<string> {
    const url = await server.createDatabase();
    await query(url, 'CREATE TABLE users AS SELECT id, id AS legacy FROM generate_series(1, 40) id');
    return url;
  }

  async function openSession(url: string, sql: string): Promise<pg.Client> {
    const client = new pg.Client(url);
    await client.connect();
    onTestFinished(() => client.end());
    await client.query(sql);
    return client;
  }

  /** Runs SQL in `url`, which the job does not see as a URL. */
  const hiddenCommand = (url: string, statements: string[], variables: object) => {
    const { text, environment } = sqlCommand(` ${url}`, statements, variables);
    return { text: ['sh', '-c', 'URL=$(echo $URL) exec "$@"', 'sh', ...text], environment };
  };

  test('records what a failed command has committed', async () => {
    const outcome = await runMigration({ command: sqlCommand(await shop(), [drop, 'DROP TABLE users; SELECT 1 / 0']) });
    expect([outcome.did, spelled(outcome)]).toEqual(['failed', [loss]]);
  });

  test('times the command without `setup`', async () => {
    // real-time: `setup` and the command print the times that bound the duration.
    const now = ['node', '-p', '"at " + Date.now()'];
    const setup = { text: ['sh', '-c', 'sleep 1; "$@"', 'sh', ...now], environment: {} };
    const { schema, toolOutput } = await runMigration({ setup, command: sqlCommand(await shop(), [drop]) });
    const sinceSetup = Date.now() - Number(/^at (\d+)$/m.exec(toolOutput)?.[1]);
    expect(schema).toMatchObject({ durationMs: expect.toSatisfy((ms: number) => ms > 0 && ms <= sinceSetup) });
  });

  test('holds no connection or lock while the command runs [SEC-1112]', async () => {
    // The server ends a closed connection's process a moment later.
    const alone = `DO $$ BEGIN FOR try IN 1..2000 LOOP
      PERFORM pg_stat_clear_snapshot();
      IF NOT EXISTS (SELECT FROM pg_stat_activity WHERE application_name = 'lockkeeper') THEN RETURN; END IF;
      PERFORM pg_sleep(0.01); END LOOP; RAISE 'not alone'; END $$`;
    const outcome = await runMigration({ command: sqlCommand(await shop(), [alone, drop]) });
    expect([outcome.did, spelled(outcome)]).toEqual(['applied', [loss]]);
  });

  test('waits for no lock of another session, and ignores its temporary tables', async () => {
    const url = await shop();
    await query(url, 'CREATE TABLE busy (id integer DEFAULT 1 CHECK (id > 0)); CREATE VIEW idle AS TABLE busy');
    await openSession(url, 'CREATE TEMP TABLE mine (); COMMIT; BEGIN; LOCK busy, idle');
    expect(spelled(await runMigration({ command: sqlCommand(url, [drop]) }))).toEqual([loss]);
  });

  test('lets the migration run if the catalog is locked', async () => {
    const url = await shop();
    await openSession(changed(url, { username: 'postgres' }), 'BEGIN; LOCK pg_extension');
    const outcome = await runMigration({ command: sqlCommand(url, ['DELETE FROM users']) });
    expect([outcome.did, spelled(outcome)]).toEqual(['applied', 'another session has locked the catalog']);
  });

  test('masks the secrets in names, also one that PostgreSQL has cut or the command has made [SEC-1113]', async () => {
    const long = `tok_${'9fK2xQ7mZ4'.repeat(8)}`;
    const sql = [
      `CREATE TABLE "${long}" ()`,
      'ALTER TABLE users RENAME legacy TO "a ""CANARY-1"',
      'CREATE SCHEMA "CANARY-2"',
    ];
    const { text, environment } = sqlCommand(await shop(), sql);
    const { schema } = await runMigration({
      command: { text: ['sh', '-c', 'echo key=CANARY-2 > $LOCKKEEPER_OUTPUT; "$@"', 'sh', ...text], environment },
      outputs: { key: { sensitive: true } },
      mask: [long, '"CANARY-1'],
    });
    expect(schema).toMatchObject({ changes: { length: 3 } });
    expect(JSON.stringify(schema)).not.toMatch(/CANARY|9fK2/);
  });

  test('caps 1,000 dropped tables with long names, and keeps the largest', async () => {
    const url = await server.createDatabase();
    const schema = '表'.repeat(21);
    await query(
      url,
      `CREATE SCHEMA ${schema}; DO $$ BEGIN FOR n IN 1..1000 LOOP
        EXECUTE format('CREATE TABLE ${schema}.%I AS SELECT generate_series(1, %s)', n || repeat(chr(1), 59), n); END LOOP; END $$`,
    );
    const outcome = await runMigration({ command: sqlCommand(url, [`DROP SCHEMA ${schema} CASCADE`]) });
    const { changes = [], omitted } = outcome.schema?.is === 'read' ? outcome.schema : {};
    expect(changes.slice(0, 2).map(({ rows }) => rows)).toEqual([1000, 999]);
    expect(omitted).toEqual({ changes: 1001 - changes.length, losses: 1000 - changes.length });
  });

  test.skipIf(!isInstalled('pgbouncer'))('reads one database once, directly and through PgBouncer', async () => {
    const url = await shop();
    const pooled = (await server.startPooler())(url);
    const command = sqlCommand(`${pooled}?pgbouncer=true`, [drop], { DIRECT_URL: url });
    expect(spelled(await runMigration({ command }))).toEqual([loss]);
    expect(await query(pooled, "SELECT current_setting('search_path') || current_setting('lock_timeout')")).toEqual([
      '"$user", public0',
    ]);
  });

  test('names the variable of each change, if the URLs lead to different databases', async () => {
    const command = sqlCommand(await shop(), [drop], { ANALYTICS_URL: await shop() });
    expect(spelled(await runMigration({ command }))).toEqual(['dropped column URL:users.legacy (40)']);
  });

  test('tells a database from its copy on another server, which has the same OID', async () => {
    const servers = await Promise.all([startStateServer(), startStateServer()]);
    onTestFinished(async () => void (await Promise.all(servers.map((one) => one.close()))));
    const [copy = '', url = ''] = await Promise.all(servers.map((one) => one.createDatabase()));
    const { text, environment } = sqlCommand(url, ['CREATE TABLE a ()']);
    const command = { text, environment: { COPY_URL: copy, ...environment } };
    expect(spelled(await runMigration({ command }))).toEqual(['added table URL:a']);
  });

  test('reads only the databases in `connects_to`, and no other if one URL fails', async () => {
    const url = await shop();
    const command = sqlCommand(url, ['SELECT 1'], { APP_URL: changed(url, { password: 'CANARY' }) });
    expect(spelled(await runMigration({ command }))).toMatch(
      /^for `APP_URL`, the server refused the login; .*`connects_to`$/,
    );
    expect(spelled(await runMigration({ command, connectsTo: ['URL'] }))).toEqual([]);
  });

  test.each<[string, (url: URL) => object]>([
    [
      'libpq’s variables',
      ({ hostname, port, pathname }) => ({
        PGHOST: hostname,
        PGPORT: port,
        PGDATABASE: pathname.slice(1),
        PGUSER: 'owner',
        PGPASSWORD: ownerPassword,
      }),
    ],
    ['a URL and PGPASSWORD', ({ href }) => ({ DB: changed(href, { password: '' }), PGPASSWORD: ownerPassword })],
    ['SQLAlchemy’s URL', ({ href }) => ({ DB: href.replace('postgres:', 'postgresql+psycopg:') })],
    [
      'a JDBC URL',
      ({ host, pathname }) => ({
        FLYWAY_URL: `jdbc:postgresql://${host}${pathname}`,
        FLYWAY_USER: 'owner',
        FLYWAY_PASSWORD: ownerPassword,
      }),
    ],
  ])('finds the database from %s', async (_, variablesFor) => {
    const url = await shop();
    const command = hiddenCommand(url, [drop], variablesFor(new URL(url)));
    expect(spelled(await runMigration({ command }))).toEqual([loss]);
  });

  test('reports every table as lost if the command replaces the database, even by a copy with the same OIDs', async () => {
    const url = await shop();
    const name = nameOf(url);
    await server.sql(`CREATE DATABASE ${name}_copy TEMPLATE ${name} OWNER owner`);
    const sql = [`DROP DATABASE ${name}`, `ALTER DATABASE ${name}_copy RENAME TO ${name}`];
    const command = hiddenCommand(changed(url, { pathname: 'postgres' }), sql, { DB: url });
    expect(spelled(await runMigration({ command }))).toEqual(['dropped table users (40)', 'added table users']);
  });

  test('follows a database that the command creates or drops', async () => {
    const url = await shop();
    const created = changed(url, { pathname: 'created' });
    const run = async (sql: string) =>
      spelled(
        await runMigration({
          command: hiddenCommand(changed(url, { pathname: 'postgres' }), [sql], { A: created, B: `${created}?b` }),
        }),
      );
    expect(await run('SELECT 1')).toBe('the database does not exist');
    expect(await run(`CREATE DATABASE created TEMPLATE ${nameOf(url)}`)).toEqual(['added table users']);
    expect(await run('DROP DATABASE created')).toEqual(['dropped table users (40)']);
  });

  test('gives a line without `migrations` a difference only if its tool or `connects_to` is known, and something changed', async () => {
    const url = await shop();
    const run = async (sql: string, tool: string, more = {}) => {
      const { text, environment } = sqlCommand(url, [sql]);
      return spelled(
        await runMigration({
          command: { text: [...text, ...tool.split(' ')], environment },
          migrations: undefined,
          ...more,
        }),
      );
    };
    expect(await run('CREATE TABLE a ()', 'prisma db push')).toEqual(['added table a']);
    expect(await run('CREATE TABLE b ()', 'drizzle-kit push')).toEqual(['added table b']);
    expect(await run('CREATE TABLE c ()', 'seed', { connectsTo: ['URL'] })).toEqual(['added table c']);
    expect(await run('CREATE TABLE d ()', 'seed')).toBeUndefined();
    expect(await run('SELECT 1', 'drizzle-kit push')).toBeUndefined();
  });

  test.each<[string, (url: string) => string]>([
    ['the server refused the login', (url) => changed(url, { password: 'CANARY' })],
    ['the server offers no TLS', (url) => `${url}?sslmode=require`],
    ['the job cannot use the settings in the URL', (url) => `${url}?sslmode=CANARY`],
  ])('says that %s, and succeeds', async (why, urlFor) => {
    const outcome = await runMigration({ command: { text: 'true', environment: { URL: urlFor(await shop()) } } });
    expect(outcome).toMatchObject({ did: 'applied', schema: { is: 'unread', why: expect.stringContaining(why) } });
    expect(JSON.stringify(outcome.schema)).not.toMatch(/CANARY|owner|127/);
  });

  test('says so if the database is closed after the command', async () => {
    const url = await shop();
    const sql = [drop, `ALTER DATABASE ${nameOf(url)} CONNECTION LIMIT 0`];
    const outcome = await runMigration({ command: sqlCommand(url, sql) });
    expect([outcome.did, spelled(outcome)]).toEqual(['applied', 'the server has no free connection']);
  });

  test('tries a silent server once', async () => {
    // real-time: the job's time-out ends the login.
    let connections = 0;
    const silent = createServer((socket) => {
      connections += 1;
      socket.on('error', () => undefined).resume();
    }).listen(0, '127.0.0.1');
    await once(silent, 'listening');
    onTestFinished(() => void silent.close());
    const URL = `postgres://a:b@127.0.0.1:${(silent.address() as AddressInfo).port}/c`;
    const outcome = await runMigration({ command: { text: 'true', environment: { URL, OTHER: `${URL}d` } } });
    expect([outcome.did, connections]).toEqual(['applied', 1]);
    expect(spelled(outcome)).toContain('the server did not answer in time');
  });

  test('does not read the database again after a command that was killed', async () => {
    const outcome = await runMigration({ command: { text: 'kill -9 $$', environment: { URL: await shop() } } });
    expect(outcome).toMatchObject({ cause: 'stopped', schema: { why: 'the command was interrupted' } });
  });
});
