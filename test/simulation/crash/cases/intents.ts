/** Abandoned and delayed intents while another scope wants the same resource (P4). */
import { pullHook } from '../hooks.ts';
import { thingsAt } from '../scenario.ts';
import type { Simulator } from '../simulator.ts';
import type { Worker } from '../worker.ts';
import { posts, writes } from './calls.ts';
import type { Case } from './case.ts';
import { closeOther, openOther } from './claims.ts';
import { close, crashWithoutRedelivery, deliverDue, deliverUntil, line, open, pastLease } from './deliveries.ts';

const one = [{ id: 'a', things: { a: '1' } }];

/** Leaves an intent for `a` in pull request 7 by crashing before the create. */
async function leftIntent(simulator: Simulator): Promise<void> {
  await open(simulator, one);
  const worker = await deliverUntil(simulator, line('a'));
  await worker.until(posts('a'));
  crashWithoutRedelivery(simulator, worker);
  simulator.harness.clock.advance(pastLease);
}

/** Closes pull request 7 and pauses its destroy before the provider lookup. */
async function resolving(simulator: Simulator): Promise<Worker> {
  await close(simulator);
  const worker = await deliverUntil(simulator, line('a'));
  await worker.until(({ port }) => port === 'provider');
  return worker;
}

/** Resources of pull request 8 must exist until it is closed. */
async function assertOtherScopeIntact(simulator: Simulator): Promise<void> {
  const made = simulator.sent.find(({ method, done, run }) => method === 'POST' && done && run.scope === 'pr-8')?.id;
  await simulator.runUntilIdle();
  if (made && simulator.harness.provider.find('a')?.id !== made)
    throw new Error('I5: pull request 8 has made a, and the destroy of 7 has deleted it');
  await closeOther(simulator);
  await simulator.runUntilIdle();
  if (thingsAt(simulator.harness).length > 0)
    throw new Error(`I8: every pull request is closed, and ${thingsAt(simulator.harness).join()} is there`);
}

export const intentCases: readonly Case[] = [
  {
    id: 'late-intent',
    name: 'an intent is written after its lease expired, and another scope has claimed and created the resource',
    source: 'm2-claims 2-c2, findings 4',
    guards: ['I5', 'I8'],
    async play(simulator) {
      await open(simulator, one);
      const late = await deliverUntil(simulator, line('a'));
      await late.until(writes('LEDGER#a'));
      simulator.harness.clock.advance(pastLease);
      await openOther(simulator);
      const thief = await deliverUntil(simulator, line('a'));
      await thief.until(writes('CLAIM'));
      await late.step();
      crashWithoutRedelivery(simulator, late);
      await thief.run();
      await deliverDue(simulator);
      await close(simulator);
      await assertOtherScopeIntact(simulator);
    },
  },
  {
    id: 'late-intent-drop',
    name: 'a delayed destroy drops an intent after the next run has created the resource',
    source: 'm2-claims 2-c3, findings 4, 22',
    guards: ['I8', 'I9'],
    async play(simulator) {
      const { harness } = simulator;
      await leftIntent(simulator);
      const late = await resolving(simulator);
      await late.step();
      harness.clock.advance(pastLease);
      harness.pull(7, 'one', one);
      await simulator.hook(pullHook('reopened', 7, 'one'));
      await deliverDue(simulator);
      await late.run();
      await openOther(simulator);
      await simulator.runUntilIdle();
      await close(simulator);
      await simulator.runUntilIdle();
      await closeOther(simulator);
      await simulator.runUntilIdle();
      if (thingsAt(harness).length > 0)
        throw new Error(
          `I8: the pull requests that made and used it are closed, and ${thingsAt(harness).join()} is there`,
        );
    },
  },
  {
    id: 'contested-intent',
    name: 'another scope claims a resource while an abandoned intent for it is being resolved',
    source: 'm2-claims 2-g, findings 4',
    guards: ['I5'],
    async play(simulator) {
      await leftIntent(simulator);
      const late = await resolving(simulator);
      simulator.harness.clock.advance(pastLease);
      await openOther(simulator);
      await deliverDue(simulator, (mail) => mail.queue === 'control' || line('a')(mail));
      await late.run();
      await assertOtherScopeIntact(simulator);
    },
  },
];
