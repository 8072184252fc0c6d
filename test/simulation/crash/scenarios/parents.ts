/** Lines in two scopes write to one parent object under its lock (P3). */
import { listItem } from '../../../../shared/adapters/http-api/list-item/list-item.ts';
import { createRegistry } from '../../../../shared/adapters/registry.ts';
import type { Op } from '../../../../shared/model/op/op.ts';
import { policyPath } from '../../../../shared/policy/policy.ts';
import { commitOf } from '../../../support/harness/harness.ts';
import { pullHook } from '../hooks.ts';
import { type CrashScenario, close, togglePullRequest } from '../scenario.ts';
import { itemOf as item, originOf, type SharedList, sharedList, theirs } from '../shared-list.ts';
import type { Simulator } from '../simulator.ts';
import { isComplete } from './releases.ts';

const where = { pull: 7, commit: 'one' };
const other = { pull: 8, commit: 'other' };

const lineOf = (origin: string): string => /^https:\/\/(\w+)\.example$/.exec(origin)?.[1] ?? '?';
const providers = { http: { login: { base_url: 'https://api.login.example' } } };

/** The list for the simulator being created. */
let made: SharedList | undefined;
const bySimulator = new WeakMap<
  Simulator,
  { readonly list: SharedList; readonly unlocked: string[]; writes?: number }
>();
const known = (simulator: Simulator) => bySimulator.get(simulator) as NonNullable<ReturnType<typeof bySimulator.get>>;

/** Checks that each write is made by the line that holds the lock. */
function watchLock(simulator: Simulator, list: SharedList): void {
  const unlocked: string[] = [];
  bySimulator.set(simulator, { list, unlocked });
  list.wrote = (moved) => {
    const { memory, clock } = simulator.harness;
    const lock = memory.items().find(({ pk }) => pk.startsWith('PARENT#'));
    const held =
      lock && lock['released'] !== true && Number(lock['expiresAt']) >= clock.now() ? String(lock['holder']) : 'nobody';
    const others = moved.filter((one) => !held.includes(`#${lineOf(one)}#`));
    if (others.length > 0 || held === 'nobody')
      unlocked.push(`I9: ${moved} was written while ${held} had the lock of the list`);
  };
}

const listed = (simulator: Simulator, wanted: readonly string[]): string[] => {
  const items = [...known(simulator).list.items()].sort().join();
  return items === [...wanted].sort().join() ? [] : [`I5: the list holds ${items}`];
};

export const parents: CrashScenario = {
  name: 'parents',
  about: 'Two lines add items to a list while another pull request removes its own.',
  world() {
    made = sharedList();
    return { registry: createRegistry([listItem as Op]), provider: made.http };
  },
  overtake: (simulator) => togglePullRequest(simulator, where),
  async before(simulator) {
    watchLock(simulator, made as SharedList);
    const { harness } = simulator;
    const tip = commitOf('the policy of the list');
    harness.code.commit(
      tip,
      policyPath,
      JSON.stringify({ version: 1, environments: { preview: { http_hosts: ['api.login.example'] } } }),
    );
    harness.code.tips.set('main', tip);
    harness.pull(8, 'other', [item('z')], { providers });
    await simulator.hook(pullHook('opened', 8, 'other'));
    await simulator.runUntilIdle();
    harness.clock.advance(1000);
  },
  async play(simulator) {
    await close(simulator, other);
    simulator.harness.clock.advance(1);
    simulator.harness.pull(7, 'one', [item('a'), item('b')], { providers });
    await simulator.hook(pullHook('opened', 7, 'one'));
    await simulator.runUntilIdle();
  },
  after(simulator, befallen) {
    const self = known(simulator);
    // The overtaking run closed the pull request, if it was open by then.
    if (simulator.harness.code.pulls.get(7)?.open === false) return listed(simulator, [theirs]);
    if (befallen.mayFail) return isComplete(simulator, befallen);
    self.writes = self.list.writes();
    return [...isComplete(simulator, befallen), ...listed(simulator, [theirs, originOf('a'), originOf('b')])];
  },
  closed(simulator) {
    const { unlocked, writes, list } = known(simulator);
    const more = writes === undefined ? 2 : list.writes() - writes;
    return [
      ...unlocked,
      ...listed(simulator, [theirs]),
      ...(more === 2
        ? []
        : [`I3: a second apply, or what came again, wrote the list: ${more} writes and two removals`]),
    ];
  },
  where,
};
