import { createHmac } from 'node:crypto';
import type { FingerprintKey } from './keys.ts';

/** Stored in place of a value: its HMAC in hex, and the id of the key used. */
export interface Fingerprint {
  readonly key: string;
  readonly mac: string;
}

export function fingerprint(key: FingerprintKey, text: string): Fingerprint {
  return { key: key.id, mac: createHmac('sha256', key.key).update(text).digest('hex') };
}

/** Fingerprints from different keys are `not-comparable`. That never counts as a change, and the next clean read refreshes the fingerprint. */
export function compareFingerprints(a: Fingerprint, b: Fingerprint): 'same' | 'different' | 'not-comparable' {
  if (a.key !== b.key) return 'not-comparable';
  return a.mac === b.mac ? 'same' : 'different';
}
