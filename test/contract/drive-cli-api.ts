import { sendCommand } from '../../functions/cli/backends/remote/command.ts';
import { installationFromOutputs } from '../../functions/cli/backends/remote/installation.ts';
import { roleOf } from '../../functions/demo/actions/plans.ts';
import { until } from '../../functions/demo/harness/until.ts';
import { openRequestOf } from '../../shared/store/approvals/find-request.ts';
import { deliverPull, openPull, planOf } from '../e2e/harness/actions.ts';
import type { EmulatorHarness } from '../e2e/harness/harness.ts';
import { signedIn } from './signed-in.ts';

/** An approval, its withdrawal and a command, sent as `--installation` sends them. */
export async function throughCliApi(harness: EmulatorHarness): Promise<void> {
  const production = { required: 2, approvers: [{ github: 'robin', aws: roleOf('robin') }, { github: 'alex' }] };
  harness.sim.control.edit('github.push', {
    branch: 'main',
    files: { 'lockkeeper.yaml': JSON.stringify({ version: 1, environments: { production } }) },
  });
  const pull = openPull(
    harness,
    'cli-api',
    planOf('  - { id: live, adapter: vercel, op: env, target: production, values: { CLI_MODE: first } }\n'),
  );
  await deliverPull(harness, pull, 'opened');
  const run = await harness.runOf(pull.sha, ({ phase }) => phase === 'awaiting');
  const { q, digest } = await until('the approval request', () => openRequestOf(harness, run));
  const installation = installationFromOutputs(
    'Lockkeeper',
    harness.emulator.outputs,
    await signedIn(harness, 'robin'),
  );
  await installation.api.decide({
    action: 'approve',
    requestId: installation.store.ids.fresh(),
    run: run.id,
    q,
    digest,
  });
  await installation.api.decide({ action: 'withdraw', run: run.id, q, digest });
  const { repository, plan, environment, branch, commit } = run;
  await sendCommand(installation, {
    intent: 'cancel',
    again: run.id,
    owner: repository.owner,
    name: repository.name,
    path: plan.path,
    environment,
    branch,
    commit,
    reconcile: false,
  });
  await harness.runOf(pull.sha, ({ phase }) => phase === 'done');
}
