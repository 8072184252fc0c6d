import { isUnreadable, LockkeeperError } from '../../../errors/error.ts';
import { decryptObject } from '../../../iac/jobs/encrypted-object.ts';
import { unwrapObjectKey } from '../../../iac/jobs/stored-object.ts';
import { sha256 } from '../../../json/sha256.ts';
import type { EncryptedArtifact } from '../../../model/iac/encrypted-artifact.ts';
import type { Ports } from '../../../runtime/ports.ts';

export interface CheckoutPorts extends Pick<Ports, 'keys'> {
  readonly objects: Pick<Ports['objects'], 'get'>;
}

/** The archive that a teardown keeps. Undefined if it has expired or is damaged, or its key is lost. */
export async function readKeptCheckout(
  { objects, keys }: CheckoutPorts,
  checkout: EncryptedArtifact,
): Promise<Uint8Array | undefined> {
  try {
    const stored = await objects.get(checkout.object);
    const archive = stored && decryptObject(stored.body, unwrapObjectKey(keys, checkout));
    return archive && sha256(archive) === checkout.sha256 ? archive : undefined;
  } catch (error) {
    if (error instanceof LockkeeperError && (error.code === 'SEAL_UNREADABLE' || isUnreadable(error.code)))
      return undefined;
    throw error;
  }
}
