import { randomInt } from 'node:crypto';
import { monotonicFactory } from 'ulid';
import type { Ids } from '../ports/ids.ts';

/** ULIDs, in order of creation even within one millisecond of one process. */
export function ulids(): Ids {
  // `randomInt` draws from a buffer. The default source calls into OpenSSL for every character.
  const next = monotonicFactory(() => randomInt(256) / 256);
  return { fresh: () => next() };
}
