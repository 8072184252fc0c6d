import { type EncryptedArtifact, objectKeyContext } from '../../model/iac/encrypted-artifact.ts';
import type { EncryptedObjectRef } from '../../model/iac/tool-work.ts';
import type { Objects } from '../../ports/objects.ts';
import { decrypt, encrypt } from '../../secrets/encryption.ts';
import type { EncryptionKey } from '../../secrets/keys.ts';
import { encryptObject } from './encrypted-object.ts';

export interface ObjectStorePorts {
  readonly objects: Pick<Objects, 'put'>;
  readonly keys: { readonly sealing: EncryptionKey };
}

/** Bucket prefixes for source archives, saved plans and tool output. */
export const sourcesPrefix = 'sources/';
export const savedPlansPrefix = 'plans/saved/';
export const toolOutputPrefix = 'words/';
/** For a source archive that a `destroy` command may need long after its run. */
export const teardownPrefix = 'teardown/';

/**
 * Stores bytes under a new data key, and returns that key encrypted with the installation's key. `id` must be unique per attempt, so that a
 * retry never finds an object whose key was lost. Unreferenced objects expire.
 * @throws LockkeeperError STORE_UNREACHABLE.
 */
export async function storeEncryptedObject(
  ports: ObjectStorePorts,
  prefix: string,
  id: string,
  bytes: Uint8Array,
): Promise<EncryptedArtifact> {
  const { object, key, sha256 } = await storeUserReadableObject(ports, prefix, id, bytes);
  return { object, sealed: encrypt(ports.keys.sealing, key, objectKeyContext(object)), sha256 };
}

/**
 * Stores bytes under a new data key and returns that key unencrypted. Users with access to both the bucket and the table can then read the
 * object without the installation's key.
 * @throws LockkeeperError STORE_UNREACHABLE.
 */
export async function storeUserReadableObject(
  { objects, keys: { sealing } }: ObjectStorePorts,
  prefix: string,
  id: string,
  bytes: Uint8Array,
): Promise<EncryptedObjectRef> {
  const { body, opens } = encryptObject(`${prefix}${id}`, bytes, randomBytes(sealing));
  await objects.put(opens.object, body, { ifAbsent: true });
  return opens;
}

/** Decrypts a stored object's data key. @throws LockkeeperError SEAL_UNREADABLE if the installation's key has changed. */
export const unwrapObjectKey = (
  { sealing }: ObjectStorePorts['keys'],
  { object, sealed, sha256 }: EncryptedArtifact,
): EncryptedObjectRef => ({
  object,
  key: decrypt(sealing, sealed, objectKeyContext(object)),
  sha256,
});

/** Builds random bytes from 12-byte nonces. */
const randomBytes =
  ({ nonce }: EncryptionKey) =>
  (count: number): Uint8Array =>
    Buffer.concat(Array.from({ length: Math.ceil(count / 12) }, () => nonce())).subarray(0, count);
