/** Reads at most one byte more than a limit, so that the caller can refuse a huge or endless input without holding it. */
import { closeSync, fstatSync, openSync, readSync } from 'node:fs';

const chunkBytes = 64 * 1024;

/** @throws the system's error. */
export function readFileUpTo(path: string, limit: number): Buffer {
  const descriptor = openSync(path, 'r');
  try {
    // Pipes and devices have no size.
    let bytes = Buffer.allocUnsafe(Math.min(fstatSync(descriptor).size || chunkBytes, limit) + 1);
    for (let length = 0; ; ) {
      const read = readSync(descriptor, bytes, length, bytes.length - length, null);
      length += read;
      if (read === 0 || length > limit) return bytes.subarray(0, length);
      if (length === bytes.length) bytes = Buffer.concat([bytes], Math.min(2 * length, limit + 1));
    }
  } finally {
    closeSync(descriptor);
  }
}
