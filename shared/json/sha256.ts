import { createHash, hash } from 'node:crypto';

type Hashable = string | Uint8Array;

/** Hex SHA-256. Apply an HMAC before storing the hash of a secret, because a short value can be guessed from its hash. */
export const sha256 = (data: Hashable): string => hash('sha256', data);

export const sha256Bytes = (data: Hashable): Buffer => hash('sha256', data, 'buffer');

/** Hex SHA-256 of the parts' concatenation, which is never held in memory. */
export function sha256OfParts(parts: Iterable<Hashable>): string {
  const running = createHash('sha256');
  for (const part of parts) running.update(part);
  return running.digest('hex');
}

/** From 0 to a half. Derived from `seed`, so that competing retries spread out and simulations stay repeatable. */
export const hashedJitter = (seed: string): number => sha256Bytes(seed).readUInt8() / 512;
