import { SendMessageCommand } from '@aws-sdk/client-sqs';
import { demo } from '../../../infra/simulator/seed.ts';
import type { Run } from '../../../shared/model/run/run.ts';
import { ulids } from '../../../shared/platform/ids.ts';
import { recordDecision } from '../../../shared/store/approvals/decision.ts';
import { scopeKey } from '../../../shared/table/keys.ts';
import { runOf } from './actions.ts';
import { check, DemoFailed } from './chapter.ts';
import { type DemoContext, type Pull, untilIdle } from './context.ts';

/** User actions and queries for the production environment. */

export const productionScope = scopeKey({ repository: String(demo.repositoryId), plan: 'main', environment: 'production', scope: 'main' });

/** Pushes to the default branch and delivers the webhook. Returns the commit. */
export async function pushToMain(context: DemoContext, message: string, files: Readonly<Record<string, string>>): Promise<string> {
  const { sha } = context.harness.sim.control.edit('github.push', { branch: 'main', files: { ...files }, message });
  await deliverPush(context);
  return sha;
}

/** Merges a pull request and delivers both webhooks. Returns the merge commit. */
export async function merge(context: DemoContext, { number }: Pull): Promise<string> {
  const { control } = context.harness.sim;
  const { sha } = control.edit('github.merge', { number });
  await control.deliver(context.harness.webhookUrl, control.webhook('pull_request.closed', { number }), context.harness.webhookSecret);
  await deliverPush(context);
  return sha;
}

async function deliverPush({ harness }: DemoContext): Promise<void> {
  const { control } = harness.sim;
  const delivery = await control.deliver(harness.webhookUrl, control.webhook('push', { branch: 'main' }), harness.webhookSecret);
  check(delivery.status === 202, 'the webhook handler accepts a signed push', delivery);
}

/** Waits until a commit's run has published its `q`th approval request. */
export async function untilApprovalRequested(context: DemoContext, commit: string, q = 1): Promise<Run> {
  const run = await runOf(context, commit, ({ phase, question }) => phase === 'awaiting' && question?.q === q);
  await untilIdle(context);
  return run;
}

export function digestOf(run: Run): string {
  if (!run.question) throw new DemoFailed(`run ${run.id} has no approval request`);
  return run.question.digest;
}

/** Records kim's approval and resumes the run. */
export async function approve(context: DemoContext, run: Run): Promise<void> {
  const { table, stack } = context.harness;
  const question = { q: run.question?.q ?? 0, digest: digestOf(run), run: run.id };
  await recordDecision({ table, ids: ulids() }, question, { verdict: 'approve', person: { name: 'kim', through: 'machine' }, at: new Date().toISOString() });
  const MessageBody = JSON.stringify({ format: 1, run: run.id, group: run.repository.id });
  await context.linesQueue.client.send(
    new SendMessageCommand({ QueueUrl: String(stack.functionEnvironment('run-controller')['CONTROL_QUEUE_URL']), MessageBody }),
  );
}

export const productionVariables = (context: DemoContext): Record<string, string> =>
  Object.fromEntries(
    (context.harness.sim.state().vercel.projects[0]?.variables ?? [])
      .filter(({ target }) => target.join() === 'production')
      .map(({ key, value }) => [key, value]),
  );
