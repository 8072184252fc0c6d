/** Releases and rollbacks of the default branch, with resources, stacks and commands. */

import type { OpRegistry } from '../../../shared/model/op/op.ts';
import type { RunReport } from '../../../shared/model/run/report.ts';
import type { Run } from '../../../shared/model/run/run.ts';
import { decodeRun } from '../../../shared/model/run/run-codec.ts';
import { readActiveHolds } from '../../../shared/store/holds/holds.ts';
import { newRollback, type RollbackCommand } from '../../../shared/store/receipts/new-rollback.ts';
import { createRun } from '../../../shared/store/runs/create-run.ts';
import { fakeCommands } from '../ports/fake-commands.ts';
import { fakeStacks } from '../ports/fake-stacks.ts';
import { answer } from './approvals.ts';
import { withCommand } from './commands.ts';
import { commitOf, createHarness, type Harness, planOf, planPath, repository } from './harness.ts';
import { commitToChain } from './promotion.ts';
import { withRoot } from './stacks.ts';

const withTools: OpRegistry = {
  find: (adapter, op) => withRoot.find(adapter, op) ?? withCommand.find(adapter, op),
  adapters: () => [...withRoot.adapters(), 'command'],
  ops: (adapter) => (adapter === 'command' ? withCommand : withRoot).ops(adapter),
};

/** A push releases only `environment`, which gets these settings. */
export const policyFor = (environment: string, settings: object = {}): object => ({
  events: { push: [environment] },
  environments: { [environment]: { stacks: {}, commands: {}, ...settings } },
});

export type Asked = Partial<RollbackCommand>;

/** Queues the rollback, as an authorized command does. */
export async function requestRollback(harness: Harness, asked: Asked = {}): Promise<string> {
  harness.clock.advance(1000);
  const ports = harness.world();
  const place = { repository, plan: { name: 'main', path: planPath }, environment: 'production' };
  const run = await newRollback(ports, { ...place, options: { busy: 'wait' }, triggeredBy: 'ada', ...asked });
  return createRun(ports, ports.ids.fresh(), run);
}

export function createRollbacks(environment = 'production', settings: object = {}) {
  const harness = createHarness('installation', { registry: withTools });
  const stacks = fakeStacks(harness.bucket, harness.runner);
  const approved = async (run: Run): Promise<Run> =>
    run.phase === 'awaiting' ? approved(await answer(harness, run)) : run;
  const self = {
    harness,
    stacks,
    commands: fakeCommands(harness.runner),
    policy: policyFor(environment, settings),
    approved,
    runs: (): Run[] =>
      harness.memory
        .items((item) => item['item'] === 'run' && item['intent'] !== 'drift')
        .map(decodeRun)
        .sort((one, other) => one.request.startedAt.localeCompare(other.request.startedAt)),
    /** Returns the commit's run, which may await approval. */
    async merge(commit: string, lines: readonly object[], files: Record<string, string> = {}, more = {}): Promise<Run> {
      harness.clock.advance(1000);
      for (const [path, text] of Object.entries(files)) harness.code.commit(commitOf(commit), path, text);
      commitToChain(harness, commit, self.policy, planOf(lines, { environments: [environment], ...more }));
      await harness.push(commit);
      await harness.quiet();
      return self.runs().at(-1) as Run;
    },
    release: async (commit: string, lines: readonly object[], files = {}, more = {}): Promise<Run> =>
      approved(await self.merge(commit, lines, files, more)),
    /** Returns the rollback, which may await approval. */
    async ask(asked: Asked = {}): Promise<Run> {
      const id = await requestRollback(harness, { environment, ...asked });
      await harness.quiet();
      return harness.run(id);
    },
    rollBack: async (asked: Asked = {}): Promise<RunReport> =>
      harness.report((await approved(await self.ask(asked))).id),
    async command(commit: string, more: object): Promise<Run> {
      harness.clock.advance(1000);
      const id = await harness.command({ commit, environment, scope: 'main', branch: 'main', ...more });
      await harness.quiet();
      return harness.run(id);
    },
    holds: () => readActiveHolds(harness.memory.table, { repository: repository.id, plan: 'main', environment }),
    stack: (id: string) => Object.fromEntries(stacks.state(`infra/${id}`).live),
  };
  return self;
}

/** A line with one thing of its own name. */
export const setting = (id: string, value: unknown, more: object = {}): object => ({
  id,
  things: { [id]: value },
  ...more,
});
