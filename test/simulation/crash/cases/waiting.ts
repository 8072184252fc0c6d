/** Waking runs that wait for a lease or an event (P3, P5). */
import { pullHook } from '../hooks.ts';
import { newest } from '../scenario.ts';
import type { Simulator } from '../simulator.ts';
import { posts, writes } from './calls.ts';
import type { Case } from './case.ts';
import { deliverDue, deliverUntil, isOfRun, line, open } from './deliveries.ts';

const one = [{ id: 'a', things: { a: '1' } }];
const two = [{ id: 'a', things: { a: '2' } }];
const afterDeployment = [
  { id: 'a', things: { a: '1' } },
  { id: 'w', depends_on: ['a'], things: { w: { from: 'a.url' } } },
];

/** Pauses the second commit's run just before it registers as waiting for the lease. */
async function aboutToWait(simulator: Simulator) {
  simulator.harness.clock.advance(1_000);
  simulator.harness.pull(7, 'two', two);
  await simulator.hook(pullHook('synchronize', 7, 'two'));
  const waiter = await deliverUntil(simulator, isOfRun(simulator));
  await waiter.until(writes('LEASE', '"waiters"'));
  return waiter;
}

/** A run that can proceed must be woken at once, not by a timer (I11). */
function assertWoken(simulator: Simulator): void {
  const run = newest(simulator);
  const next = simulator.harness.queues.nextAt();
  if (run?.phase !== 'done')
    throw new Error(
      `I11: the lease is free, and run ${run?.id} waits for it in ${run?.phase}, ${next === undefined ? 'for ever' : `for ${(next - simulator.harness.clock.now()) / 1000} s still`}`,
    );
}

export const waitingCases: readonly Case[] = [
  {
    id: 'release-before-wait',
    name: 'the lease is released just before a run registers as waiting',
    source: 'm6-wakeup 6-a, 6-b, findings 24',
    guards: ['I11'],
    async play(simulator) {
      await open(simulator, one);
      const holder = await deliverUntil(simulator, line('a'));
      await holder.until(posts('a'));
      const waiter = await aboutToWait(simulator);
      await holder.run();
      await deliverDue(simulator);
      await waiter.run();
      await deliverDue(simulator);
      assertWoken(simulator);
    },
  },
  {
    id: 'wait-before-release',
    name: 'the lease is released just after a run registers as waiting',
    source: 'm6-wakeup 6-c, 6-d',
    guards: ['I11'],
    async play(simulator) {
      await open(simulator, one);
      const holder = await deliverUntil(simulator, line('a'));
      await holder.until(posts('a'));
      const waiter = await aboutToWait(simulator);
      await holder.run();
      const settling = await deliverUntil(simulator, isOfRun(simulator));
      await settling.until(writes('LEASE', '"released"'));
      await waiter.run();
      await settling.run();
      await deliverDue(simulator);
      assertWoken(simulator);
    },
  },
  {
    id: 'deployment-before-wait',
    name: 'a deployment is ready before its run registers as waiting',
    source: 'm6-wakeup 6-e, 6-f, findings 25',
    guards: ['I11'],
    async play(simulator) {
      await open(simulator, afterDeployment);
      await (await deliverUntil(simulator, line('w'))).run();
      const settling = await deliverUntil(simulator, isOfRun(simulator));
      await settling.until(writes('META', '"phase":"waiting"'));
      await simulator.harness.deployed('one', 'success');
      await (await deliverUntil(simulator, (mail) => mail.queue === 'control' && !isOfRun(simulator)(mail))).run();
      await settling.run();
      // No sweep: its poll would hide a lost event.
      await simulator.quiet();
      const run = newest(simulator);
      if (run?.outcome !== 'complete')
        throw new Error(
          `I11: the deployment is ready, and the run that waits for it is ${run?.outcome} in ${run?.phase}`,
        );
    },
  },
  {
    id: 'crash-after-deployment-note',
    name: 'a step records a deployment and crashes before waking the run',
    source: 'm6-wakeup 6-f',
    guards: ['I11'],
    async play(simulator) {
      await open(simulator, afterDeployment);
      await deliverDue(simulator);
      await simulator.harness.deployed('one', 'success');
      const intake = await simulator.take();
      await intake.until(writes('HEAD', '"notes"'));
      await intake.step('after');
      // No sweep: its poll would hide a lost event.
      await simulator.quiet();
      const run = newest(simulator);
      if (run?.outcome !== 'complete')
        throw new Error(
          `I11: the deployment is ready, and the run that waits for it is ${run?.outcome} in ${run?.phase}`,
        );
    },
  },
];
