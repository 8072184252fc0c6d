import type { Simulator } from '../simulator.ts';

/**
 * Checks that only the lease holder inserts ledger lines. Inserts cannot be fenced, and the I9 check ignores empty ones (P4).
 * @param from index of the first write to check. The lease must not have changed since.
 */
export function refuseInsertsWithoutLease({ harness }: Simulator, from: number): void {
  for (const { key, change, applied } of harness.memory.writes.slice(from)) {
    if (!applied || !key.sk.startsWith('LEDGER#') || !('put' in change)) continue;
    const lease = harness.memory.peek(key.pk, 'LEASE');
    const run = change.put['lastRun'];
    if (lease?.['holder'] !== run || lease?.['released'] === true)
      throw new Error(
        `I9: run ${String(run)} made ${key.sk}, and ${lease?.['released'] === true ? 'nobody' : String(lease?.['holder'])} has the lease`,
      );
  }
}
