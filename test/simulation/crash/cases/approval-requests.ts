/** Approval requests must match the planned state and respect cancellation (P7). */
import { cancelRun } from '../../../../shared/lifecycle/control/cancel.ts';
import { runsOf } from '../../property/state.ts';
import { approveAll, newest } from '../scenario.ts';
import { first, inProduction, next, pushed } from '../scenarios/approval.ts';
import type { Simulator } from '../simulator.ts';
import type { Case } from './case.ts';
import { runUntilCall } from './deliveries.ts';

/** The first commit is applied in production, and the second one pushed. */
async function released(simulator: Simulator): Promise<void> {
  await inProduction(simulator, first);
  await pushed(simulator, 'two', next);
}

export const approvalRequestCases: readonly Case[] = [
  {
    id: 'cancel-while-stale',
    name: 'a run is cancelled just as it is found stale',
    source: 'combined gated GT 3b',
    guards: ['I12'],
    async play(simulator) {
      await released(simulator);
      await simulator.runUntilIdle();
      simulator.harness.provider.remove('b');
      await simulator.click({ user: 'U0000ROBIN', button: 'Approve' });
      await (await runUntilCall(simulator, 'table.write "sk":"STALE#')).run();
      const worker = await runUntilCall(simulator, 'table.write "state":"closed"');
      const run = newest(simulator);
      if (run)
        await cancelRun(
          {
            ...simulator.harness.world(),
            table: simulator.harness.memory.table,
            queues: simulator.harness.queues.queues,
          },
          run,
          {
            name: 'olga',
          },
        );
      await worker.run();
      await simulator.runUntilIdle();
      if (runsOf(simulator.harness).some(({ phase }) => phase === 'awaiting'))
        throw new Error('I12: a cancelled run requested approval again');
    },
  },
  {
    id: 'release-during-planning',
    name: 'another run writes between planning a line and requesting approval',
    source:
      'm4-approval 4-g, combined gated GM ledger read last, combined gated GM guard does not compare the state digest',
    guards: ['I12'],
    async play(simulator) {
      const { harness } = simulator;
      await released(simulator);
      const worker = await runUntilCall(simulator, 'objects.get /state-');
      // Simulate another run recording its change to b.
      const found = harness.memory.items().find(({ sk, pk }) => sk === 'LEDGER#b' && pk.includes('production'));
      if (found)
        await harness.memory.table.write(
          { pk: found.pk, sk: found.sk },
          { set: { version: 'of another run' } },
          { is: 'always' },
        );
      await worker.run();
      await simulator.runUntilIdle();
      await simulator.click({ user: 'U0000ROBIN', button: 'Approve' });
      await simulator.runUntilIdle();
      const run = newest(simulator);
      const asked = harness.memory
        .items()
        .filter((item) => item.sk.startsWith('QUESTION#') && item['run'] === run?.id).length;
      if (asked < 2) throw new Error('I12: a stale plan was applied without a new approval');
      await approveAll(simulator);
    },
  },
];
