import { expect, test } from 'vitest';
import { inlinePem, ipv6OnlyHint, parseAddress } from '../../../shared/platform/postgres/address.ts';
import { withoutCredentials } from '../../../shared/redact/credentials.ts';
import { createRedactor } from '../../../shared/redact/redactor.ts';
import { formatStateSecret, parseStateSecret } from './state-secret.ts';
import { registerStateSecrets, stateAccessIn, unwrapStateVariables, withoutStateVariables } from './state-variables.ts';

const url = `postgres://role:canary-password@db.example.test/lockkeeper-state?sslkey=${inlinePem('canary-client')}`;
const key = 'canary-key-0123456789-0123456789';
const secret = formatStateSecret({ url, key });

test('a secret of format 1 stays readable', () => {
  expect(parseStateSecret('lks1_eJyrViotylGyUipV0lHKTq1UslLKVqoFAEWIBiU', '')).toEqual({ url: 'u', key: 'k' });
});

test('a secret may be pasted with its name, quotes or line breaks, and empty variables count as unset', () => {
  const LOCKKEEPER_STATE = `\uFEFFexport LOCKKEEPER_STATE='${secret}'\r\n`;
  const environment = { LOCKKEEPER_STATE, LOCKKEEPER_STATE_URL: '', LOCKKEEPER_STATE_KEY: ' ' };
  unwrapStateVariables(environment);
  expect(stateAccessIn(environment)).toEqual({ url, key });
  expect(parseStateSecret(secret.replace(/.{40}/g, '$&\n'), '')).toEqual({ url, key });
  expect(stateAccessIn({ LOCKKEEPER_STATE: '', LOCKKEEPER_STATE_URL: url })).toEqual({ url });
});

test('both forms may be set only if they agree', () => {
  const both = {
    LOCKKEEPER_STATE: secret,
    LOCKKEEPER_STATE_URL: url.replace(/base64.*/, 'a.pem'),
    LOCKKEEPER_STATE_KEY: key,
  };
  expect(stateAccessIn(both)).toEqual({ url, key });
  for (const name of ['LOCKKEEPER_STATE_URL', 'LOCKKEEPER_STATE_KEY'])
    expect(() => stateAccessIn({ ...both, [name]: 'other' })).toThrow(`${name} are both set, and differ`);
});

test('a secret in the URL’s variable is refused without being quoted', () => {
  expect(() => stateAccessIn({ LOCKKEEPER_STATE_URL: secret })).toThrow(/^\w+_URL holds a role’s whole secret.$/);
});

test.each([
  ['holds a database URL', url],
  ['is not a role’s secret', key],
  ['is damaged or cut short', secret.slice(0, -3)],
  ['holds several secrets', `${secret}\n${secret}`],
  ['was written by a newer Lockkeeper', secret.replace('1', '2')],
])('a value that %s is refused without being quoted', (why, text) => {
  expect(() => parseStateSecret(text, 'NAME')).toThrow(new RegExp(`^NAME ${why}.$`));
});

test('[SEC-812] the secret and its parts are masked, and plans and programs do not get it', () => {
  const environment = { LOCKKEEPER_STATE: secret, LOCKKEEPER_STATE_NEW: secret, OTHER: 'kept' };
  const redactor = createRedactor();
  registerStateSecrets({ environment, redactor });
  expect(redactor.mask([secret, key, url, 'canary-client'].join(' '))).not.toMatch(/canary|lks1|Y2FuYXJ5/);
  expect(redactor.mask(url)).toContain('db.example.test/lockkeeper-state');
  for (const without of [withoutStateVariables, withoutCredentials])
    expect(without(environment)).toEqual({ OTHER: 'kept' });
});

test('only Supabase’s direct host gets the advice about IPv6', () => {
  const hintFor = (host: string) => ipv6OnlyHint(parseAddress(`postgres://role@${host}/postgres`));
  expect(hintFor('db.abcdef.supabase.co')).toContain('session pooler');
  expect(hintFor('aws-0-eu-west-1.pooler.supabase.com')).toBeUndefined();
});
