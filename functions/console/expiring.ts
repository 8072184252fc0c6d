import type { Clock } from '../../shared/ports/clock.ts';

/** Values that one process keeps for a limited time. */
export interface Expiring {
  /** Returns the kept value if it is younger than `maxAgeMs`. Its age counts from before it was loaded. Failures are not kept. */
  remember<T>(key: string, maxAgeMs: number, load: () => Promise<T>): Promise<T>;
  forget(prefix: string): void;
}

/** Nothing is kept for longer. */
export const longestMs = 300_000;

export function createExpiring(clock: Pick<Clock, 'now'>): Expiring {
  const entries = new Map<string, { readonly at: number; readonly value: Promise<unknown> }>();
  return {
    remember<T>(key: string, maxAgeMs: number, load: () => Promise<T>): Promise<T> {
      const now = clock.now();
      // The map is in the order of insertion, oldest first.
      for (const [old, { at }] of entries) {
        if (now - at < longestMs) break;
        entries.delete(old);
      }
      const kept = entries.get(key);
      if (kept && now - kept.at < Math.min(maxAgeMs, longestMs)) return kept.value as Promise<T>;
      const value = load();
      entries.delete(key);
      entries.set(key, { at: now, value });
      value.catch(() => entries.get(key)?.value === value && entries.delete(key));
      return value;
    },
    forget(prefix) {
      for (const key of entries.keys()) if (key.startsWith(prefix)) entries.delete(key);
    },
  };
}
