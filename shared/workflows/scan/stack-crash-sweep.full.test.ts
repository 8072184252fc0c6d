/** Injects a fault at each call of a stack scan. At most one interval may be lost, and the tool must change nothing (P1, P9, I4). */
import { expect } from 'vitest';
import { runUntilIdle, sweepFaults } from '../../../test/support/harness/fault-sweep.ts';
import { commitOf, type Harness } from '../../../test/support/harness/harness.ts';
import {
  announced,
  fire,
  hour,
  itemsOf,
  policyAt,
  quarter,
  scanned,
  scans,
} from '../../../test/support/harness/scans.ts';
import { type StackHarness, stackLine, stacksOn, withRoot } from '../../../test/support/harness/stacks.ts';

const benches = new WeakMap<Harness, StackHarness>();
const stacks = (harness: Harness): StackHarness => benches.get(harness) as StackHarness;
const policy = { ...scanned, environments: { preview: { ...scanned.environments.preview, stacks: {} } } };

async function first(harness: Harness): Promise<void> {
  benches.set(harness, stacksOn(harness));
  harness.code.history.push(commitOf('c1'));
  policyAt(harness, 'c1', policy);
  await harness.push('c1', [stackLine('net', { a: '1' })]);
  await harness.quiet();
  stacks(harness).state().live.set('thing.a', 'by hand');
}

const drifted = (harness: Harness) =>
  itemsOf(harness, 'DRIFT#net').map((item) =>
    (item['drifted'] as { key: string }[] | undefined)?.map(({ key }) => key),
  );

sweepFaults(
  'with one fault at each call',
  {
    'A scan of a stack': async (harness) => {
      const before = stacks(harness).jobs().length;
      await fire(harness);
      await runUntilIdle(harness);
      harness.clock.advance(quarter);
      await fire(harness);
      await runUntilIdle(harness);
      expect(scans(harness)).toHaveLength(1);
      const [scan] = scans(harness);
      expect(scan?.phase).toBe('done');
      if (scan?.outcome !== 'complete') {
        harness.clock.advance(hour);
        await fire(harness);
        await runUntilIdle(harness);
        expect(scans(harness).at(-1)).toMatchObject({ phase: 'done', outcome: 'complete' });
      }
      expect(drifted(harness)).toEqual([['infra/net/thing.a']]);
      expect(new Set(announced(harness)).size).toBe(1);
      expect([...new Set(stacks(harness).jobs().slice(before))]).toEqual(['plan']);
      expect(stacks(harness).state().live.get('thing.a')).toBe('by hand');
    },
  },
  { first, registry: withRoot },
);
