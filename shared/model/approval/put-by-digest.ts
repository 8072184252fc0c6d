import type { Objects } from '../../ports/objects.ts';

/**
 * Stores an object whose key holds the digest of its body. Any other body under that key is damage, and gets a new
 * version on top. Readers verify the digest, so a lost race does no harm.
 */
export async function putByDigest(objects: Objects, key: string, body: string): Promise<void> {
  if ((await objects.put(key, body, { ifAbsent: true })).stored) return;
  const found = await objects.get(key);
  if (found?.body !== body) await objects.put(key, body, found ? { ifMatch: found.etag } : { ifAbsent: true });
}
