/** Resources that change their owner without being touched: between scopes (P10) and between plans (P11). */

import { putPolicy } from '../../../support/harness/approvals.ts';
import { commitOf, planOf } from '../../../support/harness/harness.ts';
import type { Call } from '../gate.ts';
import { pullHook } from '../hooks.ts';
import { approveAll, type CrashScenario, close, type InjectedFault, release, togglePullRequest } from '../scenario.ts';
import type { Simulator } from '../simulator.ts';
import { pushed } from './approval.ts';

export const shared = [{ id: 'a', things: { x: '1' } }];

/** The pull request that creates `x`. */
export const creator = { pull: 8, commit: 'eight' };

export async function createInOtherPullRequest(simulator: Simulator): Promise<void> {
  simulator.harness.pull(creator.pull, creator.commit, shared);
  await simulator.hook(pullHook('opened', creator.pull, creator.commit));
  await simulator.runUntilIdle();
  simulator.harness.clock.advance(1000);
}

/** A claim's write condition cannot check a lease, so only the deadline protects it. */
const writesClaim = ({ port, about }: Call): boolean => port === 'table' && about.includes('"sk":"CLAIM"');

/** A run that failed for good has not recorded its use, and an overtaken one may be closed. */
function wasUntouched({ sent }: Simulator, { mayFail, overtaken }: InjectedFault): string[] {
  const writes = sent.filter(({ done }) => done).map(({ method, name }) => `${method} ${name}`);
  return mayFail || overtaken || writes.join() === 'POST x'
    ? []
    : [`I13: x was in use, and the provider got ${writes.join(', ')}`];
}

const user = { pull: 7, commit: 'one', things: ['x'] };

export const handover: CrashScenario = {
  name: 'handover',
  about: 'A pull request starts to use the resource of another one, which then closes.',
  overtake: (simulator) => togglePullRequest(simulator, user),
  guardedByTime: writesClaim,
  before: createInOtherPullRequest,
  async play(simulator) {
    simulator.harness.pull(7, 'one', shared);
    await simulator.hook(pullHook('opened', 7, 'one'));
    await simulator.runUntilIdle();
    await close(simulator, creator);
    await simulator.runUntilIdle();
  },
  after: wasUntouched,
  where: user,
};

export const takeFromPreview: CrashScenario = {
  name: 'take',
  about: 'Production takes the resource of a pull request with approval, and the pull request closes.',
  async overtake(simulator) {
    simulator.harness.clock.advance(1000);
    await pushed(simulator, 'three', shared);
    return { commit: 'three', things: ['x'] };
  },
  guardedByTime: writesClaim,
  before: createInOtherPullRequest,
  async play(simulator) {
    await pushed(simulator, 'two', shared);
    await simulator.runUntilIdle();
    await approveAll(simulator);
    await close(simulator, creator);
    await simulator.runUntilIdle();
    await approveAll(simulator);
  },
  after: wasUntouched,
  where: { commit: 'two', things: ['x'] },
};

const moved = { pull: 7, commit: 'two', things: ['x'] };

export const movedLine: CrashScenario = {
  name: 'moved-line',
  about: 'One commit moves a line to another plan and changes its value.',
  overtake: (simulator) => togglePullRequest(simulator, moved),
  guardedByTime: writesClaim,
  async before(simulator) {
    const plans = [
      { name: 'main', path: 'release.plan.yaml' },
      { name: 'data', path: 'data.plan.yaml' },
    ];
    putPolicy(simulator.harness, JSON.stringify({ version: 1, plans }));
    simulator.harness.pull(7, 'one', shared);
    await simulator.hook(pullHook('opened', 7, 'one'));
    await simulator.runUntilIdle();
    simulator.harness.clock.advance(1000);
  },
  async play(simulator) {
    simulator.harness.pull(7, 'two', []);
    simulator.harness.code.commit(commitOf('two'), 'data.plan.yaml', planOf([{ id: 'b', things: { x: '2' } }]));
    await simulator.hook(pullHook('synchronize', 7, 'two'));
    await simulator.runUntilIdle();
  },
  async after(simulator, { mayFail, overtaken }) {
    const { sent, harness } = simulator;
    if (overtaken) return [];
    // The final checks look only at the newest run, which may be that of the other plan.
    if (mayFail) await release(simulator, moved);
    const replaced =
      sent.filter(({ method, done }) => done && method !== 'PATCH').length > 1
        ? ['I13: x was deleted or created again']
        : [];
    return [
      ...replaced,
      ...(harness.provider.names().join() === 'x=2'
        ? []
        : [`I11: the moved line left ${harness.provider.names().join()}`]),
    ];
  },
  where: moved,
};
