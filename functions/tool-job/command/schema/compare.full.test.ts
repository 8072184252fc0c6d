/** What each kind of migration reads as, on a real server. To try another version, put its `postgres` first on the PATH. */

import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { isLoss } from '../../../../shared/model/schema/difference.ts';
import { parseAddress } from '../../../../shared/platform/postgres/address.ts';
import { readAfter, readBefore } from '../../../../shared/platform/postgres/catalog/snapshot.ts';
import { lacksPostgres, query } from '../../../../test/support/postgres/neon.ts';
import { openServers, type Servers } from '../../../../test/support/postgres/server.ts';
import { capChanges } from './cap.ts';
import { compareCatalogs } from './compare.ts';
import { spell } from './schema.fixture.ts';

const users = `
  CREATE TABLE users (id serial PRIMARY KEY, name varchar(50) DEFAULT 'CANARY' CHECK (name <> 'CANARY!'), age integer, legacy text);
  CREATE INDEX by_age ON users (age); CREATE INDEX by_name ON users (name);
  INSERT INTO users (age) SELECT generate_series(1, 300)`;

const billing = `
  CREATE SCHEMA billing; CREATE TABLE billing.invoices (id serial PRIMARY KEY, total integer); CREATE INDEX ON billing.invoices (total);
  CREATE TABLE billing.plans (id integer GENERATED ALWAYS AS IDENTITY);
  INSERT INTO billing.invoices (total) SELECT generate_series(1, 20); INSERT INTO billing.plans DEFAULT VALUES`;

const trigger = "CREATE FUNCTION touch() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NEW; END'";

const events = `
  CREATE TABLE events (day integer, kind integer, note text) PARTITION BY RANGE (day);
  CREATE TABLE old PARTITION OF events FOR VALUES FROM (0) TO (100);
  CREATE TABLE new PARTITION OF events FOR VALUES FROM (100) TO (900) PARTITION BY HASH (day);
  CREATE TABLE new_0 PARTITION OF new FOR VALUES WITH (MODULUS 2, REMAINDER 0);
  CREATE TABLE new_1 PARTITION OF new FOR VALUES WITH (MODULUS 2, REMAINDER 1);
  INSERT INTO events SELECT generate_series(0, 249); ${trigger}`;

const cities = `
  CREATE TABLE cities (name text, size integer); CREATE TABLE capitals (state text) INHERITS (cities);
  INSERT INTO cities SELECT '', generate_series(1, 7); INSERT INTO capitals SELECT '', generate_series(1, 3)`;

const role = "CREATE TYPE role AS ENUM ('CANARY'); CREATE TABLE members (role role)";

/** A title, the schema before, the migration's statements, and its changes. */
type Case = [string, string, string | string[], string[]];

const tables: Case[] = [
  ['nothing', users, 'SELECT 1', []],
  ['rows and statistics', users, ['DELETE FROM users WHERE age > 9', 'VACUUM ANALYZE users'], []],
  ['a dropped column', users, 'ALTER TABLE users DROP legacy', ['dropped column users.legacy (300)']],
  [
    'a column dropped by computed SQL',
    users,
    "DO $$ BEGIN EXECUTE 'ALTER TABLE users DR' || 'OP legacy'; END $$",
    ['dropped column users.legacy (300)'],
  ],
  ['a dropped table', users, 'DROP TABLE users', ['dropped table users (300)']],
  ['a new table', '', users, ['added table users']],
  [
    'a dropped schema',
    billing,
    'DROP SCHEMA billing CASCADE',
    ['dropped table billing.invoices (20)', 'dropped table billing.plans (1)', 'dropped schema billing'],
  ],
  ['an emptied schema', users, 'DROP SCHEMA public CASCADE; CREATE SCHEMA public', ['dropped table users (300)']],
  ['a renamed table', users, 'ALTER TABLE users RENAME TO people', ['renamed table people from users (300)']],
  [
    'two columns that swap names',
    users,
    'ALTER TABLE users RENAME age TO x; ALTER TABLE users RENAME legacy TO age; ALTER TABLE users RENAME x TO legacy',
    ['renamed column users.age from users.legacy (300)', 'renamed column users.legacy from users.age (300)'],
  ],
  ['a renamed schema', billing, 'ALTER SCHEMA billing RENAME TO sales', ['renamed schema sales from billing']],
  [
    'a moved table',
    billing,
    'ALTER TABLE billing.invoices SET SCHEMA public',
    ['renamed table invoices from billing.invoices (20)'],
  ],
  [
    'a column that is dropped and added again',
    users,
    'ALTER TABLE users DROP legacy, ADD legacy text',
    ['dropped column users.legacy (300)', 'added column users.legacy (300)'],
  ],
  [
    'a table that its copy replaces',
    users,
    'CREATE TABLE copy AS TABLE users; DROP TABLE users; ALTER TABLE copy RENAME TO users',
    ['dropped table users (300)', 'added table users'],
  ],
  [
    'a wider integer',
    users,
    'ALTER TABLE users ALTER age TYPE bigint, ALTER id TYPE bigint; ALTER TABLE users RENAME TO people',
    [
      'rewritten table people (300)',
      'retyped column people.age from integer to bigint (300)',
      'retyped column people.id from integer to bigint (300)',
      'renamed table people from users (300)',
    ],
  ],
  [
    'a longer varchar',
    users,
    'ALTER TABLE users ALTER name TYPE varchar(100)',
    ['retyped column users.name from character varying(50) to character varying(100) (300)'],
  ],
  [
    'a new column with a volatile default',
    users,
    'ALTER TABLE users ADD number serial',
    ['rewritten table users (300)', 'added column users.number (300)'],
  ],
  ['TRUNCATE', users, 'TRUNCATE users', ['emptied table users (300)']],
  ['TRUNCATE and new rows', users, 'TRUNCATE users; INSERT INTO users DEFAULT VALUES', ['emptied table users (300)']],
  [
    'TRUNCATE and a new column',
    users,
    'TRUNCATE users; ALTER TABLE users ADD team integer NOT NULL; ANALYZE users',
    ['emptied table users (300)', 'added column users.team (300)'],
  ],
  ['TRUNCATE of an empty table', 'CREATE TABLE a (id integer PRIMARY KEY)', 'TRUNCATE a', ['emptied table a (0)']],
  [
    'a rewrite of an empty table',
    'CREATE TABLE a (id integer)',
    'ALTER TABLE a ALTER id TYPE bigint',
    ['rewritten table a (0)', 'retyped column a.id from integer to bigint'],
  ],
  [
    'a rewrite that keeps the type, without an index',
    'CREATE TABLE a AS SELECT 1 AS id',
    'ALTER TABLE a ALTER id TYPE integer USING id + 1',
    ['rewritten table a (1)'],
  ],
  ['VACUUM FULL', users, ['UPDATE users SET age = 1', 'VACUUM FULL users'], ['rewritten table users (300)']],
  ['CLUSTER', users, 'CLUSTER users USING by_age', ['rewritten table users (300)']],
  ['SET NOT NULL', users, 'ALTER TABLE users ALTER age SET NOT NULL', ['altered column users.age not-null (300)']],
  [
    'DROP NOT NULL',
    'CREATE TABLE a (id integer NOT NULL)',
    'ALTER TABLE a ALTER id DROP NOT NULL',
    ['altered column a.id nullable'],
  ],
  [
    'defaults',
    users,
    "ALTER TABLE users ALTER name SET DEFAULT 'CANARY 2', ALTER age SET DEFAULT 7, ALTER id DROP DEFAULT",
    ['age', 'id', 'name'].map((column) => `altered column users.${column} default (300)`),
  ],
  ['row security', users, 'ALTER TABLE users ENABLE ROW LEVEL SECURITY', ['altered table users definition (300)']],
];

const otherObjects: Case[] = [
  [
    'indexes',
    users,
    'DROP INDEX by_age; ALTER INDEX by_name RENAME TO names; CREATE INDEX partial ON users (id) WHERE legacy = $$CANARY$$',
    ['renamed index users.names from users.by_name', 'dropped index users.by_age', 'added index users.partial'],
  ],
  [
    'another operator class',
    users,
    'DROP INDEX by_name; CREATE INDEX by_name ON users (name text_pattern_ops)',
    ['altered index users.by_name definition'],
  ],
  [
    'an index that is not valid',
    events,
    'CREATE INDEX by_kind ON ONLY events (kind)',
    ['altered index events.by_kind invalid'],
  ],
  ['a rebuilt index', users, 'REINDEX TABLE CONCURRENTLY users', []],
  [
    'an index that becomes unique',
    users,
    'DROP INDEX by_age; CREATE UNIQUE INDEX by_age ON users (age)',
    ['altered index users.by_age definition'],
  ],
  [
    'constraints',
    users,
    `ALTER TABLE users DROP CONSTRAINT users_pkey, ADD CONSTRAINT one UNIQUE (age), DROP CONSTRAINT users_name_check,
      ADD CONSTRAINT users_name_check CHECK (name <> 'CANARY?'); ALTER TABLE users ADD CONSTRAINT boss FOREIGN KEY (id) REFERENCES users (age)`,
    [
      'dropped constraint users.users_pkey',
      'altered constraint users.users_name_check definition',
      'added constraint users.boss',
      'added constraint users.one',
    ],
  ],
  [
    'views',
    `${users}; CREATE VIEW a AS SELECT 'CANARY' AS x; CREATE VIEW same AS SELECT id FROM users; CREATE MATERIALIZED VIEW m AS TABLE users;
      CREATE MATERIALIZED VIEW gone AS TABLE users; CREATE INDEX ON gone (id)`,
    `CREATE OR REPLACE VIEW a AS SELECT 'CANARY 2' AS x; DROP VIEW same; CREATE VIEW same AS SELECT id FROM users;
      REFRESH MATERIALIZED VIEW m; DROP MATERIALIZED VIEW gone; CREATE VIEW b AS TABLE a`,
    ['dropped view gone', 'altered view a definition', 'added view b'],
  ],
  ['a new label', role, "ALTER TYPE role ADD VALUE 'CANARY 2'", ['altered type role definition']],
  ['a renamed type', role, 'ALTER TYPE role RENAME TO rank', ['renamed type rank from role']],
  [
    'an enum that another replaces',
    role,
    `CREATE TYPE next AS ENUM ('CANARY 2'); ALTER TABLE members ALTER role TYPE next USING role::text::next;
      DROP TYPE role; ALTER TYPE next RENAME TO role`,
    ['rewritten table members (0)', 'altered column members.role definition', 'altered type role definition'],
  ],
  [
    'a column that a type takes with it',
    role,
    'DROP TYPE role CASCADE',
    ['dropped column members.role (0)', 'dropped type role'],
  ],
  [
    'domains, ranges and composite types',
    'CREATE DOMAIN mail AS text; CREATE TYPE pair AS (a integer)',
    `ALTER DOMAIN mail SET NOT NULL; ALTER DOMAIN mail ADD CONSTRAINT at CHECK (VALUE <> 'CANARY'); ALTER TYPE pair ADD ATTRIBUTE b text;
      CREATE DOMAIN age AS integer CHECK (VALUE > 0); CREATE TYPE span AS RANGE (subtype = float8)`,
    [
      'altered type mail definition',
      'altered type pair definition',
      'added type age',
      'added constraint mail.at',
      'added type span',
    ],
  ],
  [
    'sequences',
    "CREATE SEQUENCE a; CREATE SEQUENCE b; CREATE SEQUENCE used; SELECT nextval('b')",
    "ALTER SEQUENCE a INCREMENT 2; DROP SEQUENCE b; CREATE SEQUENCE b; SELECT setval('used', 9)",
    ['dropped sequence b', 'altered sequence a definition', 'added sequence b'],
  ],
  [
    'functions',
    `${role}; CREATE FUNCTION f(a role) RETURNS text LANGUAGE sql AS $$ SELECT 'CANARY' $$`,
    `CREATE OR REPLACE FUNCTION f(a role) RETURNS text LANGUAGE sql AS $$ SELECT 'CANARY 2' $$;
      CREATE PROCEDURE f(a text DEFAULT 'CANARY', b role[] DEFAULT NULL) LANGUAGE sql AS ''`,
    ['altered function f(role) definition', 'added function f(text, role[])'],
  ],
  [
    'the renamed type of an argument',
    `${role}; CREATE FUNCTION f(a role) RETURNS integer LANGUAGE sql AS 'SELECT 1'`,
    'ALTER TYPE role RENAME TO rank',
    ['renamed type rank from role'],
  ],
  [
    'triggers and policies',
    `${users}; ${trigger}; CREATE TRIGGER a BEFORE UPDATE ON users EXECUTE FUNCTION touch(); CREATE POLICY own ON users USING (name = 'CANARY')`,
    `ALTER TABLE users DISABLE TRIGGER a; CREATE CONSTRAINT TRIGGER b AFTER INSERT ON users FOR EACH ROW EXECUTE FUNCTION touch('CANARY');
      ALTER POLICY own ON users USING (name = 'CANARY 2')`,
    ['altered trigger users.a definition', 'altered policy users.own definition', 'added trigger users.b'],
  ],
  [
    'extensions',
    'CREATE EXTENSION hstore',
    'DROP EXTENSION hstore; CREATE EXTENSION citext',
    ['dropped extension hstore', 'added extension citext'],
  ],
  ['comments and temporary tables', users, "COMMENT ON TABLE users IS 'CANARY'; CREATE TEMP TABLE t (id serial)", []],
  [
    'the tools’ own tables',
    'CREATE TABLE schema_migrations AS SELECT 1 AS version, false AS dirty',
    `CREATE SCHEMA drizzle; CREATE TABLE drizzle.__drizzle_migrations (id serial PRIMARY KEY, hash text, created_at bigint);
      CREATE TABLE knex_migrations_lock (index serial, is_locked integer); CREATE TABLE "SequelizeMeta" (name text PRIMARY KEY);
      TRUNCATE schema_migrations; INSERT INTO schema_migrations VALUES (2, false)`,
    [],
  ],
  [
    'a dropped history',
    "CREATE TABLE alembic_version AS SELECT 'a' AS version_num",
    'DROP TABLE alembic_version',
    ['dropped table alembic_version (1)'],
  ],
  [
    'unusual names',
    `CREATE SCHEMA "a.b"; CREATE TABLE "a.b"."x""; DROP TABLE y; --" AS SELECT 1 AS "größe'$1", 2 AS "__proto__";
      CREATE TABLE "User" AS SELECT 1 AS "名前\n😀"`,
    `ALTER TABLE "a.b"."x""; DROP TABLE y; --" DROP "größe'$1", DROP "__proto__"; ALTER TABLE "User" DROP "名前\n😀"`,
    [
      'dropped column "a.b"."x""; DROP TABLE y; --".__proto__ (1)',
      `dropped column "a.b"."x""; DROP TABLE y; --".größe'$1 (1)`,
      'dropped column User."名前\n😀" (1)',
    ],
  ],
  [
    'objects that hide the catalog',
    `${users}; CREATE TABLE public.pg_class (); ALTER ROLE owner IN DATABASE {database} SET search_path = public, pg_catalog`,
    'DROP TABLE users',
    ['dropped table users (300)'],
  ],
];

const families: Case[] = [
  ['a dropped partitioned table', events, 'DROP TABLE events', ['dropped table events (250)']],
  ['a new partitioned table', trigger, events.replace(trigger, ''), ['added table events']],
  ['a column of all partitions', events, 'ALTER TABLE events DROP note', ['dropped column events.note (250)']],
  ['a dropped partition', events, 'DROP TABLE new', ['dropped table new (150)']],
  [
    'a partition that outlives its parent',
    events,
    'ALTER TABLE events DETACH PARTITION old; DROP TABLE events',
    ['dropped table events (150)', 'altered table old definition (100)'],
  ],
  [
    'a new partition',
    events,
    'CREATE TABLE next PARTITION OF events FOR VALUES FROM (900) TO (987654321)',
    ['added table next'],
  ],
  ['TRUNCATE of all partitions', events, 'TRUNCATE events', ['emptied table events (250)']],
  ['TRUNCATE of one partition', events, 'TRUNCATE old', ['emptied table old (100)']],
  [
    'a rewrite of all partitions',
    events,
    'ALTER TABLE events ALTER kind TYPE bigint',
    ['rewritten table events (250)', 'retyped column events.kind from integer to bigint (250)'],
  ],
  [
    'what partitions inherit',
    events,
    `CREATE INDEX by_kind ON events (kind); ALTER TABLE events ADD CONSTRAINT one UNIQUE (day), ADD CONSTRAINT plus CHECK (day >= 0);
      CREATE TRIGGER t AFTER INSERT ON events FOR EACH ROW EXECUTE FUNCTION touch(); ALTER TABLE events RENAME note TO text`,
    [
      'renamed column events.text from events.note (250)',
      'added index events.by_kind',
      'added constraint events.one',
      'added constraint events.plus',
      'added trigger events.t',
    ],
  ],
  [
    'a default of only the parent',
    events,
    'ALTER TABLE ONLY events ALTER kind SET DEFAULT 1',
    ['altered column events.kind default'],
  ],
  ['an inherited column', cities, 'ALTER TABLE cities DROP size', ['dropped column cities.size (10)']],
  ['a column of only the parent', cities, 'ALTER TABLE ONLY cities DROP size', ['dropped column cities.size (7)']],
  ['a table with its heir', cities, 'DROP TABLE cities CASCADE', ['dropped table cities (10)']],
];

const fill = (rows: number): string => `INSERT INTO t SELECT id, md5(id::text) FROM generate_series(1, ${rows}) id`;
const table = 'CREATE TABLE t (id integer, text text)';
const roles = `SET password_encryption = 'scram-sha-256'; CREATE ROLE owner LOGIN PASSWORD 'pw'; CREATE ROLE guest LOGIN PASSWORD 'pw'`;

describe.skipIf(lacksPostgres('the comparison of catalogs'))('the catalog', () => {
  let servers: Servers;
  let databases = 0;
  beforeAll(() => {
    servers = openServers();
    servers.start('main');
    servers.execute('main', 'postgres', roles);
  });
  afterAll(() => servers.close());

  const urlOf = (user: string, database: string): string =>
    `postgresql://${user}:pw@local/${database}?host=${servers.folder}/main`;

  /** `asAdmin` runs after `schema`. The snapshots are read as `reader`. */
  async function migrate(schema: string, migration: string | string[], { reader = 'owner', asAdmin = '' } = {}) {
    const database = `case_${++databases}`;
    servers.execute('main', 'postgres', `CREATE DATABASE ${database} OWNER owner`);
    servers.execute('main', database, 'ALTER SCHEMA public OWNER TO owner');
    await query(urlOf('owner', database), schema.replace('{database}', database));
    if (asAdmin) servers.execute('main', database, asAdmin);
    const [address, { signal }] = [parseAddress(urlOf(reader, database)), new AbortController()];
    const before = await readBefore(address, signal);
    for (const sql of [migration].flat()) await query(urlOf('owner', database), sql);
    const after = await readAfter(address, signal, before);
    expect(JSON.stringify([before, after])).not.toMatch(/CANARY|987654321/);
    return capChanges(compareCatalogs(before, after, String)).changes;
  }

  test.each([...tables, ...otherObjects, ...families])(
    'shows %s, without a literal [SEC-1110]',
    async (_, schema, migration, changes) => {
      expect((await migrate(schema, migration)).map(spell)).toEqual(changes);
    },
  );

  test.each([
    ['was never analysed', `${table}; ${fill(50_000)}`, 50_000],
    ['was analysed while it was empty', `${table}; ANALYZE t; ${fill(50_000)}`, 50_000],
    ['was analysed with a few rows', `${table}; ${fill(3)}; ANALYZE t; ${fill(49_997)}`, 50_000],
    ['has grown a little since', `${table}; ${fill(45_000)}; ANALYZE t; ${fill(5000)}`, 50_000],
    ['is too large to count', `${table}; ${fill(300_000)}`, 300_000],
  ])('estimates the rows of a table that %s, without the counters', async (_, schema, rows) => {
    const [loss] = await migrate(schema, 'DROP TABLE t', { asAdmin: 'SELECT pg_stat_reset()' });
    expect((loss?.rows ?? 0) / rows).toBeCloseTo(1, 1);
  });

  test('loses nothing with a generated column', async () => {
    const schema = 'CREATE TABLE t (a text, b text GENERATED ALWAYS AS (lower(a)) STORED, c text)';
    const changes = await migrate(schema, 'ALTER TABLE t DROP b, DROP c');
    expect(changes.map((change) => [change.name, isLoss(change)])).toEqual([
      ['t.c', true],
      ['t.b', false],
    ]);
  });

  const hidden = 'ALTER TABLE t ENABLE ROW LEVEL SECURITY; GRANT SELECT ON t TO guest';
  test.each([
    ['may not read it', `${table}; ANALYZE t; ${fill(500)}`, 'dropped table t'],
    ['sees none of its rows', `${table}; ${fill(500)}; ${hidden}`, 'dropped table t'],
    ['may read only its statistics', `${table}; ${fill(500)}; ANALYZE t`, 'dropped table t (500)'],
    ['may not use its schema', `${table}; REVOKE ALL ON SCHEMA public FROM PUBLIC`, 'dropped table t (0)'],
  ])('never says that a table with rows has none, if the role %s [SEC-1111]', async (_, schema, change) => {
    const changes = await migrate(schema, 'DROP TABLE t', { reader: 'guest', asAdmin: 'SELECT pg_stat_reset()' });
    expect(changes.map(spell)).toEqual([change]);
  });
});
