import { setFlagsFromString } from 'node:v8';

const largeInputBytes = 8 * 1024 * 1024;

/**
 * Trades speed for memory, so that a 50 MB input fits in a 512 MB process. Call before parsing: by default V8's young generation grows to
 * three spaces of 32 MB.
 */
export function limitHeapGrowth(bytes: number): void {
  if (bytes < largeInputBytes) return;
  setFlagsFromString('--semi-space-growth-factor=1');
  setFlagsFromString('--heap-growing-percent=50');
}
