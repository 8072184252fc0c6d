import { expect } from 'vitest';
import { createFaultInjector } from '../../../test/support/faults/injector.ts';
import { eventTypesOf } from '../../../test/support/harness/bus-events.ts';
import { sweepFaults } from '../../../test/support/harness/fault-sweep.ts';
import type { Harness } from '../../../test/support/harness/harness.ts';
import { configure, holdsOf, postsOf, send } from './holds.fixture.ts';

/** Delivers the command twice, as SQS may. */
async function settle(harness: Harness): Promise<void> {
  const [message] = harness.queues.waiting();
  await harness.quiet();
  if (message) await harness.deliver(message);
  await harness.sweep();
}

async function hold(harness: Harness): Promise<string> {
  const answer = await send(harness, 'kim', 'hold production');
  await settle(harness);
  expect((await answer()).holds).toMatchObject([{ lifted: false, missing: 1 }]);
  expect([(await holdsOf(harness)).length, eventTypesOf(harness), postsOf(harness).length]).toEqual([
    1,
    ['hold.set'],
    1,
  ]);
  return '';
}

async function lift(harness: Harness): Promise<void> {
  const answer = await send(harness, 'robin', 'unhold production');
  await settle(harness);
  expect((await answer()).holds).toMatchObject([{ lifted: true, votes: ['robin'] }]);
  expect(await holdsOf(harness)).toMatchObject([{ state: 'ended', votes: [{ person: { name: 'robin' } }] }]);
  expect(eventTypesOf(harness)).toEqual(['hold.set', 'hold.lifted']);
  expect(postsOf(harness)).toEqual([expect.stringContaining('was held'), expect.stringContaining('was lifted')]);
}

sweepFaults(
  'is stored, answered and announced once, wherever one fault falls',
  { 'a hold that a vote lifts': [hold, lift] },
  {
    fates: createFaultInjector(),
    first: async (harness) => configure(harness),
    extra: { describe: eventTypesOf },
  },
);
