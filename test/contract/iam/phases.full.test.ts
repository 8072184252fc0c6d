import { AsyncLocalStorage } from 'node:async_hooks';
import { SendMessageCommand } from '@aws-sdk/client-sqs';
import type { SQSEvent } from 'aws-lambda';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { sendCommand } from '../../../functions/cli/backends/remote/command.ts';
import { installationFromOutputs } from '../../../functions/cli/backends/remote/installation.ts';
import { roleOf } from '../../../functions/demo/actions/plans.ts';
import { canaries } from '../../../functions/demo/harness/harness.ts';
import { cardsIn, deliverTo } from '../../../functions/demo/harness/slack.ts';
import { advanceUntil, untilWaiting } from '../../../functions/demo/harness/until.ts';
import { entries } from '../../../infra/bundle.ts';
import type { HandlerLoader } from '../../../infra/local/lambda/runner.ts';
import { advanceClock } from '../../../infra/local/process/clock.ts';
import { decisionButtonsOf, payloadOf, signed } from '../../../infra/simulator/slack/press.ts';
import { type Phase, phaseTraits } from '../../../shared/model/phase/phase.ts';
import type { Run } from '../../../shared/model/run/run.ts';
import { dynamoWrites, sqs } from '../../../shared/platform/aws/aws-clients.ts';
import { callback, deliverPull, openPull, type Pull, planOf } from '../../e2e/harness/actions.ts';
import { type EmulatorHarness, handlers, openEmulatorHarness } from '../../e2e/harness/harness.ts';
import { signedIn } from '../signed-in.ts';

let harness: EmulatorHarness;
let pull: Pull | undefined;
/** The controller hands back every message while the run is in this phase, which keeps the run there. */
let heldIn: Phase | undefined;
/** `<phase> <entry>` of every invocation. */
const invoked = new Set<string>();
let button: Record<string, unknown> | undefined;
/** Ends the current invocation. */
const crash = new AsyncLocalStorage<() => void>();

const currentRun = async (): Promise<Run | undefined> => pull && (await harness.runs({ commit: pull.sha })).at(-1);

const observed =
  (entry: string): HandlerLoader =>
  async () => {
    const handler = await (handlers[entry] as HandlerLoader)();
    return async (event, context) => {
      const phase = (await currentRun())?.phase;
      const requeued = () => ({
        batchItemFailures: (event as SQSEvent).Records.map(({ messageId }) => ({ itemIdentifier: messageId })),
      });
      if (entry === 'run-controller' && phase && phase === heldIn) return requeued();
      invoked.add(`${phase} ${entry}`);
      const crashed = Promise.withResolvers<void>();
      return Promise.race([crash.run(crashed.resolve, () => handler(event, context)), crashed.promise.then(requeued)]);
    };
  };

/** The controller passes through `guarding` and `settling` within one invocation, so it is made to crash after the write that enters them. */
function crashOnEntering(): void {
  dynamoWrites(harness.emulator.functionEnvironment('run-controller')).middlewareStack.add(
    (next) => async (request) => {
      const answer = await next(request);
      if ((heldIn !== 'guarding' && heldIn !== 'settling') || (await currentRun())?.phase !== heldIn) return answer;
      crash.getStore()?.();
      return new Promise(() => undefined);
    },
    { step: 'initialize' },
  );
}

beforeAll(async () => {
  harness = await openEmulatorHarness({
    handlers: Object.fromEntries(entries.map((entry) => [entry, observed(entry)])),
  });
  crashOnEntering();
  const production = { approvers: [{ github: 'robin', aws: roleOf('robin') }], slack: { channel: 'C0RELEASES' } };
  harness.sim.control.edit('github.push', {
    branch: 'main',
    files: { 'lockkeeper.yaml': JSON.stringify({ version: 1, environments: { production } }) },
  });
  harness.sim.control.rule({ provider: 'clerk', on: 'POST /redirect_urls', fail: { status: 422 }, times: 1000 });
});
afterAll(() => harness?.stop());

// `awaiting` comes first, because its card provides the button.
const phases = [...new Set<Phase>(['awaiting', ...(Object.keys(phaseTraits) as Phase[])])];

test.each(phases)('the roles allow every function its calls while a run is in the phase %s', async (phase) => {
  await everyFunctionActsOn(await runHeldIn(phase));
  expect(harness.emulator.judged().filter(({ allowed }) => !allowed)).toEqual([]);
  expect(entries.filter((entry) => !invoked.has(`${phase} ${entry}`))).toEqual([]);
});

/** Starts a run that needs approval and then fails, or one that waits for a deployment. */
async function runHeldIn(phase: Phase): Promise<Run> {
  const plan =
    phase === 'waiting'
      ? planOf(
          '  - { id: env, adapter: vercel, op: env, branch: waiting, values: { MODE: a } }\n',
          '  - { id: login, adapter: clerk, op: redirect_allow, url: { from: env.preview_url } }\n',
        )
      : planOf(
          `  - { id: env, adapter: vercel, op: env, target: production, values: { ${phase.replace('-', '_').toUpperCase()}: a } }\n`,
          callback(phase, '[env]'),
        );
  heldIn = phase;
  pull = openPull(harness, phase, plan);
  // An awaiting run needs one more step to publish its request, and then stays where it is.
  if (phase === 'awaiting') heldIn = undefined;
  await deliverPull(harness, pull, 'opened');
  return advanceUntil(harness.emulator, `a run in the phase ${phase}`, async (working) => {
    const run = working ? undefined : await currentRun();
    if (run?.phase === phase) return run;
    if (run?.phase === 'done') throw new Error(`the run ended without stopping in the phase ${phase}`);
    if (run?.phase === 'awaiting') await approve(run);
    return undefined;
  });
}

const cli = async () =>
  installationFromOutputs('Lockkeeper', harness.emulator.outputs, await signedIn(harness, 'robin'));

async function approve({
  id,
  approval: { request: question = { q: 1, digest: 'f'.repeat(64), expiresAt: 0 } },
}: Run): Promise<void> {
  const { api, store } = await cli();
  await api.decide({
    action: 'approve',
    requestId: store.ids.fresh(),
    run: id,
    q: question.q,
    digest: question.digest,
  });
  await untilWaiting(harness.emulator);
}

async function everyFunctionActsOn(run: Run): Promise<void> {
  const { emulator, sim } = harness;
  const { id, repository, plan, environment, branch, commit, round, phase } = run;
  const step = { format: 1, run: id, group: repository.id };
  const line = {
    ...step,
    round,
    phase: ['planning', 'rolling-back'].includes(phase) ? phase : 'applying',
    line: 'env',
  };
  const send = async (queue: string, body: object) => {
    await sqs(emulator.environment).send(
      new SendMessageCommand({ QueueUrl: String(emulator.outputs[queue]), MessageBody: JSON.stringify(body) }),
    );
    await untilWaiting(emulator);
  };
  heldIn = phase;
  const comment = sim.control.webhook('issue_comment.created', {
    number: Number(pull?.number),
    body: '/lockkeeper approve ffffffffffff',
  });
  expect((await sim.control.deliver(harness.webhookUrl, comment, harness.webhookSecret)).status).toBe(202);
  const card = cardsIn(harness).at(-1);
  button = decisionButtonsOf(card?.blocks ?? []).find(({ value }) => value !== undefined) ?? button;
  const click = payloadOf({
    user: 'U0STRANGER',
    team: 'T0000ACME',
    channel: 'C0RELEASES',
    ts: String(card?.ts),
    action: { ...button },
  });
  expect(await deliverTo(harness, signed(click, canaries.SLACK_SIGNING, Date.now()))).toBe(200);
  if (phase !== 'awaiting') await approve(run).catch((error) => expect(error.code).not.toBe('INTERNAL'));
  const { owner, name } = repository;
  await sendCommand(await cli(), {
    intent: 'cancel',
    again: id,
    owner,
    name,
    path: plan.path,
    environment,
    branch,
    commit,
    reconcile: false,
  });
  await send('LinesQueueUrl', line);
  // The sweep acts only on a run that has made no progress for a while.
  advanceClock(16 * 60_000);
  for (const event of [{}, { tick: 'clean-up' }]) await emulator.invoke('schedule', event);
  await send('LinesDeadLetterQueueUrl', line);
  await send('ControlDeadLetterQueueUrl', step);
  heldIn = undefined;
  await send('ControlQueueUrl', step);
  await harness.runOf(commit, (one) => one.phase === 'done');
  await emulator.idle();
}
