import { policyPath } from '../../../../shared/policy/policy.ts';
import { commitOf, planOf, planPath } from '../../../support/harness/harness.ts';
import { runsOf } from '../../property/state.ts';
import { pushHook, shaOf } from '../hooks.ts';
import type { CrashScenario } from '../scenario.ts';
import type { Simulator } from '../simulator.ts';
import { first, inProduction, next } from './approval.ts';

const policy = `version: 1
environments:
  production:
    rules:
      - { name: updates, match: { line: [a, b], action: update }, then: allow }
      - { name: nothing new, match: { action: create }, then: deny }
`;

type Files = Readonly<Record<string, string>>;

async function pushWithRules(
  simulator: Simulator,
  files: Files,
  commit: string,
  changes: readonly object[],
): Promise<void> {
  const { clock, code } = simulator.harness;
  clock.advance(1000);
  for (const [path, text] of Object.entries(files)) code.commit(commitOf(commit), path, text);
  code.commit(commitOf(commit), planPath, planOf(changes));
  code.tips.set('main', commitOf(commit));
  await simulator.hook(pushHook(commit));
}

/** @param files a policy that denies creations and allows updates. */
export const deniedThenAllowed = (files: Files): Omit<CrashScenario, 'name' | 'about'> => ({
  async overtake(simulator) {
    await pushWithRules(simulator, files, 'four', next);
    return { commit: 'four', things: ['a', 'b'] };
  },
  async before(simulator) {
    await inProduction(simulator, first);
    // Rules count once a released commit has them.
    for (const [path, text] of Object.entries(files)) simulator.harness.code.commit(commitOf('one'), path, text);
  },
  async play(simulator) {
    await pushWithRules(simulator, files, 'two', [...next, { id: 'c', things: { c: '1' } }]);
    await simulator.runUntilIdle();
    if (simulator.harness.code.tips.get('main') === commitOf('two'))
      await pushWithRules(simulator, files, 'three', next);
    await simulator.runUntilIdle();
  },
  after({ harness }, { mayFail, overtaken }) {
    const values = harness.provider.names().join();
    const denied = runsOf(harness).find(({ commit }) => commit === shaOf('two'));
    if (values.includes('c=')) return ['I7: a denied resource was created'];
    if (mayFail || overtaken) return [];
    return [
      ...(denied?.outcome === 'failed' ? [] : [`I11: the denied run ended ${denied?.outcome} in ${denied?.phase}`]),
      ...(values === 'a=2,b=3' ? [] : [`I11: a rule allows the release, and there is ${values}`]),
    ];
  },
  where: { commit: 'three', things: ['a', 'b'] },
});

export const rules: CrashScenario = {
  name: 'rules',
  about: 'A rule denies one push to production, and another rule releases the next without a person.',
  ...deniedThenAllowed({ [policyPath]: policy }),
};
