/** A scope starts to use a resource while its owner deletes or changes it (P10). */
import { runsOf } from '../../property/state.ts';
import type { Call } from '../gate.ts';
import { pullHook } from '../hooks.ts';
import { approve, approveAll, close as closePull, thingsAt } from '../scenario.ts';
import { pushed } from '../scenarios/approval.ts';
import { createInOtherPullRequest, creator, shared } from '../scenarios/shared-use.ts';
import type { Simulator } from '../simulator.ts';
import { deletes, writes } from './calls.ts';
import type { Case } from './case.ts';
import { deliverDue, open, runUntilCall } from './deliveries.ts';

/** Throws if a run of the scope completed, and `x` is gone. */
export function expectDeclaredExists({ harness }: Simulator, scope: string): void {
  const isGreen = runsOf(harness).some((run) => run.scope === scope && run.outcome === 'complete');
  if (isGreen && !thingsAt(harness).includes('x')) throw new Error(`I13: ${scope} is green, and x is gone`);
}

/** Pauses the owner's destroy at a call, and lets pull request 7 run meanwhile. */
const useDuringDestroy =
  (at: (call: Call) => boolean): Case['play'] =>
  async (simulator) => {
    await createInOtherPullRequest(simulator);
    await closePull(simulator, creator);
    const owner = await runUntilCall(simulator, at);
    await open(simulator, shared);
    await deliverDue(simulator);
    await owner.run();
    await simulator.runUntilIdle();
    expectDeclaredExists(simulator, 'pr-7');
  };

export const useCases: readonly Case[] = [
  {
    id: 'owner-closes-after-use',
    name: 'a pull request uses the resource of another one, which closes',
    source: 'protocol P10',
    guards: ['I13'],
    async play(simulator) {
      await createInOtherPullRequest(simulator);
      await open(simulator, shared);
      await simulator.runUntilIdle();
      await closePull(simulator, creator);
      await simulator.runUntilIdle();
      expectDeclaredExists(simulator, 'pr-7');
    },
  },
  {
    id: 'use-before-mark',
    name: 'a use starts after the destroy has read the claim',
    source: 'protocol P10',
    guards: ['I13'],
    play: useDuringDestroy(writes('CLAIM', '"writing"')),
  },
  {
    id: 'use-before-delete',
    name: 'a use starts just before the delete is sent',
    source: 'protocol P10',
    guards: ['I13'],
    play: useDuringDestroy(deletes),
  },
  {
    id: 'delete-between-reads',
    name: 'the owner deletes a resource after another scope has read it, and before that scope reads the claim',
    source: 'protocol P10',
    guards: ['I13'],
    async play(simulator) {
      await createInOtherPullRequest(simulator);
      await open(simulator, shared);
      const user = await runUntilCall(
        simulator,
        ({ port, method, about }) => port === 'table' && method === 'get' && about.includes('"sk":"CLAIM"'),
      );
      await closePull(simulator, creator);
      await deliverDue(simulator);
      await user.run();
      await simulator.runUntilIdle();
      expectDeclaredExists(simulator, 'pr-7');
    },
  },
  {
    id: 'take-before-update',
    name: 'production is approved to take a resource while its preview is about to change it',
    source: 'protocol P10',
    guards: ['I13'],
    async play(simulator) {
      const { harness } = simulator;
      await createInOtherPullRequest(simulator);
      await pushed(simulator, 'two', shared);
      await simulator.runUntilIdle();
      harness.pull(creator.pull, 'nine', [{ id: 'a', things: { x: '2' } }]);
      await simulator.hook(pullHook('synchronize', creator.pull, 'nine'));
      const preview = await runUntilCall(
        simulator,
        ({ port, about }) => port === 'provider' && about.includes('"method":"PATCH"'),
      );
      await simulator.click(approve);
      await deliverDue(simulator);
      await preview.run();
      await simulator.runUntilIdle();
      const isGreen = runsOf(harness).some(({ scope, outcome }) => scope === 'main' && outcome === 'complete');
      if (isGreen && harness.provider.find('x')?.value !== '1')
        throw new Error('I13: a preview changed what production uses');
      await closePull(simulator, { ...creator, commit: 'nine' });
      await simulator.runUntilIdle();
      await approveAll(simulator);
    },
  },
  {
    id: 'use-before-recreate',
    name: 'a use starts after a recreate has read the claim',
    source: 'protocol P10',
    guards: ['I13'],
    async play(simulator) {
      await createInOtherPullRequest(simulator);
      await simulator.harness.command({
        commit: creator.commit,
        scope: 'pr-8',
        pullRequest: 8,
        branch: 'feat-8',
        options: { busy: 'wait', recreate: ['a'] },
      });
      const owner = await runUntilCall(
        simulator,
        (call) => call.port === 'table' && call.method === 'get' && call.about.includes('"sk":"CLAIM"'),
      );
      await owner.step();
      await open(simulator, shared);
      await deliverDue(simulator);
      await owner.run();
      await simulator.runUntilIdle();
      if (simulator.sent.some(({ method }) => method === 'DELETE'))
        throw new Error('I13: a recreate deleted x, which pr-7 uses');
    },
  },
];
