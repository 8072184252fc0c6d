import type { Ids } from '../../../shared/ports/ids.ts';

export interface CountingIds extends Ids {
  /** Takes a snapshot and returns a reusable restore function. */
  keep(): () => void;
}

/** Sequential 26-character ids. Use `prefix` to keep two generators apart. */
export function countingIds(prefix = ''): CountingIds {
  let count = 0;
  return {
    fresh: () => prefix + String(++count).padStart(26 - prefix.length, '0'),
    keep() {
      const kept = count;
      return () => {
        count = kept;
      };
    },
  };
}
