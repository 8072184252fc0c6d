/** What the PostgreSQL store does beyond the ports' contracts: unusual data, servers and failures. */
import { execFileSync } from 'node:child_process';
import { chownSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { systemClock } from '../../shared/platform/clock.ts';
import { type OpenOptions, openPostgres } from '../../shared/platform/postgres/database.ts';
import { migrate, readSchemaVersion } from '../../shared/platform/postgres/migrate.ts';
import { postgresObjects } from '../../shared/platform/postgres/objects.ts';
import { schemaSteps } from '../../shared/platform/postgres/schema.ts';
import { postgresTable } from '../../shared/platform/postgres/table.ts';
import { absent, always, equal, present, ResponseLost } from '../../shared/ports/table.ts';
import { isInstalled } from '../support/installed-tools.ts';
import { startProxy } from '../support/postgres/proxy.ts';
import { account } from '../support/postgres/server.ts';
import { type StateServer, startStateServer, unhurried } from '../support/postgres/state-server.ts';

const key = { pk: 'P', sk: 'S' };
const refusal = (text: string) => ({ code: 'STATE_DATABASE', message: expect.stringContaining(text) });
const withRole = (url: string, username: string): string =>
  Object.assign(new URL(url), { username, password: 'secret' }).href;

async function open(url: string, options: Partial<OpenOptions> = {}) {
  const database = await openPostgres(url, { ...unhurried, ...options });
  onTestFinished(database.close);
  return { database, table: postgresTable(database, 'single'), objects: postgresObjects(database, 'single') };
}

async function proxyTo(url: string) {
  const proxy = await startProxy(url);
  onTestFinished(proxy.close);
  return proxy;
}

describe.skipIf(!isInstalled('postgres'))('the PostgreSQL store', () => {
  let server: StateServer;
  beforeAll(async () => {
    server = await startStateServer();
  });
  afterAll(() => server?.close());
  const set = (url: string, setting: string) =>
    server.sql(`ALTER DATABASE ${new URL(url).pathname.slice(1)} SET ${setting}`);

  test('keeps any text, and orders keys by their bytes', async () => {
    const { table, objects } = await open(await server.createDatabase());
    const names = ['k', 'k\0', 'k\0z', 'k\x01', 'k\x01\x02', 'k%', 'kZ', 'k\\', 'k_', 'ka', 'k\uffff', 'k\u{10ffff}x'];
    const text = 'nul \0, half \ud83d, \\u0000';
    for (const sk of names.toReversed()) {
      await table.write({ pk: 'P\0', sk }, { put: { text, set: new Set([text]), repo: '\0', order: sk } }, absent);
      await objects.put(sk, '\ufeff\0', { ifAbsent: true });
    }
    expect((await table.query('P\0', 'k')).map(({ sk }) => sk)).toEqual(names);
    expect((await table.list({ index: 'repo', partition: '\0' })).map(({ sk }) => sk)).toEqual(names);
    expect((await objects.list('k')).versions.map((one) => one.key)).toEqual(names);
    expect(await table.query('P\0', 'k%')).toMatchObject([{ text, set: new Set([text]) }]);
    expect(await table.write({ pk: 'P\0', sk: 'k' }, { delete: true }, equal('text', text))).toHaveProperty('before');
    expect(await objects.get('k\0')).toMatchObject({ body: '\ufeff\0' });
  });

  test('keeps an empty object and one of 12 MB, and lists in pages', async () => {
    const { database, objects } = await open(await server.createDatabase());
    for (const body of ['', 'large ü '.repeat(1_400_000)]) {
      await objects.put(`size ${body.length}`, body, { ifAbsent: true });
      expect((await objects.get(`size ${body.length}`))?.body === body).toBe(true);
    }
    await database.query(
      "INSERT INTO lockkeeper.objects SELECT 'single', 'many', n, n, '', n, '' FROM generate_series(1, 1001) n",
    );
    const { versions, next } = await objects.list('many');
    expect(versions).toHaveLength(1000);
    expect(await objects.list('many', next)).toEqual({ versions: [{ key: 'many', version: '1', at: 1 }] });
  });

  test('a write takes one round trip, and never trusts what it remembers', async () => {
    const url = await server.createDatabase();
    const proxy = await proxyTo(url);
    const [{ table }, { table: other }] = [await open(proxy.url), await open(url)];
    const before = proxy.roundTrips();
    await table.write(key, { put: { n: 1 } }, absent);
    await table.write(key, { set: { n: 2 } }, equal('n', 1));
    expect(proxy.roundTrips() - before).toBe(2);

    await other.write(key, { set: { n: 3 } }, present);
    expect(await table.write(key, { set: { n: 0 } }, equal('n', 2))).toEqual({ applied: false });
    await other.write(key, { set: { n: 4, theirs: true } }, present);
    expect(await table.write(key, { set: { n: 5 } }, equal('n', 4))).toMatchObject({ applied: true });
    expect(await other.get(key)).toEqual({ ...key, n: 5, theirs: true });
  });

  test('flushes a commit even if the database would not', async () => {
    const url = await server.createDatabase();
    await set(url, 'synchronous_commit = off');
    const { database } = await open(url);
    const show = "SELECT current_setting('synchronous_commit') AS flush";
    expect(await database.query(show)).toEqual([{ flush: 'off' }]);
    for (const name of ['items', 'objects'])
      expect(await database.query(`DELETE FROM lockkeeper.${name}; ${show}`)).toEqual([{ flush: 'on' }]);
  });

  test('takes the time from the server', async () => {
    const { database, objects } = await open(await server.createDatabase(), {
      clock: { ...systemClock, now: () => Date.now() - 86_400_000 },
    });
    await objects.put('a', '', { ifAbsent: true });
    const [stored] = await objects.versions('a');
    expect(database.clock.now()).toBeGreaterThan(Number(stored?.at) - 3_600_000);
  });

  describe('the schema', () => {
    test('is created once by many runners, and upgraded once, at any isolation level', async () => {
      const url = await server.createDatabase();
      await set(url, 'default_transaction_isolation = serializable');
      const runners = await Promise.all(Array.from({ length: 12 }, () => open(url)));
      await runners[0]?.table.write(key, { put: {} }, absent);
      const steps = [...schemaSteps, 'ALTER TABLE lockkeeper.items ADD more integer'];
      await Promise.all(runners.map(({ database }) => migrate(database, steps)));
      expect(await server.sql('SELECT pk, more FROM lockkeeper.items', url)).toEqual([{ pk: 'P', more: null }]);
      for (const access of ['read', 'write'] as const)
        await expect(open(url, { access })).rejects.toMatchObject(refusal('A newer Lockkeeper'));
    });

    test('survives a lost answer, and a step that fails changes nothing', async () => {
      const proxy = await proxyTo(await server.createDatabase());
      proxy.loseNext('done', /CREATE SCHEMA/);
      const { database } = await open(proxy.url);
      const steps = [...schemaSteps, 'DROP TABLE lockkeeper.items', 'SELECT 1 / 0'];
      await expect(migrate(database, steps)).rejects.toMatchObject(refusal('division by zero'));
      expect(await readSchemaVersion(database, steps)).toBe(schemaSteps.length);
      expect(await database.query('TABLE lockkeeper.items')).toEqual([]);
    });

    test('is not created by a read, and may be provided empty for a role that cannot create it', async () => {
      const url = await server.createDatabase();
      expect((await open(url, { access: 'read' })).database.hasSchema).toBe(false);
      await server.sql("CREATE ROLE modest LOGIN PASSWORD 'secret'");
      await expect(open(withRole(url, 'modest'))).rejects.toMatchObject(refusal('may not create'));
      await server.sql('CREATE SCHEMA lockkeeper AUTHORIZATION modest', url);
      expect((await open(withRole(url, 'modest'))).database).toMatchObject({ hasSchema: true, side: 'single' });
    });
  });

  describe('refuses', () => {
    test('a wrong password, a read-only database and an encoding that lacks characters', async () => {
      const url = await server.createDatabase();
      await expect(open(withRole(url, 'owner'))).rejects.toMatchObject(refusal('password authentication failed'));
      await set(url, 'default_transaction_read_only = on');
      await expect(open(url)).rejects.toMatchObject(refusal('is read-only'));
      const latin = await server.createDatabase('TEMPLATE template0 ENCODING LATIN1');
      await expect(open(latin)).rejects.toMatchObject(refusal('LATIN1'));
    });

    test('a replica, even to read', async () => {
      const url = await server.createDatabase();
      const signal = join(server.folder, 'standby.signal');
      await server.stop();
      writeFileSync(signal, '');
      await server.start();
      await expect(open(url, { access: 'read' })).rejects.toMatchObject(refusal('read-only replica'));
      await server.stop();
      rmSync(signal);
      await server.start();
    });
  });

  describe('carries on', () => {
    test('after the server has closed its idle connections', async () => {
      const { table } = await open(await server.createDatabase());
      await table.write(key, { put: {} }, absent);
      await server.sql("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'owner'");
      expect(await table.get(key)).toEqual(key);
    });

    test.each(['directly', ...(isInstalled('pgbouncer') ? ['through PgBouncer'] : [])])(
      'after a crash of the server, reached %s',
      async (route) => {
        const direct = await server.createDatabase();
        const url = route === 'directly' ? direct : (await server.startPooler())(direct);
        const { table } = await open(url);
        await table.write(key, { put: {} }, absent);
        await server.stop('immediate');
        const [read, late] = await Promise.all([table.get(key), open(url), server.start()]);
        expect(read).toEqual(key);
        expect(await late.table.write(key, { delete: true }, present)).toMatchObject({ applied: true });
      },
    );

    test('with the one connection that its role may have', async () => {
      const url = await server.createDatabase();
      await server.sql("CREATE ROLE limited LOGIN PASSWORD 'secret' CONNECTION LIMIT 1 IN ROLE owner");
      const { table } = await open(withRole(url, 'limited'));
      await Promise.all([...'abcdef'].map((sk) => table.write({ pk: 'P', sk }, { put: {} }, always)));
      expect(await table.query('P', '')).toHaveLength(6);
    });

    test('when a connection goes silent: a read is repeated, and a write is reported as lost', async () => {
      const proxy = await proxyTo(await server.createDatabase());
      const { database, table } = await open(proxy.url, { timeouts: { ...unhurried.timeouts, silence: 500 } });
      proxy.loseNext('silent', /FROM lockkeeper.items/);
      expect(await table.get(key)).toBeUndefined();
      proxy.loseNext('silent', /DELETE/);
      const lost = database.write('DELETE FROM lockkeeper.items', [], Date.now() + 1_000);
      // A machine that stalls for the whole second does not send it at all.
      await expect(lost).rejects.toSatisfy((error) => error instanceof ResponseLost || /in time/.test(String(error)));
    });
  });

  test('never sends a write after its deadline', async () => {
    const { database, table } = await open(await server.createDatabase());
    await table.write(key, { put: {} }, absent);
    const late = database.write('DELETE FROM lockkeeper.items', [], Date.now() - 1);
    await expect(late).rejects.toMatchObject({ code: 'STORE_UNREACHABLE' });
    expect(await table.get(key)).toEqual(key);
  });

  test('checks the server’s certificate and its name, unless the URL says not to [SEC-403]', async () => {
    const url = await server.createDatabase();
    const request = 'req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=test -out server.crt';
    const more = '-keyout server.key -addext subjectAltName=DNS:localhost';
    execFileSync('openssl', `${request} ${more}`.split(' '), { cwd: server.folder, stdio: 'pipe' });
    if (account) chownSync(join(server.folder, 'server.key'), account.uid, account.gid);
    await server.sql('ALTER SYSTEM SET ssl = on');
    await server.stop();
    await server.start();
    const root = `sslrootcert=${join(server.folder, 'server.crt')}`;
    const named = url.replace('127.0.0.1', 'localhost');

    await expect(open(`${named}?sslmode=require`)).rejects.toMatchObject({
      ...refusal('self-signed'),
      problem: { hint: expect.stringContaining('sslrootcert') },
    });
    await expect(open(`${url}?sslmode=require&${root}`)).rejects.toMatchObject(refusal('does not match'));
    await expect(open(`${url}?${root}.gone`)).rejects.toMatchObject(refusal('Cannot read'));
    for (const good of [
      `${named}?sslmode=require&channel_binding=require&${root}`,
      `${url}?sslmode=verify-ca&${root}`,
      `${url}?sslmode=no-verify`,
    ]) {
      const { database } = await open(good);
      expect(await database.query('SELECT ssl FROM pg_stat_ssl WHERE pid = pg_backend_pid()')).toEqual([{ ssl: true }]);
    }
  });
});
