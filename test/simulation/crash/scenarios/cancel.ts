/** Cancelling a running apply with a pull request comment (P1). */
import { runsOf } from '../../property/state.ts';
import { commentHook, pullHook } from '../hooks.ts';
import { type CrashScenario, togglePullRequest } from '../scenario.ts';
import type { Simulator } from '../simulator.ts';

const where = { pull: 7, commit: 'one', things: ['a', 'b', 'c'] };

/** The second line needs several polls to finish. */
const lines = [
  { id: 'a', things: { a: '1' } },
  { id: 'b', things: { b: '1' }, busy: 3, depends_on: ['a'] },
  { id: 'c', things: { c: '1' }, depends_on: ['b'] },
];

const comment = 71;

const isMaking = ({ sent }: Simulator): boolean =>
  sent.some(({ method, name, done }) => method === 'POST' && name === 'b' && done);

export const cancel: CrashScenario = {
  name: 'cancel',
  about: 'A run is cancelled during its second line: that line finishes, and the third waits for the next release.',
  overtake: (simulator) => togglePullRequest(simulator, where),
  async before({ harness }) {
    harness.code.people.set('mona', 'write');
  },
  async play(simulator) {
    const { harness } = simulator;
    harness.pull(7, 'one', lines);
    await simulator.hook(pullHook('opened', 7, 'one'));
    while (!isMaking(simulator) && harness.queues.nextAt() !== undefined) await (await simulator.take()).run();
    const run = runsOf(harness)[0]?.id.slice(0, 12) ?? 'none';
    const body = `/lockkeeper cancel ${run}`;
    harness.code.written.set(comment, { login: 'mona', body });
    // Hold line messages so that the comment, and any retry of it, is processed first.
    simulator.hold = ({ queue }) => queue === 'lines';
    await simulator.hook(commentHook(7, comment, body));
    await simulator.runUntilIdle();
  },
  after({ harness }, { mayFail, fault, overtaken }) {
    const run = runsOf(harness)[0];
    const made = harness.provider.names().join();
    // The overtaking run closed the pull request.
    if (overtaken) return made === '' ? [] : [`I8: the pull request is closed, and there is ${made}`];
    if (mayFail && run?.outcome !== 'cancelled') return [];
    // The fault delayed the comment until the run had ended.
    const tooLate = fault !== undefined && run?.progress.stopping === undefined && run?.outcome === 'complete';
    if (tooLate) return made === 'a=1,b=1,c=1' ? [] : [`I2: a run that ended complete has made ${made}`];
    return [
      ...(run?.outcome === 'cancelled' ? [] : [`I11: a run that was cancelled ended ${run?.outcome} in ${run?.phase}`]),
      ...(made === 'a=1,b=1' ? [] : [`P1: a run that was cancelled while b was made has made ${made}`]),
    ];
  },
  where,
};
