/** Races for resource ownership between scopes, manual changes and delayed workers (P4). */
import { commitOf } from '../../../support/harness/harness.ts';
import type { Call } from '../gate.ts';
import { pullHook } from '../hooks.ts';
import { thingsAt } from '../scenario.ts';
import type { Simulator } from '../simulator.ts';
import { deletes, posts, writes } from './calls.ts';
import type { Case } from './case.ts';
import {
  close,
  crashWithoutRedelivery,
  deliverDue,
  deliverUntil,
  isOfRun,
  line,
  open,
  pastLease,
} from './deliveries.ts';

const one = [{ id: 'a', things: { a: '1' } }];

/** Opens pull request 8, which declares the same resource. */
export async function openOther(simulator: Simulator): Promise<void> {
  simulator.harness.clock.advance(1_000);
  simulator.harness.pull(8, 'other', one);
  await simulator.hook(pullHook('opened', 8, 'other'));
}

export async function closeOther(simulator: Simulator): Promise<void> {
  const pull = simulator.harness.code.pulls.get(8);
  if (pull)
    simulator.harness.code.pulls.set(8, { ...pull, open: false, head: { ...pull.head, sha: commitOf('other') } });
  await simulator.hook(pullHook('closed', 8, 'other'));
}

const readsClaim = ({ port, method, about }: Call): boolean =>
  port === 'table' && method === 'get' && about.includes('"CLAIM"');

/** Closes all pull requests and checks that no resources remain. */
async function assertAllDestroyed(simulator: Simulator, commit = 'one'): Promise<void> {
  await close(simulator, commit);
  if (simulator.harness.code.pulls.has(8)) await closeOther(simulator);
  await simulator.runUntilIdle();
  const left = thingsAt(simulator.harness);
  if (left.length > 0) throw new Error(`I8: ${left.join()} remains after all pull requests were closed`);
}

export const claimCases: readonly Case[] = [
  {
    id: 'claim-race',
    name: 'a scope creates a resource and finishes while another checks whether its claim is abandoned',
    source: 'm2-claims 2-a, findings 5, combined scopes SM ledger read before lease when stealing',
    guards: ['I5', 'I8'],
    async play(simulator) {
      await open(simulator, one);
      const owner = await deliverUntil(simulator, line('a'));
      await owner.until(writes('CLAIM'));
      await openOther(simulator);
      const thief = await deliverUntil(simulator, line('a'));
      // The competitor has seen the resource as unclaimed and is about to claim it.
      await thief.until(readsClaim);
      await thief.step();
      await thief.until(readsClaim);
      await owner.step();
      // It reads the claim, then makes the first of its lease and ledger reads.
      await thief.step();
      await thief.step();
      await owner.run();
      await deliverDue(simulator);
      await thief.run();
      await simulator.runUntilIdle();
      await assertAllDestroyed(simulator);
    },
  },
  {
    id: 'abandoned-claim-reused',
    name: 'the owner reuses an abandoned claim just before another scope takes it',
    source: 'm2-claims 2-b, findings 5, combined scopes SM re-claim without a fresh writeId',
    guards: ['I5', 'I8'],
    async play(simulator) {
      await open(simulator, one);
      const owner = await deliverUntil(simulator, line('a'));
      await owner.until(writes('LEDGER#a'));
      crashWithoutRedelivery(simulator, owner);
      simulator.harness.clock.advance(pastLease);
      await openOther(simulator);
      const thief = await deliverUntil(simulator, line('a'));
      await thief.until(writes('CLAIM'));
      simulator.harness.pull(7, 'two', one);
      await simulator.hook(pullHook('synchronize', 7, 'two'));
      await deliverDue(simulator);
      await thief.run();
      await simulator.runUntilIdle();
      await assertAllDestroyed(simulator, 'two');
    },
  },
  {
    id: 'late-claim-drop',
    name: 'a delayed destroy drops a claim after the scope has recreated the resource',
    source: 'm2-claims 2-e, findings 6, combined scopes SM claim removed by owner instead of writeId',
    guards: ['I5', 'I8'],
    async play(simulator) {
      await open(simulator, one);
      await simulator.runUntilIdle();
      await close(simulator);
      const late = await deliverUntil(simulator, line('a'));
      await late.until(writes('CLAIM', '"delete"'));
      simulator.harness.clock.advance(pastLease);
      simulator.harness.pull(7, 'one', one);
      await simulator.hook(pullHook('reopened', 7, 'one'));
      await deliverDue(simulator);
      await late.run();
      await simulator.runUntilIdle();
      await assertAllDestroyed(simulator, 'one');
    },
  },
  {
    id: 'outside-create-before-intent',
    name: 'a resource is created by hand before the intent, and the line crashes before its own create',
    source: 'combined scopes ST 2, protocol P4 (found with our mark)',
    guards: ['I5'],
    async play(simulator) {
      const { harness } = simulator;
      await open(simulator, one);
      const worker = await deliverUntil(simulator, line('a'));
      await worker.until(writes('CLAIM'));
      harness.provider.edit('a', 'theirs');
      // Exceed the clock skew, so that the resource is clearly older than the intent (P4).
      harness.clock.advance(40_000);
      await worker.until(posts('a'));
      worker.die();
      await simulator.runUntilIdle();
      await close(simulator);
      await simulator.runUntilIdle();
      if (harness.provider.names().join() !== 'a=theirs')
        throw new Error(`I5: expected the manually created a, found ${harness.provider.names().join() || 'nothing'}`);
    },
  },
  {
    id: 'create-conflict',
    name: 'a resource is created by hand just before our create, which is rejected',
    source: 'combined scopes ST 2b',
    guards: ['I5'],
    async play(simulator) {
      const { harness } = simulator;
      await open(simulator, one);
      const worker = await deliverUntil(simulator, line('a'));
      await worker.until(posts('a'));
      harness.provider.edit('a', 'theirs');
      await worker.run();
      await simulator.runUntilIdle();
      await close(simulator);
      await simulator.runUntilIdle();
      if (harness.provider.names().join() !== 'a=theirs')
        throw new Error(`I5: expected the manually created a, found ${harness.provider.names().join() || 'nothing'}`);
    },
  },
  {
    id: 'destroy-crash-before-claim-drop',
    name: 'a destroy crashes between removing the entry and the claim, and another scope creates the resource',
    source: 'm2-claims 2-d, findings 6, combined scopes SM claim removed before the entry',
    guards: ['I5', 'I8'],
    // This provider reuses the id when a resource is recreated.
    options: { thingId: () => 'id-a-' },
    async play(simulator) {
      await open(simulator, one);
      await simulator.runUntilIdle();
      await close(simulator);
      const destroying = await deliverUntil(simulator, line('a'));
      await destroying.until(deletes);
      await destroying.step();
      await destroying.step();
      destroying.die();
      await openOther(simulator);
      await deliverDue(simulator);
      const made = simulator.harness.provider.find('a') !== undefined;
      await simulator.runUntilIdle();
      if (made && !simulator.harness.provider.find('a'))
        throw new Error('I5: the destroy of pull request 7 deleted a resource of pull request 8');
    },
  },
  {
    id: 'deployment-during-finalize',
    name: 'a deployment event arrives after finalization has read the pending events',
    source: 'm6-wakeup 6-e, findings 25',
    guards: ['I11'],
    async play(simulator) {
      await open(simulator, [...one, { id: 'w', depends_on: ['a'], things: { w: { from: 'a.url' } } }]);
      await (await deliverUntil(simulator, line('w'))).run();
      const settling = await deliverUntil(simulator, isOfRun(simulator));
      await settling.until(writes('HEAD'));
      await simulator.harness.deployed('one', 'success');
      await (await deliverUntil(simulator, (mail) => mail.queue === 'control' && !isOfRun(simulator)(mail))).run();
      await settling.run();
      // No sweep: its poll would hide a lost event.
      await simulator.quiet();
      if (!simulator.harness.provider.find('w'))
        throw new Error('I11: the deployment is ready, but the waiting line was never applied');
    },
  },
];
