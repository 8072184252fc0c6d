/** A command that must not run twice, between a line that it reads and one that uses its output (P9). */
import { policyPath } from '../../../../shared/policy/policy.ts';
import { commandLine, commandsPolicy, withCommand } from '../../../support/harness/commands.ts';
import { commitOf, repository } from '../../../support/harness/harness.ts';
import { type FakeCommands, fakeCommands } from '../../../support/ports/fake-commands.ts';
import { withSensitiveOp } from '../../property/observed-harness.ts';
import { type CrashScenario, close, newest, togglePullRequest } from '../scenario.ts';
import type { Simulator } from '../simulator.ts';
import { type ToolWatch, watchTools } from '../tool-watch.ts';
import { applied, isComplete } from './releases.ts';

const toolsOf = new WeakMap<Simulator, { readonly commands: FakeCommands; readonly watch: ToolWatch }>();

/** Each job takes several polls, and finishes its work even if it is asked to stop. */
function runCommands(simulator: Simulator): void {
  const { harness } = simulator;
  const tip = commitOf('the policy that lets commands run');
  harness.code.commit(tip, policyPath, commandsPolicy());
  harness.code.tips.set(repository.defaultBranch, tip);
  const commands = fakeCommands(harness.runner);
  const { tool } = harness.runner;
  harness.runner.deaf = true;
  harness.runner.tool = (work, at) => (at.step < 1 ? 'works' : tool(work, at));
  toolsOf.set(simulator, { commands, watch: watchTools(harness) });
}

const plan = [
  commandLine('seed', { env: { URL: { secret: 'env://DATABASE_URL' } }, outputs: ['id'], destroy: './unseed' }),
  { id: 'app', things: { app: { from: 'seed.id' } } },
];

const where = { pull: 7, commit: 'one', things: ['app'] };

/** A `destroy` may be repeated. The command itself runs once, and again only after a `destroy`. */
async function closed(simulator: Simulator): Promise<string[]> {
  const { commands, watch } = toolsOf.get(simulator) as NonNullable<ReturnType<typeof toolsOf.get>>;
  const ran = commands.ran().map((text) => text.split(' ')[0]);
  return [
    ...(await watch.broken()),
    ...(ran.join().includes('./seed,./seed') ? [`I3: the command ran twice: ${ran}`] : []),
    ...(ran.at(-1) === './seed' ? [`I8: the destroy command did not run: ${ran}`] : []),
  ];
}

const common = {
  world: () => ({ registry: withSensitiveOp(withCommand) }),
  overtake: (simulator: Simulator) => togglePullRequest(simulator, where),
  closed,
  where,
};

export const command: CrashScenario = {
  ...common,
  name: 'command',
  about: 'A tool job runs a command, and a line uses its output.',
  before: async (simulator) => runCommands(simulator),
  play: applied(plan),
  after: isComplete,
};

export const commandDestroy: CrashScenario = {
  ...common,
  name: 'command-destroy',
  about: 'The pull request is closed: the dependent line is destroyed, then the `destroy` command runs.',
  async before(simulator) {
    runCommands(simulator);
    await applied(plan)(simulator);
  },
  async play(simulator) {
    await close(simulator, where);
    await simulator.runUntilIdle();
  },
  after(simulator, { mayFail, overtaken }) {
    const run = newest(simulator);
    const isDone = overtaken || (run?.kind === 'destroy' && (run.outcome === 'complete' || mayFail));
    return isDone ? [] : [`I8: the destroy ended ${run?.outcome} in ${run?.phase}`];
  },
};
