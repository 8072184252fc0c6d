import { until } from '../../../functions/demo/harness/until.ts';
import type { Emulator } from '../../../infra/local/emulator.ts';
import { skipTo } from '../../../infra/local/idle.ts';
import { cancelRun } from '../../../shared/lifecycle/control/cancel.ts';
import type { Run } from '../../../shared/model/run/run.ts';
import { sqs } from '../../../shared/platform/aws/aws-clients.ts';
import { sqsQueues } from '../../../shared/platform/aws/sqs-queues.ts';
import { systemClock } from '../../../shared/platform/clock.ts';
import { ulids } from '../../../shared/platform/ids.ts';
import type { BasePorts } from '../../../shared/runtime/ports.ts';
import { recordDecision } from '../../../shared/store/approvals/decision.ts';
import { queueStep } from '../../../shared/store/runs/phase.ts';
import { type Play, version } from '../../support/tools/terraform/play.ts';
import { type Pull, planOf } from './actions.ts';
import type { EmulatorHarness } from './harness.ts';

/** Recorded tool output for a stack's first apply. */
export const created: Play = {
  version: version('1.11.4'),
  plan: { plan: 'the saved plan' },
  'show plan': { recording: 'terraform/plan-create.json' },
  apply: { recording: 'terraform/apply-create.ndjson' },
  'show state': { recording: 'terraform/state.json' },
};

/** Role ARNs in the emulator's account. */
export const roleOf = (purpose: 'plan' | 'apply'): string =>
  `arn:aws:iam::000000000000:role/lockkeeper-stack-${purpose}`;

/** Allows stacks in previews, with separate plan and apply roles. `more` adds to the environment's policy. */
export function allowStacks(harness: EmulatorHarness, more: object = {}): void {
  const preview = { stacks: { plan_role: roleOf('plan'), apply_role: roleOf('apply') }, ...more };
  harness.sim.control.edit('github.push', {
    branch: 'main',
    files: { 'lockkeeper.yaml': JSON.stringify({ version: 1, environments: { preview } }) },
  });
}

/** Opens a pull request with one stack line, without delivering a webhook. */
export function openStackPull(harness: EmulatorHarness, branch: string): Pull {
  const plan = planOf(`  - { id: net, adapter: terraform, op: root, path: infra/${branch} }\n`);
  harness.sim.control.edit('github.push', {
    branch,
    files: { 'release.plan.yaml': plan, [`infra/${branch}/main.tf`]: '# played' },
  });
  const { number, sha } = harness.sim.control.edit('github.open', { branch });
  return { number, branch, sha };
}

export function pushStack(harness: EmulatorHarness, { branch, number }: Pull): Pull {
  const { sha } = harness.sim.control.edit('github.push', {
    branch,
    files: { [`infra/${branch}/main.tf`]: '# played again' },
  });
  return { number, branch, sha };
}

/** Approves the run's pending request as a maintainer. */
export async function approve(harness: EmulatorHarness, run: Run): Promise<void> {
  if (!run.approval.request) throw new Error(`run ${run.id} has no approval request`);
  const decision = {
    verdict: 'approve',
    person: { name: 'robin', through: 'github' },
    at: new Date().toISOString(),
  } as const;
  await recordDecision(watcher(harness), { ...run.approval.request, run: run.id }, decision);
  await queueStep(watcher(harness), run);
}

export const cancel = (harness: EmulatorHarness, run: Run) => cancelRun(watcher(harness), run, { name: 'kim' });

/** Ports for calling domain functions directly from a test. */
function watcher({ emulator, table }: EmulatorHarness): BasePorts {
  const control = String(emulator.outputs['ControlQueueUrl']);
  const queues = sqsQueues({
    client: sqs(emulator.environment),
    control,
    lines: String(emulator.outputs['LinesQueueUrl']),
    clock: systemClock,
  });
  const log = { info: () => undefined, warn: () => undefined, error: () => undefined };
  const timing = { leaseTtl: 900_000, skew: 0, functionTimeout: 100_000, storeTimeout: 5_000, httpTimeout: 30_000 };
  return { mode: 'installation', table, queues, clock: systemClock, ids: ulids(), log, timing };
}

/** Advances the clock until the hanging build with this process id is stopped. */
export async function advanceUntilStopped(emulator: Emulator, build: number | undefined): Promise<void> {
  await until('the hanging build to be stopped', async () => {
    const due = await emulator.nextDue(1);
    if (!emulator.buildPids().some((pid) => pid === build)) return true;
    skipTo(due);
    return undefined;
  });
}
