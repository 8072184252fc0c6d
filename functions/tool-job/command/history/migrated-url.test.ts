import { expect, test } from 'vitest';
import { sourceTree } from '../../../../shared/iac/checkout/tree.ts';
import type { CommandWork } from '../../../../shared/model/iac/command-work.ts';
import { parseAddress } from '../../../../shared/platform/postgres/address.ts';
import { migratedUrl } from './migrated-url.ts';

const tree = sourceTree({ files: [{ path: 'Makefile', body: Buffer.from('up:\n\tdbmate up') }], gaps: [] });
const url = 'postgresql://app@localhost/shop';

test.each([
  ['go run github.com/pressly/goose/v3/cmd/goose up', { DRIVER: 'postgres' }, url],
  ['npx knex migrate:latest', {}, url],
  ['make up', {}, url],
  ['alembic upgrade head', { URL: 'postgresql+psycopg2://app@localhost/shop' }, url],
  ['alembic upgrade head', { ASYNC_URL: 'postgresql+asyncpg://app@localhost/shop' }, url],
  ['bin/rails db:migrate', {}, url],
  ['npx prisma@6 migrate deploy', { DIRECT_URL: url }, url],
  ['npx prisma migrate deploy', { SHADOW_URL: `${url}_shadow` }, undefined],
  ['npx kysely migrate:latest', {}, url],
  ['npx sequelize-cli db:migrate', {}, url],
  ['npx typeorm-ts-node-esm migration:run', {}, url],
  ['npx prisma generate', {}, undefined],
  ['./migrate', {}, undefined],
])('the database of `%s` with %j, whose connection the job cannot see', (text, more, expected) => {
  const work = {
    migrations: ['db'],
    root: { path: '.' },
    command: { text, environment: { URL: url, ...more } },
  } as unknown as CommandWork;
  expect(migratedUrl(work, tree)).toBe(expected);
});

const login = { host: 'db.example.test', user: 'app@shop', password: 'a+b &c/#%40', database: 'shop' };

/** `names` are the variables of the login's four parts. */
function addressFrom(names: string, more = {}) {
  const variables = names.split(' ').map((name, at) => [name, Object.values(login)[at]]);
  const command = { text: './migrate', environment: { ...Object.fromEntries(variables), ...more } };
  const work = { migrations: ['db'], root: { path: '.' }, connectsTo: names.split(' ', 1), command };
  const found = migratedUrl(work as unknown as CommandWork, tree);
  return found && parseAddress(found);
}

test.each([
  ['DB_HOST DB_USER DB_PASSWORD DB_NAME', { DB: 'postgres', DB_TEST_NAME: 'test', REDIS_PORT: '1' }, {}],
  ['PGHOST PGUSER PGPASSWORD PGDATABASE', { PGPORT: '6543' }, { port: 6543 }],
  ['POSTGRES_SERVER POSTGRES_USER POSTGRES_PASS POSTGRES_DB', { PGSSLMODE: 'disable' }, { tls: 'off' }],
  ['RDS_HOSTNAME RDS_USERNAME RDS_PASSWORD RDS_DB_NAME', { RDS_PORT: '1', PGPORT: '2' }, { port: 1 }],
  ['SQL__HOST SQL__USER SQL__PWD SQL__DB', { SQL__SSL_MODE: 'require', PGSSLMODE: 'disable' }, {}],
])('%s with %j name one database', (names, more, expected) => {
  expect(addressFrom(names, more)).toMatchObject({ ...login, port: 5432, tls: 'verify-full', ...expected });
});

test.each([
  ['no database name', { DB_NAME: '' }],
  ['two database names', { DB_DATABASE: 'other' }],
  ['only another service’s password', { DB_PASSWORD: '', SMTP_PASSWORD: 'other' }],
  ['no port on this machine', { DB_HOST: 'localhost' }],
])('parts with %s leave the database unknown', (_, more) => {
  expect(addressFrom('DB_HOST DB_USER DB_PASSWORD DB_NAME', more)).toBeUndefined();
});
