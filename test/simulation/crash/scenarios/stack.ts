/** A stack applied by a tool job (P9), and a line that uses its output. */
import { policyPath } from '../../../../shared/policy/policy.ts';
import { commitOf, repository } from '../../../support/harness/harness.ts';
import { stackLine, stacksPolicy, withRoot } from '../../../support/harness/stacks.ts';
import { type FakeStacks, fakeStacks } from '../../../support/ports/fake-stacks.ts';
import { withSensitiveOp } from '../../property/observed-harness.ts';
import { pullHook } from '../hooks.ts';
import { type CrashScenario, close, newest, release, togglePullRequest } from '../scenario.ts';
import type { Simulator, SimulatorOptions } from '../simulator.ts';
import { type ToolWatch, watchTools } from '../tool-watch.ts';
import { applied, isComplete } from './releases.ts';

interface Tools {
  readonly stacks: FakeStacks;
  readonly watch: ToolWatch;
}

const toolsOf = new WeakMap<Simulator, Tools>();
const known = (simulator: Simulator): Tools => toolsOf.get(simulator) as Tools;

const world = (): SimulatorOptions => ({ registry: withSensitiveOp(withRoot) });

/** Enables tools. Each job takes several polls, and its start token expires as in CodeBuild. */
function runTools(simulator: Simulator): void {
  const { harness } = simulator;
  const tip = commitOf('the policy that lets tools run');
  harness.code.commit(tip, policyPath, stacksPolicy());
  harness.code.tips.set(repository.defaultBranch, tip);
  const stacks = fakeStacks(harness.bucket, harness.runner);
  const { tool } = harness.runner;
  harness.runner.tool = (work, at) => (at.step < 1 ? 'works' : tool(work, at));
  toolsOf.set(simulator, { stacks, watch: watchTools(harness) });
}

const plan = (value: string, params: object = {}) => [
  stackLine('net', { a: value, b: { secret: 'env://DATABASE_URL' } }, { outputs: ['a'], ...params }),
  { id: 'app', things: { app: { from: 'net.a' } } },
];

const live = (simulator: Simulator): string =>
  [...known(simulator).stacks.state().live].map(([name, value]) => (name === 'thing.a' ? `a=${value}` : name)).join();

const holds = (simulator: Simulator, value: string): string[] => {
  const made = `${live(simulator)} ${simulator.harness.provider.names().join()}`;
  return made === `a=${value},thing.b app=${value}` ? [] : [`I2: the stack and what is taken from it are ${made}`];
};

const where = (commit: string) => ({ pull: 7, commit, things: ['app'] });

/** Checks that the stack is gone and that no tool job violated P9. */
const closed = async (simulator: Simulator): Promise<string[]> => {
  const { stacks, watch } = known(simulator);
  const left = [...stacks.states.values()].flatMap(({ live }) => [...live.keys()]);
  return [...(await watch.broken()), ...(left.length > 0 ? [`I8: of the stack ${left} is left`] : [])];
};

/** Another commit is pushed, and released. */
const changed =
  (value: string) =>
  async (simulator: Simulator): Promise<void> => {
    simulator.harness.pull(7, 'two', plan(value));
    await simulator.hook(pullHook('synchronize', 7, 'two'));
    await simulator.runUntilIdle();
  };

export const stack: CrashScenario = {
  name: 'stack',
  about: 'A tool job creates a stack, and a line uses its output.',
  world,
  overtake: (simulator) => togglePullRequest(simulator, where('one')),
  before: async (simulator) => runTools(simulator),
  play: applied(plan('1')),
  after: (simulator, befallen) => [
    ...isComplete(simulator, befallen),
    ...(befallen.mayFail || befallen.overtaken ? [] : holds(simulator, '1')),
  ],
  closed,
  where: where('one'),
};

export const stackShared: CrashScenario = {
  ...stack,
  name: 'stack-shared',
  about: 'Three stacks, one of which depends on another, share builds that take two jobs each.',
  async before(simulator) {
    simulator.harness.runner.share(2);
    runTools(simulator);
  },
  play: applied([...plan('1'), stackLine('dns', { c: '1' }), stackLine('cdn', { d: '1' }, { depends_on: ['dns'] })]),
  async after(simulator, befallen) {
    const { runner } = simulator.harness;
    const isShared = befallen.fault !== undefined || runner.builds().length === 2;
    const repeated = runner.began.filter((one, at) => runner.began.findIndex(({ token }) => token === one.token) < at);
    return [
      ...(await stack.after(simulator, befallen)),
      ...repeated.map(({ token }) => `P9: ${token} ran twice`),
      ...(isShared ? [] : [`P9: three jobs took ${runner.builds().length} shared builds`]),
    ];
  },
};

export const stackUpdate: CrashScenario = {
  name: 'stack-update',
  about: 'A commit updates a stack and the line that uses its output.',
  world,
  overtake: (simulator) => togglePullRequest(simulator, where('two')),
  async before(simulator) {
    runTools(simulator);
    await applied(plan('1'))(simulator);
  },
  play: changed('2'),
  after: (simulator, befallen) => [
    ...isComplete(simulator, befallen),
    ...(befallen.mayFail || befallen.overtaken ? [] : holds(simulator, '2')),
  ],
  closed,
  where: where('two'),
};

/** Releases a commit whose stack has `when_changed`, and returns the number of tool jobs that it took. */
async function releaseWatched(simulator: Simulator, commit: string, value: string): Promise<number> {
  const { harness } = simulator;
  const before = harness.runner.began.length;
  harness.code.commit(commitOf(commit), 'infra/net/main.tf', '');
  harness.pull(7, commit, plan(value, { when_changed: true }));
  await release(simulator, where(commit));
  return harness.runner.began.length - before;
}

/** Whatever the fault, the baseline of the first commit must not survive a write, and a complete run must leave its own. */
async function checkBaseline(simulator: Simulator): Promise<string[]> {
  const repeated = newest(simulator)?.outcome === 'complete' ? await releaseWatched(simulator, 'repeat', '2') : 0;
  await releaseWatched(simulator, 'revert', '1');
  const reverted = holds(simulator, '1');
  await releaseWatched(simulator, 'two', '2');
  return [...(repeated > 0 ? ['I3: an unchanged stack ran its tool'] : []), ...reverted, ...holds(simulator, '2')];
}

export const stackWhenChanged: CrashScenario = {
  name: 'stack-when-changed',
  about: 'A commit updates a stack with `when_changed`, the next one skips it, and a revert applies it again.',
  world,
  overtake: (simulator) => togglePullRequest(simulator, where('two')),
  async before(simulator) {
    runTools(simulator);
    await applied(plan('1'), 'unwatched')(simulator);
    await releaseWatched(simulator, 'one', '1');
  },
  play: async (simulator) => void (await releaseWatched(simulator, 'two', '2')),
  after: async (simulator, befallen) => [
    ...isComplete(simulator, befallen),
    ...(befallen.overtaken ? [] : await checkBaseline(simulator)),
  ],
  closed,
  where: where('two'),
};

export const stackDestroy: CrashScenario = {
  name: 'stack-destroy',
  about: 'The pull request is closed: the dependent line is destroyed, then the stack.',
  world,
  overtake: (simulator) => togglePullRequest(simulator, where('one')),
  async before(simulator) {
    runTools(simulator);
    await applied(plan('1'))(simulator);
  },
  async play(simulator) {
    await close(simulator, where('one'));
    await simulator.runUntilIdle();
  },
  after: (simulator, { mayFail, overtaken }) => {
    const run = newest(simulator);
    if (overtaken) return holds(simulator, '1');
    return run?.kind === 'destroy' && (run.outcome === 'complete' || mayFail)
      ? []
      : [`I8: the destroy ended ${run?.outcome} in ${run?.phase}`];
  },
  closed,
  where: where('one'),
};
