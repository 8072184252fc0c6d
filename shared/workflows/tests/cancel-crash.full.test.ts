import { expect } from 'vitest';
import { Died } from '../../../test/support/faults/injector.ts';
import { deliverUntil } from '../../../test/support/harness/deliver-until.ts';
import { mayFail, runUntilIdle, sweepFaults } from '../../../test/support/harness/fault-sweep.ts';
import type { Harness } from '../../../test/support/harness/harness.ts';
import { consistencyViolations } from '../../../test/support/invariants/consistency.ts';
import { cancelRun } from '../../lifecycle/control/cancel.ts';
import { ResponseLost } from '../../ports/table.ts';

/** The second line needs several polls to finish. */
const changes = [
  { id: 'a', things: { a: '1' } },
  { id: 'b', things: { b: '1' }, busy: 6, depends_on: ['a'] },
  { id: 'c', things: { c: '1' }, depends_on: ['b'] },
];

/** Cancels the run, retrying after a crash or lost response. */
async function cancelled(harness: Harness, id: string): Promise<void> {
  const run = await harness.run(id);
  const cancel = () => cancelRun(harness.world(), run, { name: 'kim' });
  await cancel().catch((error: unknown) => {
    if (!(error instanceof Died || error instanceof ResponseLost || mayBeStore(error))) throw error;
    return cancel();
  });
}

const mayBeStore = (error: unknown): boolean =>
  (error as { problem?: { code?: string } }).problem?.code === 'STORE_UNREACHABLE';

/** Delivers messages until the second line is polling its provider. */
async function untilMaking(harness: Harness): Promise<void> {
  const isMade = () => harness.provider.writes.some(({ method, name }) => method === 'POST' && name === 'b');
  for (let times = 0; times < 4 && !isMade(); times += 1) {
    await deliverUntil(harness, isMade);
    if (!isMade()) await harness.sweep();
  }
}

/** Inconsistencies, excluding a create left unresolved by a provider fault. The next run resolves it (P4). */
const wrong = (harness: Harness): string[] =>
  consistencyViolations(harness).filter((one) => !(mayFail(harness) && /thing:b$|^b is at the provider/.test(one)));

sweepFaults('wherever one fault falls (P1, I2, I8, I9, I11)', {
  'a run that is long at it is cancelled: what was begun is finished, nothing more is, it says so, and a removal finds all of it':
    [
      async (harness) => {
        harness.pull(7, 'one', changes);
        const id = await harness.event('opened', 7, 'one');
        await untilMaking(harness);
        if ((await harness.run(id)).outcome === 'failed' && mayFail(harness)) return undefined;
        expect(await harness.run(id)).toMatchObject({ phase: 'applying' });
        return id;
      },
      async (harness, id) => {
        await cancelled(harness, id);
        await harness.quiet();
        for (
          let times = 0;
          times < 4 && ((await harness.run(id)).phase !== 'done' || wrong(harness).length > 0);
          times += 1
        )
          await harness.sweep();
        const { outcome } = await harness.run(id);
        if (outcome === 'failed' && mayFail(harness)) return undefined;
        expect(outcome).toBe('cancelled');
        expect(wrong(harness)).toEqual([]);
        expect(harness.provider.names()).toEqual(['a=1', 'b=1']);
        expect(harness.provider.writes.map(({ method, name }) => `${method} ${name}`)).toEqual(['POST a', 'POST b']);
        // After a crash following the ledger write, the retry finds the line unchanged.
        expect(await harness.statuses(id)).toMatchObject({
          a: expect.stringMatching(/^(applied|unchanged)$/),
          c: 'skipped',
        });
        expect((await harness.report(id)).status).toBe('cancelled');
        return id;
      },
      async (harness) => {
        const closed = await harness.close(7, 'one');
        for (let times = 0; times < 4 && (await harness.run(closed.id)).outcome !== 'complete'; times += 1)
          await harness.sweep(60);
        await runUntilIdle(harness);
        expect((await harness.run(closed.id)).outcome).toBe('complete');
        expect([harness.provider.names(), consistencyViolations(harness)]).toEqual([[], []]);
      },
    ],
});
