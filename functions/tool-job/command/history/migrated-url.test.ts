import { expect, test } from 'vitest';
import type { CommandWork } from '../../../../shared/model/iac/command-work.ts';
import { migratedUrl } from './migrated-url.ts';

const url = 'postgresql://app@localhost/shop';

test.each([
  ['go run github.com/pressly/goose/v3/cmd/goose up', { DRIVER: 'postgres' }, url],
  ['bin/rails db:migrate', {}, url],
  ['npx prisma@6 migrate deploy', { DIRECT_URL: url }, url],
  ['npx prisma migrate deploy', { SHADOW_URL: `${url}_shadow` }, undefined],
  ['npx prisma generate', {}, undefined],
  ['./migrate', {}, undefined],
])('the database of `%s` with %j, whose connection the job cannot see', (text, more, expected) => {
  const work = { command: { text, environment: { URL: url, ...more } } } as unknown as CommandWork;
  expect(migratedUrl(work, false)).toBe(expected);
});
