/** A chain of environments on the harness. Each has one thing of its name, whose value is the commit. */
import type { Run } from '../../../shared/model/run/run.ts';
import { decodeRun } from '../../../shared/model/run/run-codec.ts';
import { policyPath } from '../../../shared/policy/policy.ts';
import { type FakeCommands, fakeCommands } from '../ports/fake-commands.ts';
import type { Queued } from '../ports/memory-queues.ts';
import { wake, writeDecision } from './approvals.ts';
import { commandLine, withCommand } from './commands.ts';
import { commitOf, createHarness, type Harness, type HarnessOptions, planOf, planPath } from './harness.ts';

export const minute = 60_000;

/** Production follows staging. `more` replaces settings of production. */
export const chainPolicy = (more: object = {}, staging: object = {}): object => ({
  events: { push: ['staging', 'production'] },
  environments: {
    staging: { commands: {}, ...staging },
    production: { after: { environment: 'staging', soak: '30m', verify: ['smoke'] }, ...more },
  },
});

export const smoke: object = commandLine('smoke', { repeatable: true, environments: ['staging'] });

export const linesOf = (commit: string, environments: readonly string[] = ['staging', 'production']): object[] =>
  environments.map((name) => ({ id: name, things: { [name]: commit }, environments: [name] }));

/** Adds a commit to the default branch, without an event. */
export function commitToChain({ code }: Harness, commit: string, policy: object, plan: string): void {
  const sha = commitOf(commit);
  code.commit(sha, policyPath, JSON.stringify({ version: 1, ...policy }));
  code.commit(sha, planPath, plan);
  if (!code.history.includes(sha)) code.history.push(sha);
  code.tips.set('main', sha);
}

export interface Chain {
  readonly harness: Harness;
  readonly commands: FakeCommands;
  /** The policy of later commits. */
  policy: object;
  /** Pushes a commit, and delivers what is due. */
  merge(commit: string, lines?: readonly object[], more?: Parameters<typeof planOf>[1]): Promise<void>;
  /** Delivers what is due now. Unlike `quiet`, it leaves delayed messages queued. */
  settle(): Promise<void>;
  /** Lets time pass, with a sweep every quarter of an hour. */
  pass(minutes: number): Promise<void>;
  /** Applies a commit by hand. */
  apply(environment: string, commit: string, options?: object): Promise<Run>;
  /** The commit whose value the environment has. */
  commitIn(environment: string): string | undefined;
  /** Oldest first. */
  runs(environment: string): Run[];
  awaiting(environment?: string): Run | undefined;
}

export function createChain(policy: object = chainPolicy(), parts: HarnessOptions = {}): Chain {
  const harness = createHarness('installation', { registry: withCommand, ...parts });
  const { clock, queues } = harness;
  let sweptAt = clock.now();
  const deliverUntil = async (end: () => number): Promise<void> => {
    for (let at = queues.nextAt(); at !== undefined && at <= end(); at = queues.nextAt()) {
      clock.set(Math.max(at, clock.now()));
      await harness.deliver(queues.takeAt(0) as Queued);
    }
  };
  const chain: Chain = {
    harness,
    commands: fakeCommands(harness.runner),
    policy,
    async merge(commit, lines = [smoke, ...linesOf(commit)], more = {}) {
      clock.advance(1);
      commitToChain(harness, commit, chain.policy, planOf(lines, more));
      await harness.push(commit);
      await chain.settle();
    },
    // A job's polls follow each other within seconds.
    settle: () => deliverUntil(() => clock.now() + 15_000),
    async pass(minutes) {
      const end = clock.now() + minutes * minute;
      while (sweptAt + 15 * minute <= end) {
        sweptAt += 15 * minute;
        await deliverUntil(() => sweptAt);
        clock.set(Math.max(sweptAt, clock.now()));
        await harness.sweepOnce();
      }
      await deliverUntil(() => end);
      clock.set(Math.max(end, clock.now()));
      await chain.settle();
    },
    async apply(environment, commit, options = {}) {
      clock.advance(1);
      const target = { commit, environment, scope: 'main', branch: 'main' };
      const id = await harness.command({ ...target, options: { busy: 'wait', ...options } });
      await chain.settle();
      return harness.run(id);
    },
    commitIn: (environment) => harness.provider.things().find(({ name }) => name === environment)?.value,
    runs: (environment) =>
      harness.memory
        .items((item) => item['item'] === 'run' && item['environment'] === environment)
        .map(decodeRun)
        .sort((one, other) => one.request.startedAt.localeCompare(other.request.startedAt)),
    awaiting: (environment = 'production') => chain.runs(environment).findLast(({ phase }) => phase === 'awaiting'),
  };
  return chain;
}

/** Decides on the run that awaits approval, and lets it go on. */
export async function decide(
  chain: Chain,
  verdict: 'approve' | 'reject' = 'approve',
  run = chain.awaiting(),
): Promise<Run> {
  if (!run) throw new Error('no run awaits approval');
  await writeDecision(chain.harness, run, verdict);
  await wake(chain.harness, run);
  await chain.settle();
  return chain.harness.run(run.id);
}
