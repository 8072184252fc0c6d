import { randomBytes } from 'node:crypto';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { decrypt, encrypt } from './encryption.ts';
import { encryptionKey } from './keys.ts';

const golden = 'lk1.5d716bdc.BwcHBwcHBwcHBwcH._olUCyshvjVaMrexvq3dhpcYMcEB5A';
const key = encryptionKey('a'.repeat(64), randomBytes);
const unreadable = expect.objectContaining({ code: 'SEAL_UNREADABLE' });

test('any text survives encryption and decryption', async () => {
  await fc.assert(
    fc.property(fc.string({ unit: 'grapheme' }), fc.string(), (text, place) => {
      expect(decrypt(key, encrypt(key, text, place), place)).toBe(text);
    }),
  );
});

test('encrypting the same text twice gives different results', () => {
  expect(encrypt(key, 'x', 'run')).not.toBe(encrypt(key, 'x', 'run'));
});

test('a value encrypted by the first version still decrypts', () => {
  const fixed = encryptionKey('a'.repeat(64), (count) => new Uint8Array(count).fill(7));
  expect(encrypt(fixed, 'golden', 'run-1')).toBe(golden);
  expect(decrypt(key, golden, 'run-1')).toBe('golden');
});

test('decryption fails with other associated data or another key, and names both keys [SEC-113]', () => {
  const sealed = encrypt(key, 'x', 'run-1');
  expect(() => decrypt(key, sealed, 'run-2')).toThrow(unreadable);
  const other = encryptionKey('b'.repeat(64), randomBytes);
  expect(() => decrypt(other, sealed, 'run-1')).toThrow(new RegExp(`with key ${key.id}.*is ${other.id}`));
});

test('any modification makes decryption fail', () => {
  const sealed = encrypt(key, 'a longer text to be sealed', 'run-1');
  const [format, id, nonce, body] = sealed.split('.') as [string, string, string, string];
  const flipped = (text: string) => (text.startsWith('A') ? 'B' : 'A') + text.slice(1);
  const changed = [
    [format, id, flipped(nonce), body],
    [format, id, nonce, flipped(body)],
    [format, id, nonce, body.slice(0, -4)],
    [format, id, nonce, 'AAAA'],
    [format, id, 'AAAA', body],
    ['lk2', id, nonce, body],
    [format, id, nonce],
    [format, id, nonce, body, 'more'],
  ];
  for (const parts of changed) expect(() => decrypt(key, parts.join('.'), 'run-1')).toThrow(unreadable);
});
