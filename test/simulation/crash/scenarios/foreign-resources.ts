/** Scenarios with a resource that Lockkeeper did not create. */
import { runsOf } from '../../property/state.ts';
import { pullHook } from '../hooks.ts';
import { type CrashScenario, togglePullRequest } from '../scenario.ts';
import type { Simulator } from '../simulator.ts';
import { applied } from './releases.ts';

const theirs = 'theirs';

const checkUntouched = ({ harness }: Simulator): string[] => {
  const value = harness.provider.find(theirs)?.value;
  return value === 'by hand' ? [] : [`I5: the manually created resource is ${value}`];
};

const changed = { pull: 7, commit: 'two', things: ['a', 'b', 'more', theirs] };

export const plan: CrashScenario = {
  name: 'plan',
  about: 'A CLI plan next to a manually created resource writes nothing.',
  overtake: (simulator) => togglePullRequest(simulator, changed),
  async before(simulator) {
    simulator.harness.provider.edit(theirs, 'by hand');
    await applied([
      { id: 'a', things: { a: '1' } },
      { id: 'b', things: { b: { from: 'a.value' } } },
    ])(simulator);
  },
  async play(simulator) {
    const { harness } = simulator;
    harness.pull(7, 'two', [
      { id: 'a', things: { a: '2', more: '1' } },
      { id: 'b', things: { b: { from: 'a.value' } } },
    ]);
    harness.clock.advance(1);
    await harness.command({
      intent: 'plan',
      commit: 'two',
      scope: 'pr-7',
      branch: 'feat-7',
      options: { busy: 'wait' },
    });
    await simulator.runUntilIdle();
  },
  after(simulator, { overtaken }) {
    const { harness } = simulator;
    const planned = runsOf(harness).find(({ request }) => request.intent === 'plan');
    const things = harness.provider.names().join();
    // The overtaking run closed the pull request.
    return [
      ...(things === `${overtaken ? '' : 'a=1,b=1,'}${theirs}=by hand` ? [] : [`I4: after a plan there is ${things}`]),
      ...(planned?.phase === 'done' ? [] : [`I11: the plan is stuck in ${planned?.phase}`]),
      ...checkUntouched(simulator),
    ];
  },
  where: changed,
};

export const taken: CrashScenario = {
  name: 'taken',
  about: 'A line that would overwrite a manually created resource is refused.',
  overtake: (simulator) => togglePullRequest(simulator, { pull: 7, commit: 'one' }),
  async before({ harness }) {
    harness.provider.edit(theirs, 'by hand');
  },
  async play(simulator) {
    simulator.harness.pull(7, 'one', [
      { id: 'a', things: { a: '1' } },
      { id: 'b', things: { [theirs]: '2' }, depends_on: ['a'] },
    ]);
    await simulator.hook(pullHook('opened', 7, 'one'));
    await simulator.runUntilIdle();
  },
  after(simulator, { overtaken }) {
    const { harness } = simulator;
    if (overtaken) return checkUntouched(simulator);
    const outcome = runsOf(harness).at(-1)?.outcome;
    // Remove the conflict from the plan.
    harness.pull(7, 'one', [{ id: 'a', things: { a: '1' } }]);
    return [
      ...checkUntouched(simulator),
      ...(outcome === 'failed' ? [] : [`I5: a line that declares another owner's resource ends its run ${outcome}`]),
    ];
  },
  where: { pull: 7, commit: 'one', things: ['a', theirs] },
};
