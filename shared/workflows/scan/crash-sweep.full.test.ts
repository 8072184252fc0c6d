/** Injects a fault at each call of a scan. At most one interval may be lost (P1, I4, I10). */
import { expect } from 'vitest';
import { mayFail, runUntilIdle, sweepFaults } from '../../../test/support/harness/fault-sweep.ts';
import type { Harness } from '../../../test/support/harness/harness.ts';
import { announced, fire, hour, itemsOf, quarter, released, scans } from '../../../test/support/harness/scans.ts';

async function first(harness: Harness): Promise<void> {
  await released(harness);
  harness.provider.edit('a', 'by hand');
}

const drifted = (harness: Harness) =>
  itemsOf(harness, 'DRIFT#a').map((item) => (item['drifted'] as { key: string }[] | undefined)?.map(({ key }) => key));

sweepFaults(
  'with one fault at each call',
  {
    'A scan that the schedule starts': [
      async (harness) => {
        const wrote = harness.provider.writes.length;
        await fire(harness);
        await runUntilIdle(harness);
        // After any fault, the next poll finds the slot either due or done.
        harness.clock.advance(quarter);
        await fire(harness);
        await runUntilIdle(harness);
        expect(scans(harness)).toHaveLength(1);
        for (const later of [hour, quarter]) {
          harness.clock.advance(later);
          await fire(harness);
          await runUntilIdle(harness);
        }
        const all = scans(harness);
        expect(all.map(({ phase }) => phase)).toEqual(['done', 'done']);
        if (!mayFail(harness)) expect(all.map(({ outcome }) => outcome)).toEqual(['complete', 'complete']);
        expect(drifted(harness)).toEqual([['thing:a']]);
        expect(new Set(announced(harness)).size).toBe(1);
        expect(itemsOf(harness, 'DRIFT#a')).toMatchObject([{ told: [expect.any(String)] }]);
        expect(harness.provider.writes).toHaveLength(wrote);
      },
    ],
  },
  { first },
);
