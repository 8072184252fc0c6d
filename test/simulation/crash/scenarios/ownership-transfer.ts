/** A branch's scope that a pull request takes over (P4). */

import { commitOf, planOf, planPath } from '../../../support/harness/harness.ts';
import { watchOwners } from '../../../support/invariants/owners.ts';
import { pullHook } from '../hooks.ts';
import { type CrashScenario, togglePullRequest } from '../scenario.ts';
import type { Simulator } from '../simulator.ts';
import { isComplete } from './releases.ts';

const where = { pull: 7, commit: 'one', things: ['x', 'y'] };

const lines = [{ id: 'a', things: { x: '1', y: '1' } }];

/** Ownership violations observed between table writes. */
const strays = new WeakMap<Simulator, string[]>();

export const ownershipTransfer: CrashScenario = {
  name: 'succession',
  about: 'A pull request takes over the resources of a branch released from the CLI.',
  overtake: (simulator) => togglePullRequest(simulator, where),
  // A claim's write condition cannot check the two leases, so only the deadline protects it.
  guardedByTime: ({ port, about }) => port === 'table' && about.includes('"sk":"CLAIM"'),
  async before(simulator) {
    const { harness } = simulator;
    harness.code.commit(commitOf('zero'), planPath, planOf(lines));
    await harness.command({ commit: 'zero', branch: 'feat-7', scope: 'branch-feat-7' });
    await simulator.runUntilIdle();
    harness.clock.advance(1000);
  },
  async play(simulator) {
    const unowned: string[] = [];
    strays.set(simulator, unowned);
    const unwatch = watchOwners(simulator.harness, where.things, (sentence) => void unowned.push(sentence));
    simulator.harness.pull(7, 'one', lines);
    await simulator.hook(pullHook('opened', 7, 'one'));
    await simulator.runUntilIdle();
    unwatch();
  },
  after(simulator, befallen) {
    // The overtaking run closes the pull request, which leaves nothing to own.
    const unowned = befallen.overtaken ? [] : (strays.get(simulator) ?? []);
    const made = simulator.sent.filter(({ method, done }) => method === 'POST' && done).length;
    return [
      ...isComplete(simulator, befallen),
      ...unowned.slice(0, 3),
      ...(made === 2 ? [] : [`I5: ${made} things were made of two that were taken over`]),
    ];
  },
  where,
};
