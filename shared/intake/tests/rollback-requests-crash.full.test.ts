import { expect } from 'vitest';
import { createFaultInjector } from '../../../test/support/faults/injector.ts';
import { mayFail, sweepFaults } from '../../../test/support/harness/fault-sweep.ts';
import { commitOf, type Harness } from '../../../test/support/harness/harness.ts';
import { liveIn, release, rollbacksOf, send } from './rollback-requests.fixture.ts';

async function request(harness: Harness): Promise<void> {
  const answer = await send(harness, 'kim', { rollback: {} });
  const [message] = harness.queues.waiting();
  await harness.quiet();
  if (message) await harness.deliver(message);
  await harness.sweep();
  expect(rollbacksOf(harness)).toMatchObject([
    { id: await answer(), commit: commitOf('v1'), ...(!mayFail(harness) && { phase: 'awaiting' }) },
  ]);
  expect(liveIn(harness)).toBe('v2');
}

sweepFaults(
  'starts one run, wherever one fault falls',
  { 'a rollback command that is delivered twice': [request] },
  {
    fates: createFaultInjector(),
    async first(harness) {
      for (const number of [1, 2]) await release(harness, number);
    },
  },
);
