import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { lacksPostgres, type PostgresSim, query, startPostgresSim } from '../../../../test/support/postgres/neon.ts';
import { openTlsFront } from '../../../../test/support/postgres/tls-front.ts';
import { runMigration, spelled, sqlCommand } from './schema.fixture.ts';

describe.skipIf(lacksPostgres('the schema difference'))('a job with `migrations`', () => {
  let sim: PostgresSim;
  beforeAll(async () => {
    sim = await startPostgresSim();
  });
  afterAll(() => sim.stop());

  test('records what any tool did, with the losses first', async () => {
    const url = sim.urlOf('main');
    await query(url, 'CREATE TABLE users AS SELECT id, id AS legacy, id AS mail FROM generate_series(1, 50000) id');
    const sql = ['ALTER TABLE users RENAME mail TO email', 'ALTER TABLE users DROP legacy', 'CREATE TABLE posts ()'];
    expect(spelled(await runMigration({ command: sqlCommand(url, sql) }))).toEqual([
      'dropped column users.legacy (50000)',
      'renamed column users.email from users.mail (50000)',
      'added table posts',
    ]);
  });

  test('says how to trust the server’s certificate', async () => {
    const url = new URL(sim.urlOf('main'));
    const { port } = await openTlsFront(() => url.searchParams.get('host') ?? '');
    const environment = {
      URL: `postgresql://${url.username}:${url.password}@localhost:${port}${url.pathname}?ssl=true`,
    };
    expect(spelled(await runMigration({ command: { text: 'true', environment } }))).toContain('set `PGSSLROOTCERT`');
  });
});

test('a server that is down does not fail the job, and is reported only with `migrations`', async () => {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const URL = `postgres://app:CANARY@127.0.0.1:${(server.address() as AddressInfo).port}/shop`;
  await once(server.close(), 'close');
  const command = { text: 'true drizzle-kit push', environment: { URL } };
  const schema = { is: 'unread', why: 'the server refused the connection' };
  expect(await runMigration({ command })).toMatchObject({ did: 'applied', schema });
  expect(await runMigration({ command, migrations: undefined })).not.toHaveProperty('schema');
});

test.each([
  ['mysql://app@127.0.0.1/shop', undefined],
  ['file:./dev.db', undefined],
  ['', expect.stringMatching(/only PostgreSQL, and `env` has no such URL.*`connects_to`$/)],
])('a line with the URL "%s" is told of a missing URL only if it may use PostgreSQL', async (URL, why) => {
  expect(spelled(await runMigration({ command: { text: 'true', environment: { URL } } }))).toEqual(why);
});
