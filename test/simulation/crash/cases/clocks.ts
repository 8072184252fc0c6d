/** With maximum clock skew, a lease holder must still stop before another run can take the lease (P1.2, P3). */
import { deployedTiming } from '../../../support/harness/cloud-harness.ts';
import { scopeOf } from '../../../support/harness/harness.ts';
import type { Simulator } from '../simulator.ts';
import type { Worker } from '../worker.ts';
import { writes } from './calls.ts';
import type { Case } from './case.ts';
import { close, deliverDue, deliverUntil, line, open } from './deliveries.ts';

const { skew, leaseTtl } = deployedTiming;

/** Pauses a worker before its intent. Both the worker and the lease grant use a slow clock. */
async function behind(simulator: Simulator, wait: number): Promise<Worker> {
  simulator.skew = () => -skew;
  await open(simulator, [{ id: 'a', things: { a: '1' } }]);
  const worker = await deliverUntil(simulator, line('a'));
  simulator.harness.clock.advance(wait);
  await worker.until(writes('LEDGER#a'));
  return worker;
}

/** Sends the create just before a run with a fast clock takes the lease. It arrives afterwards, within its timeout. */
function betweenClocks(id: string, name: string, source: string, wait: number): Case {
  return {
    id,
    name,
    source,
    guards: ['I8', 'I9'],
    async play(simulator) {
      const { harness } = simulator;
      const late = await behind(simulator, wait);
      const expiresAt = Number(harness.memory.peek(`SCOPE#${scopeOf(7)}`, 'LEASE')?.['expiresAt']);
      harness.clock.set(expiresAt - skew - 1000);
      await late.step();
      harness.clock.advance(2000);
      simulator.skew = () => skew;
      await close(simulator);
      await deliverDue(simulator);
      await late.run();
      simulator.skew = () => 0;
    },
  };
}

export const clockCases: readonly Case[] = [
  betweenClocks(
    'skew-with-stored-lease',
    'a line writes at the end of a stored lease, with clock skew',
    'm7-small 7d sibling, findings 16',
    0,
  ),
  betweenClocks(
    'skew-with-renewed-lease',
    'a line writes at the end of a renewed lease, with clock skew',
    'm7-small 7d own clock, findings 16',
    leaseTtl / 2,
  ),
];
