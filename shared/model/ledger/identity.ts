import { sha256 } from '../../json/sha256.ts';

/** Uniquely identifies a resource by adapter, the provider's account ids, and the adapter's key. */
export interface Identity {
  readonly adapter: string;
  readonly account: Readonly<Record<string, string>>;
  readonly key: string;
}

/** Hex SHA-256 of the identity with sorted account fields. Used as the claim's key. */
export function identityHash(identity: Identity): string {
  const account = Object.entries(identity.account).sort(([a], [b]) => (a < b ? -1 : 1));
  return sha256(JSON.stringify([identity.adapter, account, identity.key]));
}
