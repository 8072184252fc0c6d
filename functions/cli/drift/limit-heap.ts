import { setFlagsFromString } from 'node:v8';

const large = 8 * 1024 * 1024;

/**
 * Trades speed for memory, so that a 50 MB input fits in a 512 MB process. Call before parsing: by default V8's young generation grows to
 * three spaces of 32 MB.
 */
export function spareMemory(bytes: number): void {
  if (bytes < large) return;
  setFlagsFromString('--semi-space-growth-factor=1');
  setFlagsFromString('--heap-growing-percent=50');
}
