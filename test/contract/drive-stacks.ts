import { demo } from '../../infra/simulator/seed.ts';
import { equal } from '../../shared/ports/condition.ts';
import { queueStep } from '../../shared/store/runs/phase.ts';
import { leaseKey, scopeKey } from '../../shared/table/keys.ts';
import { deliverPull, deliverPush, type Pull, queuesOf, until } from '../e2e/harness/actions.ts';
import type { EmulatorHarness } from '../e2e/harness/harness.ts';
import { allowStacks, approve, cancel, created, openStackPull, pushStack } from '../e2e/harness/stack-lines.ts';
import { advanceUntilStopped } from '../e2e/harness/until.ts';
import type { Play, recordedTool } from '../support/tools/terraform/play.ts';

const hangs = { hangs: true, deaf: true } as const;
const applies = { recording: 'terraform/apply-create.ndjson' } as const;

/** Scripts the tool: the first plan and the second and third applies hang and ignore stop requests. */
export const stackPlay: Play = { ...created, plan: [hangs, { plan: 'the saved plan' }], apply: [applies, hangs, hangs, applies] };

type Tool = ReturnType<typeof recordedTool>;

/** Exercises every AWS call for stack lines. */
export async function driveStacks(stage: EmulatorHarness, tool: Tool): Promise<void> {
  allowStacks(stage, { protected: true });
  await cancelled(stage, await begun(stage, tool, 'plan-hangs', 'plan'));
  const pull = openStackPull(stage, 'is-asked');
  await deliverPull(stage, pull, 'opened');
  await approve(stage, await stage.runOf(pull.sha, ({ phase }) => phase === 'awaiting'));
  await stage.runOf(pull.sha);
  allowStacks(stage);
  await cancelled(stage, await begun(stage, tool, 'apply-hangs', 'apply'));
  await takenOver(stage, await begun(stage, tool, 'loses-its-lease', 'apply'));
}

/** Opens a pull request whose tool hangs. */
async function begun(stage: EmulatorHarness, tool: Tool, branch: string, call: 'plan' | 'apply'): Promise<Pull> {
  const count = () => tool.calls().filter((one) => one.call === call).length;
  const before = count();
  const pull = openStackPull(stage, branch);
  await deliverPull(stage, pull, 'opened');
  await until(`the tool of ${branch} is at work`, () => (count() > before ? true : undefined));
  return pull;
}

async function cancelled(stage: EmulatorHarness, pull: Pull): Promise<void> {
  const [build] = stage.stack.buildPids();
  await cancel(stage, await stage.runOf(pull.sha, () => true));
  await advanceUntilStopped(stage.stack, build);
  await stage.runOf(pull.sha);
}

/** The lease expires during an apply. The next commit's run takes it and stops the old job. */
async function takenOver(stage: EmulatorHarness, pull: Pull): Promise<void> {
  const [build] = stage.stack.buildPids();
  const first = await stage.runOf(pull.sha, () => true);
  const next = pushStack(stage, pull);
  await deliverPush(stage, next, pull.sha);
  const scope = scopeKey({ repository: String(demo.repositoryId), plan: 'main', environment: 'preview', scope: `pr-${pull.number}` });
  const waiting = await stage.runOf(next.sha, (run) => run.waitsUntil !== undefined);
  const ranOut = async () => {
    if ((await stage.stack.nextDue(1)) === undefined) return undefined;
    await stage.table.write(leaseKey(scope), { set: { expiresAt: 1 } }, equal('holder', first.id));
    const lease = await stage.table.get(leaseKey(scope));
    if (lease?.['holder'] !== first.id) return true;
    await queueStep({ queues: queuesOf(stage) }, waiting);
    return undefined;
  };
  await until('the lease is the next run’s', ranOut);
  await advanceUntilStopped(stage.stack, build);
  await stage.runOf(next.sha);
}
