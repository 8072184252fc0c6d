import { expect } from 'vitest';
import type { ConsoleAction } from '../../../events/console-request.ts';
import { createFaultInjector } from '../../../test/support/faults/injector.ts';
import { sendFromConsole } from '../../../test/support/harness/console.ts';
import { mayFail, sweepFaults } from '../../../test/support/harness/fault-sweep.ts';
import type { Harness } from '../../../test/support/harness/harness.ts';
import { decodeRun } from '../../model/run/run-codec.ts';
import { ask, decisionOn, withConsole } from './console.fixture.ts';
import { newestRun, registry, runsIn, stops } from './console-buttons.fixture.ts';
import { configure, holdsOf } from './holds.fixture.ts';

/** Delivers the request twice, as SQS may. */
async function settle(harness: Harness, login: string, action: ConsoleAction): Promise<void> {
  const answer = await sendFromConsole(harness, login, action);
  const [message] = harness.queues.waiting();
  await harness.quiet();
  if (message) await harness.deliver(message);
  await harness.sweep();
  expect(await answer()).toMatchObject({ texts: expect.any(Array) });
}

async function reject(harness: Harness): Promise<string> {
  const [run] = harness.memory.items((item) => item['item'] === 'run').map(decodeRun);
  if (!run) throw new Error('No run is waiting.');
  await settle(harness, 'robin', decisionOn(run, 'reject'));
  expect([(await harness.run(run.id)).outcome, harness.provider.things()]).toEqual(['rejected', []]);
  return '';
}

async function hold(harness: Harness): Promise<string> {
  await settle(harness, 'alex', { verb: 'hold', environment: 'production', reason: 'errors are up' });
  expect((await holdsOf(harness)).filter(({ cause }) => cause.is === 'person')).toHaveLength(1);
  return '';
}

sweepFaults(
  'takes effect once and is answered, wherever one fault falls',
  { 'a rejection in the console': [reject], 'a hold in the console': [hold] },
  {
    fates: createFaultInjector(),
    async first(harness) {
      configure(harness, withConsole);
      await ask(harness);
    },
  },
);

/** What each button leaves: the number of runs, and the state of the newest. */
const effects = {
  retry: [3, 'awaiting'],
  cancel: [2, 'cancelled'],
  confirm: [2, 'complete'],
  repair: [3, 'awaiting'],
  rollback: [4, 'awaiting'],
} as const;

for (const verb of Object.keys(effects) as (keyof typeof effects)[]) {
  let action: ConsoleAction;
  async function press(harness: Harness): Promise<string> {
    await settle(harness, 'robin', action);
    const { phase, outcome } = newestRun(harness);
    expect(runsIn(harness)).toHaveLength(effects[verb][0]);
    if (!mayFail(harness)) expect(phase === 'done' ? outcome : phase).toBe(effects[verb][1]);
    return '';
  }
  sweepFaults(
    'takes effect once and is answered, wherever one fault falls',
    { [`the console’s button ${verb}`]: [press] },
    {
      registry,
      fates: createFaultInjector(),
      async first(harness) {
        action = await stops[verb](harness);
      },
    },
  );
}
