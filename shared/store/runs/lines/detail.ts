/**
 * Lists that are too long for a table item. The item keeps the object's key and hash, so reading the detail needs both
 * the table and the bucket, and replacing the reference makes the old object unreadable.
 */
import { gunzipSync, gzipSync } from 'node:zlib';
import { codedError, problemOf } from '../../../errors/error.ts';
import { decryptObject } from '../../../iac/jobs/encrypted-object.ts';
import { storeUserReadableObject } from '../../../iac/jobs/stored-object.ts';
import { sha256 } from '../../../json/sha256.ts';
import type { EncryptedObjectRef } from '../../../model/iac/tool-work.ts';
import type { DetailRef } from '../../../model/run/lines/job-record.ts';
import type { Objects } from '../../../ports/objects.ts';
import type { WorkerPorts } from '../../../runtime/ports.ts';

export type DetailPorts = Pick<WorkerPorts, 'objects' | 'keys' | 'ids'>;

/** Objects under `runs/` last as long as a run's items, and are written later. */
export const detailPrefix = 'runs/details/';

/**
 * Stores masked JSON, compressed and encrypted. Each attempt writes its own object.
 * @throws LockkeeperError STORE_UNREACHABLE
 */
export async function storeDetail(ports: DetailPorts, run: string, detail: unknown): Promise<DetailRef> {
  const json = Buffer.from(JSON.stringify(detail));
  const stored = await storeUserReadableObject(
    { objects: bucketOf(ports), keys: ports.keys },
    `${detailPrefix}${run}/`,
    ports.ids.fresh(),
    gzipSync(json, { level: 1 }),
  );
  return { ...stored, bytes: json.length };
}

/** Undefined if the object is missing or altered. @throws LockkeeperError STORE_UNREACHABLE */
export async function readDetail<T>(ports: Pick<DetailPorts, 'objects'>, ref: DetailRef): Promise<T | undefined> {
  const stored = await bucketOf(ports).get(ref.object);
  const packed = stored && tryDecrypt(stored.body, ref);
  // mutation-point: detail.verify-hash
  if (!packed || sha256(packed) !== ref.sha256) return undefined;
  return JSON.parse(gunzipSync(packed).toString('utf8')) as T;
}

/** Undefined if the object was altered. */
export function tryDecrypt(body: string, ref: EncryptedObjectRef): Buffer | undefined {
  try {
    return decryptObject(body, ref);
  } catch (error) {
    if (problemOf(error).code === 'SEAL_UNREADABLE') return undefined;
    throw error;
  }
}

function bucketOf({ objects }: Pick<DetailPorts, 'objects'>): Objects {
  if (objects) return objects;
  throw codedError('INTERNAL', 'No bucket is configured.');
}
