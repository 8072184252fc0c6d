import { createHmac } from 'node:crypto';
import type { FingerprintKey } from './keys.ts';

/** Stored in place of a value: its HMAC in hex, and the id of the key used. */
export interface Fingerprint {
  readonly key: string;
  readonly mac: string;
}

/** The same text's fingerprints under previous keys. Kept outside the object, so that they are never stored. */
const underPreviousKeys = new WeakMap<Fingerprint, readonly Fingerprint[]>();

/** Until it is copied or stored, the result can also be compared with fingerprints made with the previous keys. */
export function fingerprint(key: FingerprintKey, text: string): Fingerprint {
  const current = { key: key.id, mac: createHmac('sha256', key.key).update(text).digest('hex') };
  if (!key.previous?.length) return current;
  const previous = key.previous.map((old) => fingerprint(old, text));
  underPreviousKeys.set(current, previous);
  for (const { mac } of previous) key.renewals?.set(mac, current);
  return current;
}

/** Fingerprints are `not-comparable` if they have no key in common, as after a key was lost or retired. */
export function compareFingerprints(a: Fingerprint, b: Fingerprint): 'same' | 'different' | 'not-comparable' {
  const [one, other] = [underKey(a, b.key) ?? a, underKey(b, a.key) ?? b];
  const macs = one.key === b.key ? [one.mac, b.mac] : other.key === a.key ? [a.mac, other.mac] : undefined;
  if (!macs) return 'not-comparable';
  return macs[0] === macs[1] ? 'same' : 'different';
}

const underKey = (of: Fingerprint, id: string): Fingerprint | undefined =>
  underPreviousKeys.get(of)?.find(({ key }) => key === id);
