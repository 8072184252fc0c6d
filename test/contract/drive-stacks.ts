import { until } from '../../functions/demo/harness/until.ts';
import { demo } from '../../infra/simulator/seed.ts';
import { equal } from '../../shared/ports/table.ts';
import { queueStep } from '../../shared/store/runs/phase.ts';
import { leaseKey, scopeKey } from '../../shared/table/keys.ts';
import { deliverPull, deliverPush, type Pull, queuesOf } from '../e2e/harness/actions.ts';
import type { EmulatorHarness } from '../e2e/harness/harness.ts';
import {
  advanceUntilStopped,
  allowStacks,
  approve,
  cancel,
  created,
  openStackPull,
  pushStack,
} from '../e2e/harness/stack-lines.ts';
import { policies } from '../support/tools/conftest/policies.ts';
import type { Play, recordedTool } from '../support/tools/terraform/play.ts';

const hangs = { hangs: true, deaf: true } as const;
const applies = { recording: 'terraform/apply-create.ndjson' } as const;

/** Scripts the tool: the first plan and the second and third applies hang and ignore stop requests. */
export const stackPlay: Play = {
  ...created,
  plan: [hangs, { plan: 'the saved plan' }],
  apply: [applies, hangs, hangs, applies],
};

type Tool = ReturnType<typeof recordedTool>;

/** Exercises every AWS call for stack lines. */
export async function driveStacks(harness: EmulatorHarness, tool: Tool): Promise<void> {
  allowStacks(harness, { protected: true });
  await cancelled(harness, await begun(harness, tool, 'plan-hangs', 'plan'));
  // The controller runs Conftest, whose warning or absence asks for review.
  harness.sim.control.edit('github.push', { branch: 'main', files: { 'policy/main.rego': policies.warnCreate.rego } });
  allowStacks(harness, { protected: true, conftest: {} });
  const pull = openStackPull(harness, 'is-asked');
  await deliverPull(harness, pull, 'opened');
  await approve(harness, await harness.runOf(pull.sha, ({ phase }) => phase === 'awaiting'));
  await harness.runOf(pull.sha);
  allowStacks(harness);
  await cancelled(harness, await begun(harness, tool, 'apply-hangs', 'apply'));
  await takenOver(harness, await begun(harness, tool, 'loses-its-lease', 'apply'));
}

/** Opens a pull request whose tool hangs. */
async function begun(harness: EmulatorHarness, tool: Tool, branch: string, call: 'plan' | 'apply'): Promise<Pull> {
  const count = () => tool.calls().filter((one) => one.call === call).length;
  const before = count();
  const pull = openStackPull(harness, branch);
  await deliverPull(harness, pull, 'opened');
  await until(`the tool of ${branch} is at work`, () => (count() > before ? true : undefined));
  return pull;
}

async function cancelled(harness: EmulatorHarness, pull: Pull): Promise<void> {
  const [build] = harness.emulator.buildPids();
  await cancel(harness, await harness.runOf(pull.sha, () => true));
  await advanceUntilStopped(harness.emulator, build);
  await harness.runOf(pull.sha);
}

/** The lease expires during an apply. The next commit's run takes it and stops the old job. */
async function takenOver(harness: EmulatorHarness, pull: Pull): Promise<void> {
  const [build] = harness.emulator.buildPids();
  const first = await harness.runOf(pull.sha, () => true);
  const next = pushStack(harness, pull);
  await deliverPush(harness, next, pull.sha);
  const scope = scopeKey({
    repository: String(demo.repositoryId),
    plan: 'main',
    environment: 'preview',
    scope: `pr-${pull.number}`,
  });
  const waiting = await harness.runOf(next.sha, (run) => run.timers.leaseRetryAt !== undefined);
  const ranOut = async () => {
    if ((await harness.emulator.nextDue(1)) === undefined) return undefined;
    await harness.table.write(leaseKey(scope), { set: { expiresAt: 1 } }, equal('holder', first.id));
    const lease = await harness.table.get(leaseKey(scope));
    if (lease?.['holder'] !== first.id) return true;
    await queueStep({ queues: queuesOf(harness) }, waiting);
    return undefined;
  };
  await until('the lease is the next run’s', ranOut);
  await advanceUntilStopped(harness.emulator, build);
  await harness.runOf(next.sha);
}
