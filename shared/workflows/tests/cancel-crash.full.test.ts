import { expect } from 'vitest';
import { disagreements } from '../../../test/support/ports/agreement.ts';
import { deliverUntil } from '../../../test/support/ports/deliver-until.ts';
import { mayFail, rest, sweepFaults } from '../../../test/support/ports/fault-sweep.ts';
import { Died } from '../../../test/support/ports/mortal.ts';
import type { Workbench } from '../../../test/support/ports/workbench.ts';
import { cancelRun } from '../../lifecycle/control/cancel.ts';
import { ResponseLost } from '../../ports/table.ts';

/** The second line needs several polls to finish. */
const changes = [
  { id: 'a', things: { a: '1' } },
  { id: 'b', things: { b: '1' }, busy: 6, depends_on: ['a'] },
  { id: 'c', things: { c: '1' }, depends_on: ['b'] },
];

/** Cancels the run, retrying after a crash or lost response. */
async function cancelled(bench: Workbench, id: string): Promise<void> {
  const run = await bench.run(id);
  const cancel = () => cancelRun(bench.world(), run, { name: 'kim' });
  await cancel().catch((error: unknown) => {
    if (!(error instanceof Died || error instanceof ResponseLost || mayBeStore(error))) throw error;
    return cancel();
  });
}

const mayBeStore = (error: unknown): boolean => (error as { problem?: { code?: string } }).problem?.code === 'STORE_UNREACHABLE';

/** Delivers messages until the second line is polling its provider. */
async function untilMaking(bench: Workbench): Promise<void> {
  const isMade = () => bench.provider.writes.some(({ method, name }) => method === 'POST' && name === 'b');
  for (let times = 0; times < 4 && !isMade(); times += 1) {
    await deliverUntil(bench, isMade);
    if (!isMade()) await bench.sweep();
  }
}

/** Inconsistencies, excluding a create left unresolved by a provider fault. The next run resolves it (P4). */
const wrong = (bench: Workbench): string[] => disagreements(bench).filter((one) => !(mayFail(bench) && /thing:b$|^b is at the provider/.test(one)));

sweepFaults('wherever one fault falls (P1, I2, I8, I9, I11)', {
  'a run that is long at it is cancelled: what was begun is finished, nothing more is, it says so, and a removal finds all of it': [
    async (bench) => {
      bench.pull(7, 'one', changes);
      const id = await bench.event('opened', 7, 'one');
      await untilMaking(bench);
      if ((await bench.run(id)).outcome === 'failed' && mayFail(bench)) return undefined;
      expect(await bench.run(id)).toMatchObject({ phase: 'applying' });
      return id;
    },
    async (bench, id) => {
      await cancelled(bench, id);
      await bench.quiet();
      for (let times = 0; times < 4 && ((await bench.run(id)).phase !== 'done' || wrong(bench).length > 0); times += 1) await bench.sweep();
      const { outcome } = await bench.run(id);
      if (outcome === 'failed' && mayFail(bench)) return undefined;
      expect(outcome).toBe('cancelled');
      expect(wrong(bench)).toEqual([]);
      expect(bench.provider.names()).toEqual(['a=1', 'b=1']);
      expect(bench.provider.writes.map(({ method, name }) => `${method} ${name}`)).toEqual(['POST a', 'POST b']);
      // After a crash following the ledger write, the retry finds the line unchanged.
      expect(await bench.statuses(id)).toMatchObject({ a: expect.stringMatching(/^(applied|unchanged)$/), c: 'skipped' });
      expect((await bench.report(id)).status).toBe('cancelled');
      return id;
    },
    async (bench) => {
      const closed = await bench.close(7, 'one');
      for (let times = 0; times < 4 && (await bench.run(closed.id)).outcome !== 'complete'; times += 1) await bench.sweep(60);
      await rest(bench);
      expect((await bench.run(closed.id)).outcome).toBe('complete');
      expect([bench.provider.names(), disagreements(bench)]).toEqual([[], []]);
    },
  ],
});
