import { expect } from 'vitest';
import { putPolicy, wake, writeDecision } from '../../../../test/support/harness/approvals.ts';
import { mayFail, runUntilIdle, sweepFaults } from '../../../../test/support/harness/fault-sweep.ts';
import type { Harness } from '../../../../test/support/harness/harness.ts';
import type { Run } from '../../../model/run/run.ts';

const open = (harness: Harness) =>
  harness.memory.items().filter((item) => item.sk.startsWith('QUESTION#') && item['state'] === 'open');

/** Waits for the approval request. Undefined if a provider fault failed the run. */
async function parked(harness: Harness, id: string, q: number): Promise<Run | undefined> {
  await harness.quiet();
  for (let times = 0; times < 4 && (await harness.run(id)).phase !== 'awaiting'; times += 1) await harness.sweep();
  const run = await harness.run(id);
  if (run.outcome === 'failed' && mayFail(harness)) return undefined;
  expect(run).toMatchObject({ phase: 'awaiting', approval: { request: { q } } });
  if (open(harness).length === 0) await harness.sweep();
  expect(open(harness).map((item) => [item['run'], item['q']])).toEqual([[id, q]]);
  return run;
}

async function answered(harness: Harness, run: Run): Promise<void> {
  await writeDecision(harness, run, 'approve');
  await wake(harness, run);
}

/** One line keeps the test fast. Rechecking works the same for many. */
sweepFaults('wherever one fault falls (I7, I11, I12)', {
  'a recheck that finds another plan asks about that one, and one that finds the same lets it go on': [
    async (harness) => {
      putPolicy(harness, JSON.stringify({ version: 1, environments: { production: { recheck: true } } }));
      harness.provider.edit('x', '2');
      harness.pull(7, 'one', [{ id: 'a', things: { x: '1' } }]);
      const id = await harness.command({
        commit: 'one',
        environment: 'production',
        scope: 'main',
        options: { busy: 'wait' },
      });
      return (await parked(harness, id, 1)) && id;
    },
    async (harness, id) => {
      harness.provider.remove('x');
      await answered(harness, await harness.run(id));
      if (!(await parked(harness, id, 2))) return undefined;
      expect(harness.provider.writes).toEqual([]);
      return id;
    },
    async (harness, id) => {
      const again = await harness.run(id);
      await writeDecision(harness, again, 'approve');
      await runUntilIdle(harness);
      for (let times = 0; times < 3 && (await harness.run(id)).phase !== 'done'; times += 1) await harness.sweep();
      if ((await harness.run(id)).outcome !== 'complete' && mayFail(harness)) return;
      expect((await harness.run(id)).outcome).toBe('complete');
      expect([harness.provider.names(), open(harness), [...harness.states.open]]).toEqual([['x=1'], [], []]);
      expect((await harness.report(id)).stops).toMatchObject([
        { step: 'guard', cause: 'drift', differs: true, replanned: again.approval.request?.digest },
      ]);
      expect(harness.logged.filter(({ message }) => message === 'plan.stale').length).toBeGreaterThan(0);
    },
  ],
});
