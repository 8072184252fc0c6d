import { randomUUID } from 'node:crypto';
import { SendMessageCommand } from '@aws-sdk/client-sqs';
import { scheduleIds, scheduleOf } from '../../functions/demo/harness/queries.ts';
import { until } from '../../functions/demo/harness/until.ts';
import { parseEvent } from '../../functions/github-webhook/parse-event.ts';
import { recordAndQueue } from '../../functions/github-webhook/record.ts';
import { demo } from '../../infra/simulator/seed.ts';
import type { Decision, Person } from '../../shared/model/approval/decision.ts';
import { hasPurpose } from '../../shared/model/run/purpose/purpose.ts';
import type { Run } from '../../shared/model/run/run.ts';
import { sqs } from '../../shared/platform/aws/aws-clients.ts';
import { systemClock } from '../../shared/platform/clock.ts';
import { ulids } from '../../shared/platform/ids.ts';
import { recordDecision } from '../../shared/store/approvals/decision.ts';
import { createRun } from '../../shared/store/runs/create-run.ts';
import { latestScans } from '../../shared/store/runs/latest-runs.ts';
import { readRun } from '../../shared/store/runs/run-store.ts';
import {
  callback,
  chain,
  closeAndRun,
  db,
  deliverPull,
  deliverPush,
  linesOf,
  openAndRun,
  openPull,
  type Pull,
  planOf,
  pushAndRun,
  pushTo,
  untilRunsIdle,
} from '../e2e/harness/actions.ts';
import type { EmulatorHarness } from '../e2e/harness/harness.ts';
import { throughCliApi } from './drive-cli-api.ts';
import { drivePromotion } from './drive-promotion.ts';
import { inSlack } from './drive-slack.ts';
import { pushes, unheard } from './drive-webhooks.ts';

/** Exercises every AWS call that the functions make, through successful and failing pull request runs. */
export async function drive(harness: EmulatorHarness): Promise<void> {
  // A fast machine sends this workload within a minute, which would exceed GitHub's limits.
  harness.sim.control.set({ github: { unlimited: true } });
  await life(harness);
  await night(harness);
  await rollback(harness);
  await parameter(harness);
  await deployment(harness);
  await awaitedCheck(harness);
  await queueAtTheDoor(harness);
  await lostDelivery(harness);
  await scan(harness);
  await deadLine(harness);
  await deadStep(harness);
  await stepTwice(harness);
  await fromTerminal(harness);
  await deployed(harness);
  await throughCliApi(harness);
  await gated(harness);
  await pushes(harness, decideOn);
  await inSlack(harness);
  await unheard(harness);
  await unlisted(harness);
  await outsideTheRules(harness);
  await drivePromotion(harness.sim);
  await harness.emulator.idle({ ignoreDelayed: true });
}

/** Applied, unchanged, refused for an edit, destroyed. */
async function life(harness: EmulatorHarness): Promise<void> {
  const { pull } = await openAndRun(harness, 'life', chain('life'));
  const same = await pushAndRun(harness, pull, chain('life'), { 'notes.md': 'same' });
  harness.sim.control.edit('vercel.set', { key: 'APP_MODE', branch: 'life', value: 'by-hand' });
  const refused = await pushAndRun(harness, same.pull, chain('life'), { 'notes.md': 'edited' });
  harness.sim.control.edit('vercel.set', { key: 'APP_MODE', branch: 'life', value: 'preview' });
  await closeAndRun(harness, refused.pull);
  await recovery(harness, refused.pull);
}

/** Recovery, which reads every version of the scope's receipt. */
async function recovery(harness: EmulatorHarness, pull: Pull): Promise<void> {
  const queues = {
    control: (message: object) => send(harness, 'ControlQueueUrl', message),
    lines: async () => undefined,
  };
  const id = await createRun({ table: harness.table, queues, clock: systemClock, ids: ulids() }, ulids().fresh(), {
    purpose: { name: 'recover' },
    repository: { id: String(demo.repositoryId), owner: demo.owner, name: demo.repository, defaultBranch: 'main' },
    plan: { name: 'main', path: 'release.plan.yaml' },
    environment: 'preview',
    scope: `pr-${pull.number}`,
    commit: pull.sha,
    branch: 'life',
    options: { busy: 'fail' },
  });
  await harness.runOf(pull.sha, (run) => run.id === id && run.phase === 'done');
}

/** The nightly cleanup finds a closed pull request whose webhook was lost. */
async function night(harness: EmulatorHarness): Promise<void> {
  const { pull } = await openAndRun(harness, 'left', planOf(db('left').replace(' }', ', role: neondb_owner }')));
  harness.sim.control.edit('github.close', { number: pull.number });
  const [, nightly = ''] = scheduleIds(harness);
  harness.emulator.fire(nightly);
  await harness.runOf(pull.sha, (run) => hasPurpose(run, 'clean-up') && run.phase === 'done');
}

async function rollback(harness: EmulatorHarness): Promise<void> {
  harness.sim.control.rule({ provider: 'clerk', on: 'POST /redirect_urls', fail: { status: 422 }, times: 20 });
  await openAndRun(harness, 'undone', planOf(db('undone'), callback('undone', '[db]')));
  harness.sim.control.clear();
}

/** A missing Parameter Store secret blocks its line. */
async function parameter(harness: EmulatorHarness): Promise<void> {
  const wants =
    "  - { id: env, adapter: vercel, op: env, branch: parameter, values: { A: { secret: 'ssm:///lockkeeper/preview/NOT_THERE' } } }\n";
  await openAndRun(harness, 'parameter', planOf(wants));
}

/** A line that waits for the deployment, which then fails and then succeeds. */
async function deployment(harness: EmulatorHarness): Promise<void> {
  const waits = `  - { id: env, adapter: vercel, op: env, branch: waits, values: { APP_MODE: preview } }
  - { id: login, adapter: clerk, op: redirect_allow, url: { from: env.preview_url } }\n`;
  const { pull } = await openAndRun(harness, 'waits', planOf(waits));
  harness.sim.control.edit('vercel.finish', { sha: pull.sha, state: 'READY' });
  await harness.sim.control.deliver(
    harness.webhookUrl,
    harness.sim.control.webhook('deployment_status', { sha: pull.sha, url: 'https://waits.vercel.app' }),
    harness.webhookSecret,
  );
  await harness.runOf(pull.sha, (run) => run.phase === 'done');
}

/** A preview that a failed commit status stops, and a later success continues. */
async function awaitedCheck(harness: EmulatorHarness): Promise<void> {
  const { control } = harness.sim;
  const setPolicy = (text: string | null) =>
    control.edit('github.push', { branch: 'main', files: { 'lockkeeper.yaml': text } });
  setPolicy('version: 1\nenvironments: { preview: { wait_for: [test, { name: e2e, allow_skipped: true }] } }\n');
  const pull = openPull(harness, 'checked', planOf(db('checked')));
  control.edit('github.check', { ref: pull.sha, name: 'e2e', state: 'skipped' });
  await deliverPull(harness, pull, 'opened');
  await harness.runOf(pull.sha, (run) => run.timers.checkWait !== undefined);
  for (const [state, outcome] of [
    ['failure', 'failed'],
    ['success', 'complete'],
  ] as const) {
    await harness.emulator.idle({ ignoreDelayed: true });
    const status = control.edit('github.status', { ref: pull.sha, name: 'test', state });
    await control.deliver(harness.webhookUrl, control.webhook('status', status), harness.webhookSecret);
    await harness.runOf(pull.sha, (run) => run.environment === 'preview' && run.outcome === outcome);
  }
  setPolicy(null);
}

/** A second commit's run waits for the lease, while a message of the first is duplicated. */
async function queueAtTheDoor(harness: EmulatorHarness): Promise<void> {
  harness.sim.control.rule({ provider: 'neon', on: 'GET /projects/*/branches', hold: true });
  const pull = openPull(harness, 'busy', planOf(db('busy')));
  await deliverPull(harness, pull, 'opened');
  await harness.sim.control.untilHeld();
  const first = await harness.runOf(pull.sha, (run) => run.phase === 'applying');
  await send(harness, 'LinesQueueUrl', lineMessage(first, 'db'));
  await send(harness, 'LinesDeadLetterQueueUrl', lineMessage(first, 'db'));
  const next = pushTo(harness, pull, planOf(db('busy')), { 'notes.md': 'next' });
  await deliverPush(harness, next, pull.sha);
  await until('the next run waits for the lease', async () =>
    (await harness.runs({ commit: next.sha })).find((run) => run.timers.leaseRetryAt !== undefined),
  );
  harness.sim.control.clear();
  harness.sim.control.release();
  await untilRunsIdle(harness, next, 2);
}

/** A scheduled scan detects a resource deleted outside Lockkeeper. */
async function scan(harness: EmulatorHarness): Promise<void> {
  const [repository] = harness.sim.state().github.repositories;
  const usual = repository?.commits[repository.branches['main'] ?? '']?.files ?? {};
  const policy = JSON.stringify({
    version: 1,
    events: { push: ['preview'] },
    environments: { preview: { drift: { enabled: true } } },
  });
  const push = (files: Record<string, string | null>) =>
    harness.sim.control.edit('github.push', { branch: 'main', files });
  const { sha, before = '' } = push({
    ...usual,
    'lockkeeper.yaml': policy,
    'release.plan.yaml': planOf(db('scanned')),
  });
  await harness.sim.control.deliver(
    harness.webhookUrl,
    harness.sim.control.webhook('push', { before }),
    harness.webhookSecret,
  );
  await harness.runOf(sha, (run) => run.kind === 'apply' && run.phase === 'done');
  harness.sim.control.edit('neon.delete', { branch: 'scanned' });
  harness.emulator.fire(scheduleOf(harness));
  await until('the scan', async () =>
    (await latestScans(harness, String(demo.repositoryId))).find(({ phase }) => phase === 'done'),
  );
  push({ 'lockkeeper.yaml': null, 'release.plan.yaml': null, ...usual });
}

/** A webhook of a repository that is not on the allow-list, for which the handler looks up former names. */
async function unlisted({ sim, webhookUrl, webhookSecret }: EmulatorHarness): Promise<void> {
  const { event, payload } = sim.control.webhook('pull_request.opened', { number: 1 });
  const renamed = JSON.parse(
    JSON.stringify(payload).replaceAll(demo.repository, 'unlisted').replaceAll(String(demo.repositoryId), '99'),
  );
  await sim.control.deliver(webhookUrl, { event, payload: renamed }, webhookSecret);
}

/** Recorded, never queued, found by the schedule. */
async function lostDelivery(harness: EmulatorHarness): Promise<void> {
  const pull = openPull(harness, 'unqueued', planOf(db('unqueued')));
  const hook = harness.sim.control.webhook('pull_request.opened', { number: pull.number });
  const happening = parseEvent(hook.event, hook.payload);
  if (happening === undefined || happening === 'nothing') throw new Error('an opened pull request starts nothing');
  const ports = {
    table: harness.table,
    queues: { control: async () => undefined },
    clock: { now: () => Date.now() - 120_000 },
    ids: ulids(),
  };
  await recordAndQueue(ports, randomUUID(), happening);
  harness.emulator.fire(scheduleOf(harness));
  await harness.runOf(pull.sha);
}

/** A busy provider keeps deferring the first line, leaving it unclaimed between attempts. */
async function putOff(harness: EmulatorHarness, name: string): Promise<{ pull: Pull; run: Run }> {
  harness.sim.control.rule({
    provider: 'neon',
    on: 'GET /projects/*/branches',
    fail: { status: 429, retryAfter: 45 },
    times: 50,
  });
  const pull = openPull(harness, name, planOf(db(name), callback(name, '[db]')));
  await deliverPull(harness, pull, 'opened');
  const run = await harness.runOf(pull.sha, (one) => one.phase === 'applying');
  await until('the line is put off', async () =>
    (await linesOf(harness, run)).find(({ attempt, until: end }) => attempt > 0 && end === 0),
  );
  return { pull, run };
}

/** An unclaimed line's message is dead-lettered. */
async function deadLine(harness: EmulatorHarness): Promise<void> {
  const { pull, run } = await putOff(harness, 'dead-line');
  await send(harness, 'LinesDeadLetterQueueUrl', lineMessage(run, 'db'));
  await harness.runOf(pull.sha);
  harness.sim.control.clear();
}

/** A duplicate control message is dead-lettered while the original is running. */
async function stepTwice(harness: EmulatorHarness): Promise<void> {
  harness.sim.control.rule({ provider: 'github', on: 'POST /repos/*/*/check-runs', hold: true });
  const pull = openPull(harness, 'step-twice', planOf(db('step-twice')));
  await deliverPull(harness, pull, 'opened');
  await harness.sim.control.untilHeld();
  const run = await harness.runOf(pull.sha, () => true);
  await send(harness, 'ControlQueueUrl', stepMessage(run));
  await send(harness, 'ControlDeadLetterQueueUrl', stepMessage(run));
  const taken = (id: string) => async () => ((await harness.emulator.queueDepths())[id]?.inFlight ? true : undefined);
  await until('the dead step is handed back', taken(queueOf(harness, 'ControlDeadLetterQueueUrl')));
  await until('a second delivery is handed back', taken(queueOf(harness, 'ControlQueueUrl')));
  harness.sim.control.clear();
  harness.sim.control.release();
  await harness.runOf(pull.sha);
}

/** A dead-lettered control step fails a run that is waiting for a line. */
async function deadStep(harness: EmulatorHarness): Promise<void> {
  const { pull, run } = await putOff(harness, 'dead-step');
  await send(harness, 'ControlDeadLetterQueueUrl', stepMessage(run));
  await harness.runOf(pull.sha, (one) => one.progress.stopping !== undefined);
  harness.sim.control.clear();
  await harness.runOf(pull.sha);
}

/** CLI-style runs with stored plan files: a plan, an apply, and an apply of an older commit. */
async function fromTerminal(harness: EmulatorHarness): Promise<void> {
  const older = harness.sim.control.edit('github.push', { branch: 'terminal', files: { 'a.md': '1' } }).sha;
  const newer = harness.sim.control.edit('github.push', { branch: 'terminal', files: { 'a.md': '2' } }).sha;
  await command(harness, 'plan', newer);
  await command(harness, 'apply', newer);
  await command(harness, 'apply', older);
}

async function command(harness: EmulatorHarness, intent: 'plan' | 'apply', commit: string): Promise<void> {
  const object = 'plans/of-a-terminal.yaml';
  await harness.objects.put(object, planOf(db('terminal')), { ifAbsent: true });
  const queues = {
    control: (message: object) => send(harness, 'ControlQueueUrl', message),
    lines: async () => undefined,
  };
  const id = await createRun({ table: harness.table, queues, clock: systemClock, ids: ulids() }, ulids().fresh(), {
    purpose: { name: intent },
    repository: { id: String(demo.repositoryId), owner: demo.owner, name: demo.repository, defaultBranch: 'main' },
    plan: { name: 'main', path: 'release.plan.yaml', object },
    environment: 'preview',
    scope: 'terminal',
    commit,
    branch: 'terminal',
    options: { busy: 'fail' },
  });
  await until(`the ${intent} is done`, async () =>
    (await readRun(harness.table, id))?.phase === 'done' ? true : undefined,
  );
}

/** Applies and destroys a line that starts its own build. */
async function deployed(harness: EmulatorHarness): Promise<void> {
  const deploys =
    planOf(`  - { id: env, adapter: vercel, op: env, custom_environment: qa, sensitive: true, values: { A: one } }
  - { id: site, adapter: vercel, op: deploy, custom_environment: qa, depends_on: [env] }\n`);
  harness.sim.control.edit('vercel.project', { customEnvironments: ['qa'] });
  harness.sim.control.set({ vercel: { builds: 'never', outcome: 'READY' } });
  const { pull } = await openAndRun(harness, 'deployed', deploys);
  await closeAndRun(harness, pull);
  harness.sim.control.set({ vercel: { builds: 'auto', outcome: 'wait' } });
}

/** One production run is approved by a maintainer, and another is rejected. */
async function gated(harness: EmulatorHarness): Promise<void> {
  const live = (mode: string) =>
    planOf(`  - { id: live, adapter: vercel, op: env, target: production, values: { LIVE_MODE: ${mode} } }\n`);
  const policy = `version: 1\nenvironments: { preview: { commands: {} }, staging: { approvers: [{ github: robin, aws: '${robin.principal}' }] } }\n`;
  harness.sim.control.edit('github.push', { branch: 'main', files: { 'lockkeeper.yaml': policy } });
  const pull = openPull(harness, 'gated', live('first'));
  await deliverPull(harness, pull, 'opened');
  const first = await harness.runOf(pull.sha, asks);
  await harness.emulator.invoke('schedule', {});
  await decideOn(harness, first, 'approve', robin);
  await harness.runOf(pull.sha);
  // The request stores the text of a new migration.
  const migrate = '  - { id: migrate, adapter: command, op: run, run: [migrate], migrations: sql }\n';
  const next = pushTo(harness, pull, live('second') + migrate, { 'sql/1.sql': 'SELECT 1;' });
  await deliverPush(harness, next, pull.sha);
  const second = await harness.runOf(next.sha, asks);
  await decideOn(harness, second, 'reject');
  await harness.runOf(next.sha);
}

const robin = { name: 'robin', through: 'aws', principal: 'arn:aws:iam::123456789012:user/robin' } as const;

const asks = (run: Run): boolean => run.phase === 'awaiting';

async function decideOn(
  harness: EmulatorHarness,
  run: Run,
  verdict: Decision['verdict'],
  person: Person = { name: 'robin', through: 'github' },
): Promise<void> {
  const { approval } = run;
  if (approval.request === undefined) throw new Error(`run ${run.id} asks nothing`);
  const decision = { verdict, person, at: new Date().toISOString() };
  await recordDecision({ table: harness.table, ids: ulids() }, { ...approval.request, run: run.id }, decision);
  await send(harness, 'ControlQueueUrl', stepMessage(run));
}

/** Covers pagination, sensitive variables and provider faults. */
async function outsideTheRules(harness: EmulatorHarness): Promise<void> {
  harness.sim.control.set({
    vercel: { pageSize: 2 },
    neon: { pageSize: 1 },
    clerk: { pageSize: 1 },
    github: { pageSize: 1 },
  });
  const { pull } = await openAndRun(harness, 'pages', chain('pages'));
  harness.sim.control.set({
    vercel: { pageSize: 100, decryptLists: false },
    neon: { pageSize: 10_000 },
    clerk: { pageSize: 500 },
    github: { pageSize: 100 },
  });
  const changed = await pushAndRun(harness, pull, chain('pages').replace('preview', 'changed'));
  const [comment] =
    harness.sim.state().github.repositories[0]?.comments.filter(({ issue }) => issue === pull.number) ?? [];
  if (comment !== undefined) harness.sim.control.edit('github.deleteComment', { id: comment.id });
  const again = await pushAndRun(harness, changed.pull, chain('pages').replace('preview', 'again'));
  for (const provider of ['neon', 'vercel', 'clerk', 'github'] as const) {
    // An earlier run still polls Vercel for its deployment, and could take the failure.
    const on = provider === 'vercel' ? 'GET /v9/projects/*' : 'GET /**';
    harness.sim.control.rule({ provider, on, fail: { status: 500 }, times: 1 });
  }
  const failed = await pushAndRun(harness, again.pull, chain('pages'), { 'notes.md': 'fails' });
  harness.sim.control.clear();
  await closeAndRun(harness, failed.pull);
}

const queueOf = (harness: EmulatorHarness, output: string): string =>
  Object.keys(harness.template.Resources).find((id) => harness.emulator.outputs[output]?.endsWith(id)) ?? '';

const stepMessage = (run: Run) => ({ format: 1, run: run.id, group: run.repository.id });

const lineMessage = (run: Run, line: string) => ({
  format: 1,
  run: run.id,
  round: run.round,
  phase: run.phase,
  line,
  group: run.repository.id,
});

/** Sends a message as the test, so that it is not attributed to a function. */
async function send(harness: EmulatorHarness, output: string, body: object): Promise<void> {
  await sqs(harness.emulator.environment).send(
    new SendMessageCommand({ QueueUrl: String(harness.emulator.outputs[output]), MessageBody: JSON.stringify(body) }),
  );
}
