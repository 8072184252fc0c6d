import { createRequire } from 'node:module';
import { rootCertificates } from 'node:tls';
import { Client } from 'pg';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { stackResult } from '../../../../shared/iac/jobs/outcome-codec.ts';
import { sha256 } from '../../../../shared/json/sha256.ts';
import { parseAddress } from '../../../../shared/platform/postgres/address.ts';
import { readHistory } from '../../../../shared/platform/postgres/read-history.ts';
import { lacksPostgres, type PostgresSim, query, startPostgresSim } from '../../../../test/support/postgres/neon.ts';
import { openTlsFront } from '../../../../test/support/postgres/tls-front.ts';
import { openJobFixture } from '../../job.fixture.ts';

const pg = createRequire(import.meta.url).resolve('pg');
const connect = `const client = new (require('${pg}').Client)(process.env.URL); client.connect().catch(() => {}).then(() => client.end())`;
const failAfterSql = `const client = new (require('${pg}').Client)(process.env.URL); client.connect().then(() => client.query(process.env.SQL)).catch(() => {}).then(() => process.exit(1))`;
const python = 'from django.db import migrations';
const drizzle = {
  'a/migrations/meta/_journal.json': JSON.stringify({
    entries: [1, 2, 3, 4].map((when) => ({ when, tag: `${when}` })),
  }),
  ...Object.fromEntries([1, 2, 3, 4].map((tag) => [`a/migrations/${tag}.sql`, `SELECT ${tag}`])),
};
const alembic = {
  'a/migrations/a.py': 'revision = "a"\ndown_revision = None',
  'a/migrations/b.py': 'revision = "b"\ndown_revision = "a"',
};
const plain = { 'a/migrations/001_a.sql': '', 'a/migrations/002_b.sql': '' };
const scripts = { 'a/migrations/1_a.ts': '', 'a/migrations/2_b.ts': '', 'b/migrations/1_other_tool.sql': '' };

describe.skipIf(lacksPostgres('the check of history tables'))('after a migration', () => {
  let sim: PostgresSim;
  beforeAll(async () => {
    sim = await startPostgresSim();
  });
  afterAll(() => sim.stop());

  async function run(files: Record<string, string>, url: string, more = {}, tool = '', script = connect) {
    const jobs = openJobFixture();
    const work = {
      format: 1,
      tool: 'command',
      do: 'run',
      root: { path: '.' },
      source: await jobs.source(files),
      variables: {},
      secretVariables: [],
      environment: {},
      command: { text: ['node', '-e', script, tool], environment: { URL: url, ...more } },
      connectsTo: ['URL'],
      migrations: ['*/migrations'],
      outputs: {},
      mask: [],
      timeoutMs: 60_000,
    } as const;
    const outcome = await jobs.run(work, stackResult);
    expect(JSON.stringify(outcome)).not.toContain('CANARY');
    return outcome;
  }

  test.each([
    [
      'Drizzle, with a baseline and a corrected time',
      drizzle,
      `(id, hash, created_at) AS VALUES (1, 'CANARY', 2), (2, '${sha256('SELECT 3')}', 99)`,
      'a/migrations/4.sql',
    ],
    [
      'Knex, which ran compiled files',
      scripts,
      "(id, name, batch, migration_time) AS VALUES (1, '1_a.js', 1, now())",
      'a/migrations/2_b.ts',
    ],
    [
      'goose, after a rollback',
      plain,
      '(id, version_id, is_applied, tstamp) AS VALUES (1, 1, true, now()), (2, 2, true, now()), (3, 2, false, now())',
      'a/migrations/002_b.sql',
    ],
    ['Supabase', plain, "(version, statements) AS VALUES ('001', 'CANARY')", 'a/migrations/002_b.sql'],
    [
      'Prisma, after a failure',
      { 'a/migrations/1_a/migration.sql': '', 'a/migrations/2_b/migration.sql': '' },
      "(migration_name, finished_at, rolled_back_at) AS VALUES ('1_a', now(), null), ('2_b', null, now())",
      'a/migrations/2_b/migration.sql',
    ],
    ['Alembic', alembic, "(version_num) AS VALUES ('a')", 'a/migrations/b.py'],
    ['node-pg-migrate', scripts, "(id, name, run_on) AS VALUES (1, '2_b', now())", 'a/migrations/1_a.ts'],
    [
      'Django, with a labelled app',
      {
        'a/apps.py': '  label = "shop"',
        'a/migrations/0001_initial.py': python,
        'b/migrations/0001_initial.py': python,
      },
      "(id, app, name, applied) AS VALUES (1, 'shop', '0001_initial', now())",
      'b/migrations/0001_initial.py',
    ],
  ])('the job names what the table of %s lacks [SEC-965]', async (_, files, table, path) => {
    await query(sim.urlOf('main'), `DROP TABLE IF EXISTS "Own name"; CREATE TABLE "Own name" ${table}`);
    expect(await run(files, sim.urlOf('main'))).toMatchObject({ did: 'applied', unrecorded: [path] });
  });

  test('only a table that knows every folder confirms a run', async () => {
    const table = "(id, name, run_on) AS VALUES (1, '1_a', now()), (2, '2_b', now())";
    await query(sim.urlOf('main'), `DROP TABLE IF EXISTS "Own name"; CREATE TABLE "Own name" ${table}`);
    expect(await run({ 'a/migrations/1_a.ts': '' }, sim.urlOf('main'))).toMatchObject({ unrecorded: [] });
    const outcome = await run(scripts, sim.urlOf('main'));
    expect(outcome).not.toHaveProperty('unrecorded');
    expect(JSON.stringify(outcome)).toContain('no migration table that lists b/migrations/1_other_tool.sql');
  });

  test('the job names what was already recorded when the command started', async () => {
    const table = "(id, name, run_on) AS VALUES (1, '1_a', now() - interval '1 h'), (2, '2_b', now() + interval '1 h')";
    await query(sim.urlOf('main'), `DROP TABLE IF EXISTS "Own name"; CREATE TABLE "Own name" ${table}`);
    expect(await run(scripts, sim.urlOf('main'))).toMatchObject({ recordedEarlier: ['a/migrations/1_a.ts'] });
  });

  test.each([
    ['alembic', alembic, "(version_num) AS VALUES ('a')", 'a/migrations/a.py'],
    ['supabase db', plain, "(version, statements) AS VALUES ('001', '')", 'a/migrations/001_a.sql'],
  ])('the job reads the table before `%s`, which records no time', async (tool, files, table, path) => {
    await query(sim.urlOf('main'), `DROP TABLE IF EXISTS "Own name"; CREATE TABLE "Own name" ${table}`);
    expect(await run(files, sim.urlOf('main'), {}, tool)).toMatchObject({ recordedEarlier: [path] });
  });

  test('the job warns if Alembic is at a revision that the commit lacks', async () => {
    const table = "(version_num) AS VALUES ('CANARY')";
    await query(sim.urlOf('main'), `DROP TABLE IF EXISTS "Own name"; CREATE TABLE "Own name" ${table}`);
    expect(JSON.stringify(await run(alembic, sim.urlOf('main')))).toContain('that this commit lacks');
    await query(sim.urlOf('main'), 'DROP TABLE "Own name"');
  });

  test('a Drizzle row with another hash was there before', async () => {
    const table = `(id, hash, created_at) AS VALUES (1, '${sha256('SELECT 3')}', 3), (2, 'CANARY', 4)`;
    await query(sim.urlOf('main'), `DROP TABLE IF EXISTS "Own name"; CREATE TABLE "Own name" ${table}`);
    expect(await run(drizzle, sim.urlOf('main'))).toMatchObject({ recordedEarlier: ['a/migrations/4.sql'] });
  });

  test.each([
    ['"SequelizeMeta"', "(name) AS VALUES ('1_a.js'), ('CANARY')"],
    ['migrations', "(id, timestamp, name) AS VALUES (1, 1, 'A1700000000001')"],
    ['kysely_migration', "(name, timestamp) AS VALUES ('1_a', '2020-01-01T00:00:00.000Z')"],
    ['flyway_schema_history', "(script, success) AS VALUES ('1_a.sql', true), ('2_b.sql', false)"],
    ['_migrations', "(entry, filename) AS VALUES (1, 'a/migrations/1_a.up.sql'), (2, null)"],
  ])('the job reads another tool’s table %s before and after the command', async (name, rows) => {
    const url = sim.urlOf('main');
    await query(url, `DROP TABLE IF EXISTS "Own name"; CREATE TABLE ${name} ${rows}`);
    const outcome = await run({ 'a/migrations/1_a.ts': 'class A1700000000001 {}', 'a/migrations/2_b.ts': '' }, url);
    await query(url, `DROP TABLE ${name}`);
    expect(outcome).toMatchObject({ recordedEarlier: ['a/migrations/1_a.ts'], unrecorded: ['a/migrations/2_b.ts'] });
  });

  test.each([
    ['pgmigrations', scripts, '(id, name, run_on)', "(1, '1_a', now())", "(2, '2_b', now())", 'a/migrations/2_b.ts'],
    ['schema_migrations', plain, '(version)', "('001')", "('002')", 'a/migrations/002_b.sql'],
    ['alembic_version', alembic, '(version_num)', "('a')", "('b')", 'a/migrations/b.py'],
  ])('the job names what one tenant’s %s lacks, but not the tenant', async (name, files, columns, one, two, path) => {
    const url = sim.urlOf('main');
    const create = (schema: string, rows: string) =>
      `CREATE SCHEMA ${schema}; CREATE TABLE ${schema}.${name} ${columns} AS VALUES ${rows};`;
    await query(url, `${create('ahead', `${one}, ${two}`)} ${create('"CANARY.Inc"', one)}`);
    const outcome = await run(files, url);
    await query(url, `INSERT INTO "CANARY.Inc".${name} VALUES ${two}`);
    const caughtUp = await run(files, url);
    await query(url, 'DROP SCHEMA ahead, "CANARY.Inc" CASCADE');
    expect(outcome).toMatchObject({ lagging: [path] });
    expect(caughtUp).not.toHaveProperty('lagging');
  });

  test.each([
    ['one tenant’s table', 'goose_db_version', ['a/migrations/002_b.sql']],
    ['another app’s table', 'other_versions', undefined],
  ])('a version that %s had before the command', async (_, name, expected) => {
    const url = sim.urlOf('main');
    const create = (table: string, age: string) =>
      `CREATE TABLE ${table} (id, version_id, is_applied, tstamp) AS VALUES (1, 2, true, now() - interval '${age}');`;
    await query(url, `CREATE SCHEMA s; ${create('goose_db_version', '-1 h')} ${create(`s.${name}`, '1 h')}`);
    const outcome = await run({ 'a/migrations/002_b.sql': '' }, url);
    await query(url, 'DROP SCHEMA s CASCADE; DROP TABLE goose_db_version');
    expect(outcome).toMatchObject({ unrecorded: [] });
    expect('recordedEarlier' in outcome ? outcome.recordedEarlier : undefined).toEqual(expected);
  });

  test('an application’s long table is left out, although it is named like a tool’s', async () => {
    const url = sim.urlOf('main');
    await query(url, 'CREATE TABLE bird_migrations (name) AS SELECT generate_series(1, 50000)');
    const history = await readHistory(parseAddress(url), new AbortController().signal);
    await query(url, 'DROP TABLE bird_migrations');
    expect(history.map(({ name }) => name)).not.toContain('bird_migrations');
  });

  test('a table with only a version counts if it is named like Rails’s', async () => {
    const url = sim.urlOf('main');
    await query(url, `DROP TABLE IF EXISTS "Own name"; CREATE TABLE "Own name" (version) AS VALUES ('1')`);
    expect(await run(plain, url)).not.toHaveProperty('unrecorded');
    await query(url, 'ALTER TABLE "Own name" RENAME TO schema_migrations');
    expect(await run(plain, url)).toMatchObject({ unrecorded: ['a/migrations/002_b.sql'] });
    await query(url, 'DROP TABLE schema_migrations');
  });

  test.each([
    ['-- +goose Up', '(id, version_id, is_applied, tstamp) AS VALUES (1, 0, true, now())'],
    ['-- migrate:up', '(version text)'],
  ])('a file with `%s` is missed although the table has none of its folder', async (text, table) => {
    const url = sim.urlOf('main');
    await query(url, `CREATE TABLE own_migrations ${table}`);
    const outcome = await run({ 'a/migrations/7_a.sql': text }, url);
    await query(url, 'DROP TABLE own_migrations');
    expect(outcome).toMatchObject({ unrecorded: ['a/migrations/7_a.sql'] });
  });

  const first = "BEGIN; ALTER TABLE plants ADD a int; INSERT INTO own_migrations VALUES ('001'); COMMIT;";
  const alterPlants = '-- +goose NO TRANSACTION\nALTER TABLE "plants" ADD b int;';
  const second = ['a/migrations/002_b.sql'];
  test.each<[string, string, string[], string[], string?]>([
    ['rolled back', 'ALTER TABLE plants ADD a int;', Object.keys(plain), []],
    ['completed the first file in two commits', `DELETE FROM plants; COMMIT; ${first}`, second, []],
    ['changed rows after the first file', `${first} DELETE FROM plants; COMMIT;`, [], second],
    ['half applied a file', `${first} ALTER TABLE plants ADD b int; COMMIT;`, [], [], alterPlants],
    ['made an index without a name', `${first} CREATE INDEX ON plants (a); COMMIT;`, [], [], alterPlants],
    ['made a table in another step', `${first} CREATE TABLE cache (b int); COMMIT;`, [], second, alterPlants],
    ['may not have begun that file', `${first} DELETE FROM plants; COMMIT;`, [], second, '-- +goose NO TRANSACTION'],
    [
      'made only a temporary table',
      `${first} CREATE TEMP TABLE t (a text); COMMIT;`,
      [],
      second,
      '-- +goose NO TRANSACTION',
    ],
    ['recorded nothing', 'ALTER TABLE plants ADD b int; COMMIT;', [], ['a/migrations/001_a.sql'], alterPlants],
    ['may have run either file', 'ALTER TABLE plants ADD b int; COMMIT;', [], Object.keys(plain), 'ALTER TABLE plants'],
    ['may have set a sequence', first, [], second, "SELECT setval('ids', 1)"],
  ])('the job names what a failed command did not run, if it %s', async (_, sql, notRun, unfinished, text = '') => {
    const url = sim.urlOf('main');
    await query(url, "CREATE TABLE own_migrations (version text); CREATE TABLE plants AS VALUES ('CANARY')");
    const outcome = await run(
      { ...plain, 'a/migrations/002_b.sql': text },
      url,
      { SQL: `${sql} SELECT 1 / 0` },
      '',
      failAfterSql,
    );
    await query(url, 'DROP TABLE own_migrations, plants');
    const recorded = sql.includes(first) ? ['a/migrations/001_a.sql'] : [];
    expect(outcome).toMatchObject({ migrations: { notRun, unfinished, recorded } });
  });

  test('a version’s row does not count for a second file with that version', async () => {
    const url = sim.urlOf('main');
    const files = { 'a/migrations/001_a.sql': '-- migrate:up', 'a/migrations/001_b.sql': '-- migrate:up' };
    await query(url, "CREATE TABLE own_migrations (version text); CREATE TABLE plants AS VALUES ('CANARY')");
    const outcome = await run(files, url, { SQL: `${first} SELECT 1 / 0` }, '', failAfterSql);
    await query(url, 'DROP TABLE own_migrations, plants');
    expect(outcome).toMatchObject({
      migrations: { notRun: ['a/migrations/001_b.sql'], recorded: ['a/migrations/001_a.sql'] },
    });
  });

  test('a file that ran by hand is remembered, although the failed command committed nothing', async () => {
    const url = sim.urlOf('main');
    await query(url, "CREATE TABLE own_migrations (version) AS VALUES ('001')");
    const outcome = await run(plain, url, { SQL: 'SELECT 1' }, '', failAfterSql);
    await query(url, 'DROP TABLE own_migrations');
    expect(outcome).toMatchObject({ migrations: { notRun: second, unfinished: ['a/migrations/001_a.sql'] } });
  });

  test('a row does not show that a file with two up blocks is complete', async () => {
    const url = sim.urlOf('main');
    const files = { 'a/migrations/001_a.sql': '-- migrate:up\n-- migrate:down\n'.repeat(2) };
    const outcome = await run(
      files,
      url,
      { SQL: "CREATE TABLE own_migrations (version) AS VALUES ('001')" },
      '',
      failAfterSql,
    );
    await query(url, 'DROP TABLE own_migrations');
    expect(outcome).toMatchObject({ migrations: { notRun: [], unfinished: [], recorded: [] } });
  });

  test('a command that fails on a refused password has probably run nothing', async () => {
    const { href } = Object.assign(new URL(sim.urlOf('main')), { password: 'CANARY' });
    expect(await run(plain, href, {}, '', failAfterSql)).toMatchObject({
      migrations: { unfinished: Object.keys(plain) },
    });
  });

  test('a parent’s history has the rolled-back version that goose would skip', async () => {
    const url = sim.urlOf('main');
    await query(url, 'CREATE TABLE versions (id, version_id, is_applied, tstamp) AS VALUES (1, 3, false, now())');
    const history = await readHistory(parseAddress(url), new AbortController().signal);
    await query(url, 'DROP TABLE versions');
    expect(history.find(({ name }) => name === 'versions')?.keys.has('3')).toBe(true);
  });

  test('each table has its own rows, and a backup is not read', async () => {
    const url = sim.urlOf('main');
    await query(
      url,
      "CREATE TABLE migrations (version) AS VALUES ('1'); CREATE TABLE migrations_bak (version) AS VALUES ('2'); CREATE TABLE other_migrations (version) AS VALUES ('1'), ('3')",
    );
    const history = await readHistory(parseAddress(url), new AbortController().signal);
    await query(url, 'DROP TABLE migrations, migrations_bak, other_migrations');
    const found = history
      .filter(({ tool }) => tool === 'rails')
      .map(({ name, keys }) => [name, Object.fromEntries(keys)]);
    expect(Object.fromEntries(found)).toEqual({ migrations: { 1: false }, other_migrations: { 1: false, 3: false } });
  });

  test('a write that is still open may be the failed command’s', async () => {
    const other = new Client(sim.urlOf('main'));
    await other.connect();
    await other.query('BEGIN; CREATE TABLE late ()');
    const outcome = await run(plain, sim.urlOf('main'), { SQL: 'SELECT 1' }, '', failAfterSql).finally(() =>
      other.end(),
    );
    expect(outcome).toMatchObject({ migrations: { notRun: [] } });
  });

  test('Alembic’s table may have more columns', async () => {
    await query(sim.urlOf('main'), "CREATE TABLE alembic_version (version_num, at) AS VALUES ('a', now())");
    expect(await run(alembic, sim.urlOf('main'))).toMatchObject({ unrecorded: ['a/migrations/b.py'] });
  });

  test('a table that cannot be read is a warning', async () => {
    const url = Object.assign(new URL(sim.urlOf('main')), { username: 'nobody', password: 'CANARY' });
    expect(await run(scripts, url.href)).toMatchObject({
      did: 'applied',
      warnings: [{ message: expect.stringContaining('could not read') }],
    });
  });

  test('a table that is too long to read is a warning', async () => {
    const rows = 'SELECT n AS id, n::text AS name, now() AS run_on FROM generate_series(1, 50000) n';
    await query(sim.urlOf('main'), `DROP TABLE IF EXISTS "Own name"; CREATE TABLE "Own name" AS ${rows}`);
    expect(await run(scripts, sim.urlOf('main'))).toMatchObject({
      warnings: [{ message: expect.stringContaining('too many rows') }],
    });
  });

  test('the job trusts a private authority only if the line names it', async () => {
    const { username, password, pathname, searchParams, href } = new URL(sim.urlOf('main'));
    await query(
      href,
      `DROP TABLE IF EXISTS "Own name"; CREATE TABLE "Own name" (id, name, run_on) AS VALUES (1, '1_a', now())`,
    );
    const { port, authority } = await openTlsFront(() => searchParams.get('host') ?? '');
    const url = `postgresql://${username}:${password}@localhost:${port}${pathname}?sslmode=require`;
    const files = { ...scripts, 'ca.pem': authority };
    const read = { unrecorded: ['a/migrations/2_b.ts'] };
    expect(await run(files, url)).toMatchObject({ warnings: [{ message: expect.stringContaining('PGSSLROOTCERT') }] });
    expect(await run(files, url, { PGSSLROOTCERT: 'ca.pem' })).toMatchObject(read);
    const added = { NODE_EXTRA_CA_CERTS: 'ca.pem' };
    expect(await run(files, url, added)).toMatchObject(read);
    const withOther = { ...files, 'other.pem': rootCertificates[0] ?? '' };
    expect(await run(withOther, url, { ...added, PGSSLROOTCERT: 'other.pem' })).not.toMatchObject(read);
    expect(await run(files, `${url}&sslrootcert=ca.pem`)).toMatchObject(read);
  });
});
