import { expect, test } from 'vitest';
import { sourceTree } from '../../../../shared/iac/checkout/tree.ts';
import type { CommandWork } from '../../../../shared/model/iac/command-work.ts';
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
