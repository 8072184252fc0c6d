import { demo } from '../../../infra/simulator/seed.ts';
import type { RunReport } from '../../../shared/model/run/report.ts';
import type { Run } from '../../../shared/model/run/run.ts';
import { scopeKey } from '../../../shared/table/keys.ts';
import { check, DemoFailed } from '../context/chapter.ts';
import { type DemoContext, type Pull, untilIdle } from '../context/context.ts';
import { approvalPolicy } from './plans.ts';
import { runOf } from './pull-requests.ts';

/** User actions and queries for the production environment. */

export const productionScope = scopeKey({
  repository: String(demo.repositoryId),
  plan: 'main',
  environment: 'production',
  scope: 'main',
});

/** Pushes to the default branch and delivers the webhook. Returns the commit. */
export async function pushToMain(
  context: DemoContext,
  message: string,
  files: Readonly<Record<string, string>>,
): Promise<string> {
  const { sha } = context.harness.sim.control.edit('github.push', { branch: 'main', files: { ...files }, message });
  await deliverPush(context);
  return sha;
}

/** Merges a pull request and delivers both webhooks. Returns the merge commit. */
export async function merge(context: DemoContext, { number }: Pull): Promise<string> {
  const { control } = context.harness.sim;
  const { sha } = control.edit('github.merge', { number });
  await control.deliver(
    context.harness.webhookUrl,
    control.webhook('pull_request.closed', { number }),
    context.harness.webhookSecret,
  );
  await deliverPush(context);
  return sha;
}

async function deliverPush({ harness }: DemoContext): Promise<void> {
  const { control } = harness.sim;
  const delivery = await control.deliver(
    harness.webhookUrl,
    control.webhook('push', { branch: 'main' }),
    harness.webhookSecret,
  );
  check(delivery.status === 202, 'the webhook handler accepts a signed push', delivery);
}

/** Waits until a commit's run has published its `q`th approval request. */
export async function untilApprovalRequested(context: DemoContext, commit: string, q = 1): Promise<Run> {
  const run = await runOf(context, commit, ({ phase, approval }) => phase === 'awaiting' && approval.request?.q === q);
  await untilIdle(context);
  return run;
}

export function digestOf(run: Run): string {
  if (!run.approval.request) throw new DemoFailed(`run ${run.id} has no approval request`);
  return run.approval.request.digest;
}

/** Commits the policy that names the approvers, unless the default branch has one. */
export function ensurePolicy({ harness: { sim } }: DemoContext): void {
  const [repository] = sim.state().github.repositories;
  if (repository?.commits[repository.branches['main'] ?? '']?.files['lockkeeper.yaml'] !== undefined) return;
  sim.control.edit('github.push', {
    branch: 'main',
    files: { 'lockkeeper.yaml': approvalPolicy },
    message: 'Name the approvers',
  });
}

/** Who approved, and how. */
export const approvalsIn = ({ decisions = [] }: RunReport): string =>
  decisions.map(({ person, through }) => `${person} through ${through}`).join(', ');

export const productionVariables = (context: DemoContext): Record<string, string> =>
  Object.fromEntries(
    (context.harness.sim.state().vercel.projects[0]?.variables ?? [])
      .filter(({ target }) => target.join() === 'production')
      .map(({ key, value }) => [key, value]),
  );
