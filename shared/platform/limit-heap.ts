import { setFlagsFromString } from 'node:v8';

const largeInputBytes = { report: 8 * 1024 * 1024, plan: 128 * 1024 };

/**
 * Trades speed for memory, so that a 50 MB report or a 10,000-line plan fits in a 512 MB process. Call before parsing: by default
 * V8's young generation grows to three spaces of 32 MB.
 */
export function limitHeapGrowth(bytes: number, input: keyof typeof largeInputBytes = 'report'): void {
  if (bytes < largeInputBytes[input]) return;
  setFlagsFromString('--semi-space-growth-factor=1');
  setFlagsFromString('--heap-growing-percent=50');
}
