import { randomBytes } from 'node:crypto';
import type { SecretsManagerClient } from '@aws-sdk/client-secrets-manager';
import { type EncryptionKey, encryptionKey, type FingerprintKey, fingerprintKey } from '../../secrets/keys.ts';
import { readSecret } from './secrets-manager.ts';

export interface Keys {
  readonly fingerprint: FingerprintKey;
  readonly sealing: EncryptionKey;
}

/** Reads the fingerprint and encryption keys from Secrets Manager, by name or ARN. @throws LockkeeperError SECRET_UNRESOLVED, STORE_UNREACHABLE, KEY_INVALID */
export async function readKeys(client: SecretsManagerClient, ids: { readonly fingerprint: string; readonly sealing: string }): Promise<Keys> {
  const [fingerprint, sealing] = await Promise.all([readSecret(client, ids.fingerprint), readSecret(client, ids.sealing)]);
  return { fingerprint: fingerprintKey(fingerprint), sealing: encryptionKey(sealing, randomBytes) };
}
