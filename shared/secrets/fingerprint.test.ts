import { expect, test } from 'vitest';
import { compareFingerprints, fingerprint } from './fingerprint.ts';
import { fingerprintKey } from './keys.ts';

const key = fingerprintKey('a'.repeat(64));
const other = fingerprintKey('b'.repeat(64));

test('fingerprints with one key are equal only for equal text', () => {
  expect(compareFingerprints(fingerprint(key, 'x'), fingerprint(key, 'x'))).toBe('same');
  expect(compareFingerprints(fingerprint(key, 'x'), fingerprint(key, 'y'))).toBe('different');
});

test('fingerprints with different keys are not comparable', () => {
  expect(compareFingerprints(fingerprint(key, 'x'), fingerprint(other, 'x'))).toBe('not-comparable');
});

test('a fingerprint names its key and does not show the text [SEC-114]', () => {
  const made = fingerprint(key, 'postgres://me:pw@db');
  expect(made).toEqual({ key: key.id, mac: expect.stringMatching(/^[0-9a-f]{64}$/) });
});
