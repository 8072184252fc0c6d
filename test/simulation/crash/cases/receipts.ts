/** Delayed finalization must not break the receipt chain or overwrite newer state (P5). */
import { repository } from '../../../support/harness/harness.ts';
import { pullHook } from '../hooks.ts';
import { newest } from '../scenario.ts';
import type { Simulator } from '../simulator.ts';
import { writes } from './calls.ts';
import type { Case } from './case.ts';
import { deliverDue, deliverUntil, isOfRun, line, open, pastLease } from './deliveries.ts';

const latest = `receipts/${repository.id}/main/preview/pr-7/latest.json`;

/** Pauses the first commit's finalization at a call, releases a second commit, then resumes. */
function overtakenAt(
  id: string,
  name: string,
  source: string,
  at: Parameters<Awaited<ReturnType<Simulator['take']>>['until']>[0],
): Case {
  return {
    id,
    name,
    source,
    guards: ['I6', 'I9'],
    async play(simulator) {
      const { harness } = simulator;
      await open(simulator, [{ id: 'a', things: { a: '1' } }]);
      await (await deliverUntil(simulator, line('a'))).run();
      const late = await deliverUntil(simulator, isOfRun(simulator));
      await late.until(at);
      harness.clock.advance(pastLease);
      harness.pull(7, 'two', [{ id: 'a', things: { a: '2' } }]);
      await simulator.hook(pullHook('synchronize', 7, 'two'));
      await deliverDue(simulator);
      await late.run();
      await simulator.runUntilIdle();
      const run = newest(simulator);
      const top = JSON.parse(harness.bucket.bodies(latest).at(-1) ?? '{}') as { run?: string };
      if (top.run !== run?.id)
        throw new Error(`I6: run ${run?.id} has settled last, and the newest receipt is of ${top.run ?? 'nobody'}`);
      const head = harness.memory.items().find(({ sk }) => sk === 'HEAD');
      const last = (head?.['history'] as { sha: string }[] | undefined)?.at(-1)?.sha;
      if (last !== run?.commit)
        throw new Error(`I9: commit ${run?.commit} was applied last, and the head names ${String(last)}`);
    },
  };
}

export const receiptCases: readonly Case[] = [
  overtakenAt(
    'late-receipt',
    'finalization is delayed before storing its receipt',
    'm7-small 7b-5, findings 20',
    ({ port, method, about }) => port === 'objects' && method === 'put' && !about.includes('latest.json'),
  ),
  overtakenAt(
    'late-receipt-link',
    'finalization is delayed before linking its receipt',
    'm7-small 7b-2, 7b-3, 7b-4, findings 20',
    ({ port, method, about }) => port === 'objects' && method === 'put' && about.includes('latest.json'),
  ),
  overtakenAt(
    'late-head-write',
    'finalization is delayed before writing the head',
    'm7-small 7b-1, 7b-6, findings 20',
    writes('HEAD', '"history"'),
  ),
];
