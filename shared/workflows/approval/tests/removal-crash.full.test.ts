import { expect } from 'vitest';
import { putPolicy, wake, writeDecision } from '../../../../test/support/harness/approvals.ts';
import { mayFail, runUntilIdle, sweepFaults } from '../../../../test/support/harness/fault-sweep.ts';
import type { Harness } from '../../../../test/support/harness/harness.ts';
import { storedRun } from '../../../../test/support/harness/stored-run.ts';
import type { Run } from '../../../model/run/run.ts';

const open = (harness: Harness) =>
  harness.memory.items().filter((item) => item.sk.startsWith('QUESTION#') && item['state'] === 'open');

/** Waits until the removal has the only open approval request (I12). */
async function parked(harness: Harness, id: string): Promise<Run> {
  await harness.quiet();
  for (let times = 0; times < 4 && (await harness.run(id)).phase !== 'awaiting'; times += 1) await harness.sweep();
  const run = await harness.run(id);
  expect(run).toMatchObject({ phase: 'awaiting', kind: 'destroy' });
  if (open(harness).length === 0) await harness.sweep();
  expect(open(harness).map((item) => [item['run'], item['q']])).toEqual([[id, run.approval.request?.q]]);
  return run;
}

async function approved(harness: Harness, run: Run): Promise<void> {
  await writeDecision(harness, run, 'approve');
  await wake(harness, run);
  await harness.quiet();
}

/** A destroy awaiting approval, after which one of its two resources changes. */
async function askedThenMoved(harness: Harness): Promise<void> {
  await harness.release(7, 'one', [
    { id: 'a', things: { a: '1' } },
    { id: 'b', things: { b: '1' }, depends_on: ['a'] },
  ]);
  putPolicy(harness, JSON.stringify({ version: 1, environments: { preview: { protected: true } } }));
  harness.clock.advance(1000);
  await harness.close(7, 'one');
  harness.provider.edit('a', 'by hand');
}

const removal = (harness: Harness): Run =>
  storedRun(harness.memory.items().find((item) => item['kind'] === 'destroy' && item.sk === 'META'));

sweepFaults(
  'wherever one fault falls (I7, I8, I11, I12)',
  {
    'a removal is approved, finds one line moved, is asked about again, and takes everything away once': [
      async (harness) => {
        const { id } = removal(harness);
        await approved(harness, await parked(harness, id));
        await parked(harness, id);
        expect(harness.provider.names()).toContain('a=by hand');
        return id;
      },
      async (harness, id) => {
        await approved(harness, await harness.run(id));
        for (let times = 0; times < 4 && (await harness.run(id)).outcome !== 'complete'; times += 1) {
          await harness.sweep();
          // The schedule retries a failed removal, which requests approval for the rest.
          if (mayFail(harness) && (await harness.run(id)).phase === 'awaiting')
            await approved(harness, await parked(harness, id));
        }
        await runUntilIdle(harness);
        expect((await harness.run(id)).outcome).toBe('complete');
        expect([harness.provider.names(), open(harness), [...harness.states.open]]).toEqual([[], [], []]);
        if (!mayFail(harness))
          expect(await harness.report(id)).toMatchObject({ stops: [{ step: 'a', cause: 'drift' }] });
      },
    ],
  },
  { first: askedThenMoved },
);
