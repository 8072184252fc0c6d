import { randomBytes } from 'node:crypto';
import type { SecretsManagerClient } from '@aws-sdk/client-secrets-manager';
import { type Keys, keysOf } from '../../secrets/key-ring.ts';
import { readSecret } from './secrets-manager.ts';

/** Reads the fingerprint and encryption keys from Secrets Manager, by name or ARN. @throws LockkeeperError SECRET_UNRESOLVED, STORE_UNREACHABLE, KEY_INVALID */
export async function readKeys(
  client: SecretsManagerClient,
  ids: { readonly fingerprint: string; readonly sealing: string },
): Promise<Keys> {
  const [fingerprint, sealing] = await Promise.all([
    readSecret(client, ids.fingerprint),
    readSecret(client, ids.sealing),
  ]);
  return keysOf({ fingerprint, sealing }, randomBytes);
}
