import { newestCard, press } from '../../functions/demo/harness/slack.ts';
import type { Run } from '../../shared/model/run/run.ts';
import { deliverPull, openPull, planOf } from '../e2e/harness/actions.ts';
import type { EmulatorHarness } from '../e2e/harness/harness.ts';
import { askInSlack } from '../e2e/harness/slack.ts';

/** Requests approval in Slack and rejects it there, then restores the policy. */
export async function inSlack(harness: EmulatorHarness): Promise<void> {
  const policy = harness.sim.state().github.repositories[0];
  const before = policy?.commits[String(policy.branches['main'])]?.files['lockkeeper.yaml'] ?? null;
  askInSlack(harness);
  const pull = openPull(
    harness,
    'in-slack',
    planOf('  - { id: live, adapter: vercel, op: env, target: production, values: { CARD_MODE: asked } }\n'),
  );
  await deliverPull(harness, pull, 'opened');
  await harness.runOf(pull.sha, (run: Run) => run.phase === 'awaiting');
  await newestCard(harness, 1);
  await press(harness, { user: 'U0000ROBIN', button: 'Reject' });
  await harness.runOf(pull.sha, (run: Run) => run.outcome === 'rejected');
  harness.sim.control.edit('github.push', { branch: 'main', files: { 'lockkeeper.yaml': before } });
}
