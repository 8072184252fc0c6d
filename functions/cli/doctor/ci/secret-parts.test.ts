import { expect, it } from 'vitest';
import { inlinePem } from '../../../../shared/platform/postgres/address.ts';
import { newPassword } from '../../../../shared/platform/postgres/roles/logins.ts';
import { formatStateSecret } from '../../checkout/state-secret.ts';
import { checksumOf, outdatedPart } from './secret-parts.ts';

const key = 'k'.repeat(32);
const password = newPassword();
const url = `postgres://one:${password}@127.0.0.1/state?sslmode=verify-ca&sslrootcert=${inlinePem('root')}&sslcert=${inlinePem('client')}`;

it.each([
  [undefined, {}],
  ['role', { url: url.replace('one', 'two') }],
  ['password', { url: url.replace(password, newPassword()) }],
  ['address', { url: url.replace('/state', ':6432/state') }],
  ['certificate authority', { url: url.replace(inlinePem('root'), inlinePem('next')) }],
  ['client certificate', { url: url.replace(inlinePem('client'), inlinePem('next')) }],
  ['key', { key: 'n'.repeat(32) }],
])('names the part that differs, in both forms of the secret: %s', (part, change) => {
  const current = checksumOf('LOCKKEEPER_STATE', formatStateSecret({ url, key, ...change }));
  const outdated = (name: string, value: string) => outdatedPart(checksumOf(name, value), current);
  expect(outdated('LOCKKEEPER_STATE', formatStateSecret({ url, key }))).toBe(part);
  expect(outdated('LOCKKEEPER_STATE_URL', url) ?? outdated('LOCKKEEPER_STATE_KEY', key)).toBe(part);
});

it('publishes nothing that depends on a password that a user chose', () => {
  const [one, other] = ['summer', 'winter'].map((chosen) =>
    checksumOf('LOCKKEEPER_STATE_URL', url.replace(password, chosen)),
  );
  expect(one).toEqual(other);
});
