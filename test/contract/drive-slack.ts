import type { Run } from '../../shared/model/run/run.ts';
import { deliverPull, openPull, planOf } from '../e2e/harness/actions.ts';
import type { EmulatorHarness } from '../e2e/harness/harness.ts';
import { askInSlack, newestCard, press } from '../e2e/harness/slack.ts';

/** Requests approval in Slack and rejects it there, then restores the policy. */
export async function inSlack(stage: EmulatorHarness): Promise<void> {
  const policy = stage.sim.state().github.repositories[0];
  const before = policy?.commits[String(policy.branches['main'])]?.files['lockkeeper.yaml'] ?? null;
  askInSlack(stage);
  const pull = openPull(stage, 'in-slack', planOf('  - { id: live, adapter: vercel, op: env, target: production, values: { CARD_MODE: asked } }\n'));
  await deliverPull(stage, pull, 'opened');
  await stage.runOf(pull.sha, (run: Run) => run.phase === 'awaiting');
  await newestCard(stage, 1);
  await press(stage, { user: 'U0000ROBIN', button: 'Reject' });
  await stage.runOf(pull.sha, (run: Run) => run.outcome === 'rejected');
  stage.sim.control.edit('github.push', { branch: 'main', files: { 'lockkeeper.yaml': before } });
}
