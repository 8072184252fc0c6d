import { expect, test } from 'vitest';
import { parseAddress } from '../address.ts';
import { type Logins, loginScript, roleUrl } from './logins.ts';

const logins: Logins = {
  names: { preview: 'lockkeeper_preview_1', production: 'lockkeeper_production_1' },
  missing: [],
  review: { name: 'lockkeeper_review_1', exists: false, wasSetUp: false },
  administrator: 'postgres',
  needsPlainPassword: false,
};

test.each([
  ['postgres://postgres:old@db.example.test/app?sslmode=require&options=a%3Db+c', ''],
  ['postgresql://postgres.abcdef:old@pooler.example.test:6543/postgres', '.abcdef'],
  ['postgres://postgres%40server:old@db.example.test/app', '@server'],
  ['postgres://db.example.test/app?user=postgres&password=old', ''],
  ['postgres:///app?host=/run/postgresql&user=postgres&password=old', ''],
  ['postgres://postgres:old@db.example.test', ''],
])('a role’s URL differs from %s only in its login', (url, suffix) => {
  const changed = roleUrl(url, logins, 'preview', 'new');
  expect(parseAddress(changed)).toEqual({
    ...parseAddress(url),
    user: `lockkeeper_preview_1${suffix}`,
    password: 'new',
  });
  expect(changed).not.toContain('old');
});

test('only a server that refuses a hash is sent the password', () => {
  expect(loginScript(logins, 'preview', 'canary')).not.toContain('canary');
  expect(loginScript({ ...logins, needsPlainPassword: true }, 'preview', 'canary')).toContain("PASSWORD 'canary'");
});
