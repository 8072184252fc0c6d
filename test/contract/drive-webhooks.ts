import { scheduleOf } from '../../functions/demo/harness/queries.ts';
import { until } from '../../functions/demo/harness/until.ts';
import type { WebhookInput, WebhookKind } from '../../infra/simulator/github/webhook.ts';
import type { Run } from '../../shared/model/run/run.ts';
import { openPull, planOf } from '../e2e/harness/actions.ts';
import type { EmulatorHarness } from '../e2e/harness/harness.ts';

type Decide = (harness: EmulatorHarness, run: Run, verdict: 'approve' | 'reject') => Promise<void>;

const asks = (run: Run): boolean => run.phase === 'awaiting';
const live = (mode: string) =>
  planOf(`  - { id: live, adapter: vercel, op: env, target: production, values: { RELEASE_MODE: ${mode} } }\n`);
const redirect = (name: string) =>
  planOf(`  - { id: callback, adapter: clerk, op: redirect_allow, url: 'https://${name}.acme.example/cb' }\n`);

const tell = <Kind extends WebhookKind>(harness: EmulatorHarness, kind: Kind, input: WebhookInput[Kind]) =>
  harness.sim.control.deliver(harness.webhookUrl, harness.sim.control.webhook(kind, input), harness.webhookSecret);

const newest = async (harness: EmulatorHarness, sha: string, other: Run): Promise<Run> =>
  harness.runOf(sha, (run) => run.id !== other.id);

/** Merges and approves a pull request, then re-runs it by check, check suite and comment. */
export async function pushes(harness: EmulatorHarness, decideOn: Decide): Promise<void> {
  const pull = openPull(harness, 'merged', live('merged'));
  const { sha, before = '' } = harness.sim.control.edit('github.merge', { number: pull.number });
  await tell(harness, 'push', { before });
  const run = await harness.runOf(sha, asks);
  await decideOn(harness, run, 'approve');
  await harness.runOf(sha);
  const check = harness.sim
    .state()
    .github.repositories[0]?.checks.find((one) => one.sha === sha && !one.name.endsWith(' after merge'));
  await tell(harness, 'check_run.rerequested', { id: check?.id ?? 0 });
  const second = await newest(harness, sha, run);
  await harness.runOf(sha, (one) => one.id === second.id && one.phase === 'done');
  await again(harness);
}

/** Retries a failed pull request run, which checks the user's permission. */
async function again(harness: EmulatorHarness): Promise<void> {
  harness.sim.control.rule({ provider: 'clerk', on: 'POST /redirect_urls', fail: { status: 422 }, times: 1 });
  const pull = openPull(harness, 'again', redirect('again'));
  await tell(harness, 'pull_request.opened', { number: pull.number });
  const first = await harness.runOf(pull.sha);
  harness.sim.control.edit('github.role', { login: 'lou', role: 'write' });
  await tell(harness, 'check_suite.rerequested', { sha: pull.sha });
  const second = await newest(harness, pull.sha, first);
  await harness.runOf(pull.sha, (run) => run.id === second.id && run.phase === 'done');
  await tell(harness, 'issue_comment.created', { number: pull.number, body: '/lockkeeper retry', sender: 'lou' });
  await until(
    'the third run',
    async () =>
      (await harness.runs({ commit: pull.sha })).filter((run) => run.phase === 'done').length === 3 || undefined,
  );
}

/** The sweep recovers a failed delivery and a pull request with no webhook. */
export async function unheard(harness: EmulatorHarness): Promise<void> {
  const { control } = harness.sim;
  const failed = openPull(harness, 'undelivered', redirect('undelivered'));
  const guid = control.lose(
    harness.webhookUrl,
    control.webhook('pull_request.opened', { number: failed.number }),
    harness.webhookSecret,
  );
  const missed = openPull(harness, 'missed', redirect('missed'));
  control.edit('github.age', { delivery: guid, pull: missed.number, minutes: 30 });
  harness.emulator.fire(scheduleOf(harness));
  await harness.runOf(missed.sha);
  await until('GitHub is asked for the delivery', () => harness.sim.state().github.askedAgain?.at(0));
  await control.tellAgain();
  await harness.runOf(failed.sha);
}
