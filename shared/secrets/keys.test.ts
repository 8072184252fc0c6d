import { expect, test } from 'vitest';
import { deriveRunKey, encryptionKey, fingerprintKey, freshSalt } from './keys.ts';

const secret = '0123456789abcdef'.repeat(4);
const zeros = (count: number) => new Uint8Array(count);

test('a key is 32 bytes and its id eight hex digits that the key does not contain', () => {
  const key = fingerprintKey(secret);
  expect(key.key).toHaveLength(32);
  expect(key.id).toMatch(/^[0-9a-f]{8}$/);
  expect(Buffer.from(key.key).toString('hex')).not.toContain(key.id);
});

test('one secret gives unrelated keys for the two uses', () => {
  expect(Buffer.from(fingerprintKey(secret).key)).not.toEqual(Buffer.from(encryptionKey(secret, zeros).key));
  expect(fingerprintKey(secret).id).not.toBe(encryptionKey(secret, zeros).id);
});

test('the key does not depend on the secret’s JSON wrapper or stored id', () => {
  const plain = fingerprintKey(secret);
  expect(fingerprintKey(`${secret}\n`)).toEqual(plain);
  expect(fingerprintKey(JSON.stringify({ id: '1', key: secret }))).toEqual(plain);
  expect(fingerprintKey(JSON.stringify({ id: '1', key: secret.replace('0', '1') })).id).not.toBe(plain.id);
});

test('a short secret is refused', () => {
  expect(() => fingerprintKey('hunter2')).toThrow(expect.objectContaining({ code: 'KEY_INVALID' }));
  expect(() => encryptionKey('{"id":"1","key":""}', zeros)).toThrow(expect.objectContaining({ code: 'KEY_INVALID' }));
});

test('a run’s key depends on both the installation’s key and a 24-byte salt', () => {
  let count = 0;
  const stack = encryptionKey(secret, (length) => new Uint8Array(length).fill(++count));
  const salts = [freshSalt(stack), freshSalt(stack)] as const;
  expect(Buffer.from(salts[0], 'base64url')).toHaveLength(24);
  const ids = [
    stack,
    ...salts.map((salt) => deriveRunKey(stack, salt)),
    deriveRunKey(encryptionKey(secret.replace('0', '1'), zeros), salts[0]),
  ];
  expect(new Set(ids.map(({ key }) => Buffer.from(key).toString('hex'))).size).toBe(4);
  expect(deriveRunKey(stack, salts[0]).key).toEqual(deriveRunKey(stack, salts[0]).key);
  expect(deriveRunKey(stack, salts[0]).id).not.toBe(deriveRunKey(stack, salts[1]).id);
});
