import { encryptionKey, fingerprintKey } from '../../../shared/secrets/keys.ts';

/** Test keys with their own nonce counter, for deterministic ciphertext. */
export function countedKeys() {
  let nonces = 0;
  return {
    fingerprint: fingerprintKey('a fingerprint key long enough to be one'),
    sealing: encryptionKey('a sealing key that is long enough to be one', () =>
      Buffer.from(String(++nonces).padStart(12, '0')),
    ),
  };
}

/** Test keys with a nonce counter shared by all tests. */
export const stackKeys = countedKeys();
