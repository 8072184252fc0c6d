import { randomBytes } from 'node:crypto';
import { expect, test } from 'vitest';
import { LockkeeperError } from '../errors/error.ts';
import { createRedactor } from '../redact/redactor.ts';
import { encrypt } from './encryption.ts';
import { encryptionKey } from './keys.ts';
import { decryptSecretSet, encryptSecretSet, resolveSecretSet, type SecretSet } from './secret-set.ts';
import type { SecretSource } from './source.ts';

const key = encryptionKey('a'.repeat(64), randomBytes);
const set: SecretSet = {
  references: { 'env://A': 'value-of-a' },
  failures: { 'env://B': 'B is not set' },
  credentials: { NEON_API_KEY: 'neon-credential' },
};

test('a set decrypts only for its run', () => {
  const sealed = encryptSecretSet(key, 'run-1', set);
  expect(decryptSecretSet(key, 'run-1', sealed, createRedactor())).toEqual(set);
  expect(() => decryptSecretSet(key, 'run-2', sealed, createRedactor())).toThrow(
    expect.objectContaining({ code: 'SEAL_UNREADABLE' }),
  );
});

test('decrypting registers the values for redaction, but not the failure reasons', () => {
  const redactor = createRedactor();
  decryptSecretSet(key, 'run-1', encryptSecretSet(key, 'run-1', set), redactor);
  expect(redactor.mask('value-of-a neon-credential; B is not set')).toBe('[REDACTED] [REDACTED]; B is not set');
});

test('an encrypted set reveals no value', () => {
  const redactor = createRedactor();
  for (const value of ['value-of-a', 'neon-credential']) redactor.register(value);
  expect(redactor.contains(encryptSecretSet(key, 'run-1', set))).toBe(false);
});

test('a set of another shape is unreadable', () => {
  const sealed = encrypt(key, JSON.stringify({ references: {} }), 'secrets of run run-1');
  expect(() => decryptSecretSet(key, 'run-1', sealed, createRedactor())).toThrow(
    expect.objectContaining({ code: 'SEAL_UNREADABLE' }),
  );
});

test('resolves each name once, keeps failure reasons, omits missing credentials and registers values', async () => {
  const asked: string[] = [];
  const known: Record<string, string> = { A: 'value-of-a', NEON_API_KEY: 'neon-credential' };
  const source: SecretSource = {
    resolve: async (environment, reference) => {
      const name = reference.scheme === 'env' ? reference.name : reference.scheme;
      asked.push(`${environment}/${name}`);
      const value = known[name];
      return value === undefined ? { found: false, why: `${name} is not set` } : { found: true, value };
    },
  };
  const redactor = createRedactor();
  const resolved = await resolveSecretSet(
    source,
    'preview',
    ['env://A', 'env://B', 'env://A'],
    ['NEON_API_KEY', 'CLERK_SECRET_KEY'],
    redactor,
  );
  expect(resolved).toEqual(set);
  expect(asked.sort()).toEqual(['preview/A', 'preview/B', 'preview/CLERK_SECRET_KEY', 'preview/NEON_API_KEY']);
  expect(redactor.contains('value-of-a')).toBe(true);
});

test('an unavailable source fails its references, and throws for a credential', async () => {
  const away: SecretSource = {
    resolve: async () => {
      throw new LockkeeperError({ code: 'STORE_UNREACHABLE', message: 'reading the secret failed.' });
    },
  };
  const { failures } = await resolveSecretSet(away, 'preview', ['aws-sm://a'], [], createRedactor());
  expect(failures).toEqual({ 'aws-sm://a': 'reading the secret failed' });
  await expect(resolveSecretSet(away, 'preview', [], ['NEON_API_KEY'], createRedactor())).rejects.toMatchObject({
    code: 'STORE_UNREACHABLE',
  });
});

test('resolves with limited concurrency', async () => {
  let [asking, most] = [0, 0];
  const busy: SecretSource = {
    resolve: async () => {
      most = Math.max(most, ++asking);
      await new Promise(setImmediate);
      asking -= 1;
      return { found: false, why: 'busy' };
    },
  };
  const names = Array.from({ length: 50 }, (_, index) => `env://N${index}`);
  expect(Object.keys((await resolveSecretSet(busy, 'preview', names, [], createRedactor())).failures)).toHaveLength(50);
  expect(most).toBe(8);
});
