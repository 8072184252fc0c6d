import type { Objects } from '../ports/objects.ts';
import type { KeptObject } from '../run/items.ts';
import type { SealingKey } from '../secrets/keys.ts';
import { open, seal } from '../secrets/seal.ts';
import { sealedObject } from './sealed-object.ts';
import type { SealedObject } from './tool-work.ts';

export interface Keeping {
  readonly objects: Pick<Objects, 'put'>;
  readonly keys: { readonly sealing: SealingKey };
}

/** Bucket prefixes for source archives, saved plans and tool output. */
export const sourcesPrefix = 'sources/';
export const savedPlansPrefix = 'plans/saved/';
export const wordsPrefix = 'words/';

/**
 * Stores bytes under a new data key, and returns that key encrypted with the installation's key. `id` must be unique per attempt, so that a
 * retry never finds an object whose key was lost. Unreferenced objects expire.
 * @throws LockkeeperError STORE_UNREACHABLE.
 */
export async function keepObject({ objects, keys: { sealing } }: Keeping, below: string, id: string, bytes: Uint8Array): Promise<KeptObject> {
  const { body, opens } = sealedObject(`${below}${id}`, bytes, randomBytes(sealing));
  await objects.put(opens.object, body, { ifAbsent: true });
  return { object: opens.object, sealed: seal(sealing, opens.key, placeOf(opens.object)), sha256: opens.sha256 };
}

/**
 * Stores bytes under a new data key and returns that key unencrypted. Users with access to both the bucket and the table can then read the
 * object without the installation's key.
 * @throws LockkeeperError STORE_UNREACHABLE.
 */
export async function keepForPeople({ objects, keys: { sealing } }: Keeping, below: string, id: string, bytes: Uint8Array): Promise<SealedObject> {
  const { body, opens } = sealedObject(`${below}${id}`, bytes, randomBytes(sealing));
  await objects.put(opens.object, body, { ifAbsent: true });
  return opens;
}

/** Decrypts a stored object's data key. @throws LockkeeperError SEAL_UNREADABLE if the installation's key has changed. */
export const openerOf = ({ sealing }: Keeping['keys'], { object, sealed, sha256 }: KeptObject): SealedObject => ({
  object,
  key: open(sealing, sealed, placeOf(object)),
  sha256,
});

const placeOf = (object: string): string => `key of ${object}`;

/** Builds random bytes from 12-byte nonces. */
const randomBytes =
  ({ nonce }: SealingKey) =>
  (count: number): Uint8Array =>
    Buffer.concat(Array.from({ length: Math.ceil(count / 12) }, () => nonce())).subarray(0, count);
