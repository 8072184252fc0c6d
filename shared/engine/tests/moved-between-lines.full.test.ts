import { expect } from 'vitest';
import { mayFail, runUntilIdle, sweepFaults } from '../../../test/support/harness/fault-sweep.ts';

const before = [
  { id: 'a', things: { x: '1', y: '1' } },
  { id: 'b', things: { z: '1' } },
];
const after = [
  { id: 'a', things: { x: '2', z: '1' } },
  { id: 'b', things: { y: '2' } },
];

sweepFaults(
  'wherever one fault falls (I8, I13, P4)',
  {
    'two lines exchange resources: none is deleted or orphaned, and a close removes them all': [
      async (harness) => {
        await harness.release(7, 'two', after);
        await runUntilIdle(harness);
        expect(harness.provider.writes.filter(({ method }) => method === 'DELETE')).toEqual([]);
        expect(
          harness.memory.items().flatMap(({ sk, entries }) => (sk.startsWith('LEDGER#') ? entries : [])),
        ).not.toContainEqual(expect.objectContaining({ orphan: true }));
        if (!mayFail(harness)) expect(harness.provider.names()).toEqual(['x=2', 'y=2', 'z=1']);
        return 'exchanged';
      },
      async (harness) => {
        await harness.close(7, 'two');
        await runUntilIdle(harness);
        if (!mayFail(harness)) expect(harness.provider.names()).toEqual([]);
      },
    ],
  },
  { first: (harness) => harness.release(7, 'one', before).then(() => undefined) },
);
