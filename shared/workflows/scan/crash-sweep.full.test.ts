/** Injects a fault at each call of a scan. At most one interval may be lost (R2.3, P1, I4, I10). */
import { expect } from 'vitest';
import { mayFail, rest, sweepFaults } from '../../../test/support/ports/fault-sweep.ts';
import { announced, fire, hour, itemsOf, quarter, released, scans } from '../../../test/support/ports/scan-bench.ts';
import type { Workbench } from '../../../test/support/ports/workbench.ts';

async function first(bench: Workbench): Promise<void> {
  await released(bench);
  bench.provider.edit('a', 'by hand');
}

const drifted = (bench: Workbench) => itemsOf(bench, 'DRIFT#a').map((item) => (item['drifted'] as { key: string }[] | undefined)?.map(({ key }) => key));

sweepFaults(
  'with one fault at each call',
  {
    'A scan that the schedule starts': async (bench) => {
      const wrote = bench.provider.writes.length;
      await fire(bench);
      await rest(bench);
      // After any fault, the next poll finds the slot either due or done.
      bench.clock.advance(quarter);
      await fire(bench);
      await rest(bench);
      expect(scans(bench)).toHaveLength(1);
      for (const later of [hour, quarter]) {
        bench.clock.advance(later);
        await fire(bench);
        await rest(bench);
      }
      const all = scans(bench);
      expect(all.map(({ phase }) => phase)).toEqual(['done', 'done']);
      if (!mayFail(bench)) expect(all.map(({ outcome }) => outcome)).toEqual(['complete', 'complete']);
      expect(drifted(bench)).toEqual([['thing:a']]);
      expect(new Set(announced(bench)).size).toBe(1);
      expect(itemsOf(bench, 'DRIFT#a')).toMatchObject([{ told: [expect.any(String)] }]);
      expect(bench.provider.writes).toHaveLength(wrote);
    },
  },
  { first },
);
