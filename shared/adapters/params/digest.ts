import { sha256 } from '../../json/sha256.ts';

/** Hex SHA-256 of the attributes, independent of key order. */
export function stateDigest(state: Readonly<Record<string, string | null>>): string {
  const sorted = Object.entries(state).sort(([a], [b]) => (a < b ? -1 : 1));
  return sha256(JSON.stringify(sorted));
}
