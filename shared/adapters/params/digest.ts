import { createHash } from 'node:crypto';

/** Hex SHA-256. Apply an HMAC before storing it, because a short value can be guessed from its plain hash. */
export const sha256 = (text: string): string => createHash('sha256').update(text, 'utf8').digest('hex');

/** Hex SHA-256 of the attributes, independent of key order. */
export function stateDigest(state: Readonly<Record<string, string | null>>): string {
  const sorted = Object.entries(state).sort(([a], [b]) => (a < b ? -1 : 1));
  return sha256(JSON.stringify(sorted));
}
