/** Sends hundreds of pull request webhooks to the local emulator in one minute. */
import { setTimeout } from 'node:timers/promises';
import { GetQueueAttributesCommand } from '@aws-sdk/client-sqs';
import type { SQSEvent } from 'aws-lambda';
import { isPausedOrDone } from '../../../functions/demo/harness/harness.ts';
import { localTiming } from '../../../infra/constructs/timing.ts';
import { advanceClock } from '../../../infra/local/process/clock.ts';
import { deliver } from '../../../infra/simulator/github/deliver.ts';
import { demo } from '../../../infra/simulator/seed.ts';
import { startSim } from '../../../infra/simulator/sim.ts';
import type { Run } from '../../../shared/model/run/run.ts';
import { sqs } from '../../../shared/platform/aws/aws-clients.ts';
import { type EmulatorHarness, handlers, openEmulatorHarness } from '../../e2e/harness/harness.ts';
import { functionOf, mappingsOf } from '../../support/template/reading.ts';
import { median } from '../bench/median.ts';
import { atLeast, atMost, type Row, withoutBudget } from '../bench/row.ts';
import type { Part } from './part.ts';
import { cloudOfAll, fullName, type Place, placeOf, repositories } from './repositories.ts';

const pulls = 500;

const minute = 60_000;
/** How long no message may be handled before the burst counts as stuck, ms. Longer than a visibility timeout. */
const patience = 5 * minute;
/** Ends a livelock. A run takes four messages. */
const mostMessages = 20 * pulls;

const planOf = (name: string): string => `version: 1
providers: { neon: { project: ${demo.neonProject} }, clerk: {} }
changes:
  - { id: db, adapter: neon, op: branch, name: ${name} }
`;

/** Observations of handler invocations. */
interface Observations {
  readonly most: Record<'run-controller' | 'line-worker', number>;
  /** Message groups by run or event id. They are read from the body because the emulator drops the SQS group. */
  readonly groups: Map<string, Set<string>>;
  /** When the last message of a run or intake was handled, epoch ms, by its id. */
  readonly last: Map<string, number>;
  messages: number;
  /** The longest queue wait, ms. */
  oldest: number;
}

/** Wraps the real handlers to observe them. */
function watched(seen: Observations): typeof handlers {
  const watch = (name: keyof Observations['most']) => {
    let now = 0;
    return async () => {
      const handler = (await handlers[name]?.()) as unknown as (
        event: SQSEvent,
        ...more: unknown[]
      ) => Promise<unknown>;
      return (async (event: SQSEvent, ...more: unknown[]) => {
        now += 1;
        seen.most[name] = Math.max(seen.most[name], now);
        for (const { attributes, body } of event.Records) {
          seen.messages += 1;
          seen.oldest = Math.max(seen.oldest, Date.now() - Number(attributes.SentTimestamp));
          const { run = '', group = '' } = JSON.parse(body) as { run?: string; group?: string };
          seen.groups.set(run, (seen.groups.get(run) ?? new Set()).add(group));
          seen.last.set(run, Date.now());
        }
        return handler(event, ...more).finally(() => {
          now -= 1;
        });
      }) as never;
    };
  };
  return { ...handlers, 'run-controller': watch('run-controller'), 'line-worker': watch('line-worker') };
}

export const webhooks: Part = {
  about: `${pulls} pull requests’ webhooks of ${repositories.length} repositories in a minute on the local emulator; then a provider that says 429`,
  async measure(tell) {
    const seen: Observations = {
      most: { 'run-controller': 0, 'line-worker': 0 },
      groups: new Map(),
      last: new Map(),
      messages: 0,
      oldest: 0,
    };
    const maxima: Record<string, number> = {};
    const sim = await startSim({ state: cloudOfAll() });
    const harness = await openEmulatorHarness({
      sim,
      allows: repositories.map(fullName).join(','),
      timing: localTiming,
      handlers: watched(seen),
      template: (template) => {
        for (const entry of ['line-worker', 'run-controller']) {
          const { id } = functionOf(template, entry);
          maxima[entry] =
            mappingsOf(template).find(({ reader }) => reader === id)?.properties.ScalingConfig.MaximumConcurrency ?? 0;
        }
        return template;
      },
    });
    try {
      const flood = await flooded(harness, tell, seen);
      // The next measurement is meaningless while a backlog remains.
      const throttled = flood.every(({ ok }) => ok) ? await throttle(harness, tell) : [];
      return [
        ...flood,
        atMost('lines worked on at once', maxima['line-worker'] ?? 0, { value: seen.most['line-worker'] }),
        atMost('control steps at once', maxima['run-controller'] ?? 0, { value: seen.most['run-controller'] }),
        withoutBudget('the oldest message had waited', { value: seen.oldest / 1000, digits: 1, unit: ' s' }),
        ...throttled,
      ];
    } finally {
      await harness.stop();
      await sim.stop();
    }
  },
};

async function flooded(harness: EmulatorHarness, tell: (line: string) => void, seen: Observations): Promise<Row[]> {
  const { sim } = harness;
  const statuses = new Map<number, number>();
  const begun = Date.now();
  let deepest = 0;
  let memory = 0;
  /** By commit, epoch ms. */
  const sentAt = new Map<string, number>();
  const sending: Promise<unknown>[] = [];
  const look = async (): Promise<number> => {
    const depth = await depthOf(harness);
    deepest = Math.max(deepest, depth);
    memory = Math.max(memory, process.memoryUsage().rss / 2 ** 20);
    tell(
      `${((Date.now() - begun) / 1000).toFixed(0)} s: ${sending.length} sent, ${depth} messages in the queues, the oldest had waited ${(seen.oldest / 1000).toFixed(1)} s, ${memory.toFixed(0)} MB`,
    );
    return depth;
  };
  for (let at = 0; at < pulls; at += 1) {
    const branch = `flood-${at}`;
    const repository = fullName(placeOf(at));
    const { sha } = sim.control.edit('github.push', {
      repository,
      branch,
      files: { 'release.plan.yaml': planOf(branch) },
    });
    const { number } = sim.control.edit('github.open', { repository, branch });
    const hook = sim.control.webhook('pull_request.opened', { repository, number });
    sentAt.set(sha, Date.now());
    sending.push(
      deliver(harness.webhookUrl, hook, harness.webhookSecret).then(({ status }) =>
        statuses.set(status, (statuses.get(status) ?? 0) + 1),
      ),
    );
    if (at % 50 === 49) await look();
    await setTimeout(Math.max(0, begun + ((at + 1) * minute) / pulls - Date.now()));
  }
  const sentIn = (Date.now() - begun) / 1000;
  await Promise.all(sending);
  let runs: Run[] = [];
  while ((runs.length < pulls || !runs.every(isPausedOrDone)) && isProgressing(seen, begun)) {
    await setTimeout(5_000);
    // Listing 500 runs adds load, so wait until the queues are empty.
    if ((await look()) === 0) runs = await allRuns(harness);
  }
  const complete = runs.filter(({ outcome }) => outcome === 'complete').length;
  const branches = sim
    .writes({ provider: 'neon' })
    .filter(({ path, performed }) => path.endsWith('/branches') && performed).length;
  const took = (all: readonly Place[]): number =>
    median(
      runs
        .filter(({ repository }) => all.some(({ id }) => String(id) === repository.id))
        .map(({ id, commit }) => ((seen.last.get(id) ?? 0) - (sentAt.get(commit) ?? 0)) / 1000),
    );
  const [flooding, ...others] = repositories as [Place, ...Place[]];
  const strangers = runs.filter(
    ({ id, repository }) => [...(seen.groups.get(id) ?? ['none'])].join() !== repository.id,
  );
  return [
    atMost('webhooks that were not answered 202', 0, {
      value: pulls - (statuses.get(202) ?? 0),
      details: [`${pulls} sent in ${sentIn.toFixed(0)} s`],
    }),
    atMost('pull requests without a complete run', 0, {
      value: pulls - complete,
      details: [`${runs.length} runs, at rest ${((Date.now() - begun) / 1000).toFixed(0)} s after the first webhook`],
    }),
    atMost('databases more or fewer than pull requests', 0, { value: Math.abs(pulls - branches) }),
    atMost('dead letters', 0, { value: await deadLetters(harness) }),
    atLeast('repositories with runs', repositories.length, {
      value: new Set(runs.map(({ repository }) => repository.id)).size,
    }),
    atMost('runs with a message whose group is not their repository', 0, {
      value: strangers.length,
      details: [`${seen.messages} messages`],
    }),
    withoutBudget(`from webhook to end, ${fullName(flooding)} with six tenths of them, median`, {
      value: took([flooding]),
      digits: 1,
      unit: ' s',
    }),
    withoutBudget('from webhook to end, four others with a tenth each, median', {
      value: took(others),
      digits: 1,
      unit: ' s',
    }),
    withoutBudget('messages in the queues, at most', { value: deepest }),
    withoutBudget('memory of the whole stack, at most', { value: memory, unit: ' MB' }),
  ];
}

/** The burst has no deadline, because its duration depends on the machine. */
const isProgressing = ({ last, messages }: Observations, begun: number): boolean =>
  messages <= mostMessages && Date.now() - Math.max(begun, ...last.values()) < patience;

/** Covers all repositories. */
async function allRuns(harness: EmulatorHarness): Promise<Run[]> {
  const runs: Run[] = [];
  for (const { id } of repositories) runs.push(...(await harness.runs({ repository: id })));
  return runs;
}

/** A long retry delay from one provider must not delay other providers' lines. */
async function throttle(harness: EmulatorHarness, tell: (line: string) => void): Promise<Row[]> {
  const { sim } = harness;
  const seconds = 900;
  sim.control.rule({ provider: 'neon', on: '* /**', times: 1, fail: { status: 429, retryAfter: seconds } });
  const open = async (branch: string, line: string): Promise<string> => {
    const files = {
      'release.plan.yaml': `version: 1\nproviders: { neon: { project: ${demo.neonProject} }, clerk: {} }\nchanges:\n  - ${line}\n`,
    };
    const repository = `${demo.owner}/${demo.repository}`;
    sim.control.edit('github.push', { repository, branch, files });
    const { number, sha } = sim.control.edit('github.open', { repository, branch });
    await deliver(
      harness.webhookUrl,
      sim.control.webhook('pull_request.opened', { repository, number }),
      harness.webhookSecret,
    );
    return sha;
  };
  const held = await open('held', '{ id: db, adapter: neon, op: branch, name: held }');
  await harness.runOf(held, ({ phase }) => phase === 'waiting');
  const requestsBefore = sim.requests({ provider: 'neon' }).length;
  const free = await Promise.all(
    Array.from({ length: 5 }, (_, at) =>
      open(`free-${at}`, `{ id: cb, adapter: clerk, op: redirect_allow, url: 'https://free-${at}.acme.example/cb' }`),
    ),
  );
  const freed = await Promise.all(free.map((sha) => harness.runOf(sha)));
  const early = sim.requests({ provider: 'neon' }).length - requestsBefore;
  tell(`runs of another provider have ended; skipping the pause of ${seconds} s`);
  await harness.emulator.idle({ ignoreDelayed: true });
  advanceClock((seconds + 1) * 1000);
  await harness.emulator.invoke('schedule', {});
  const waited = await harness.runOf(held, ({ phase }) => phase === 'done');
  return [
    atMost('429: runs that did not end complete', 0, {
      value: [...freed, waited].filter(({ outcome }) => outcome !== 'complete').length,
    }),
    atMost('429: requests to the paused provider before other providers’ runs ended', 0, { value: early }),
  ];
}

async function attributesOf(harness: EmulatorHarness, url: string): Promise<number> {
  const client = sqs(harness.emulator.environment);
  const { Attributes } = await client.send(
    new GetQueueAttributesCommand({
      QueueUrl: url,
      AttributeNames: ['ApproximateNumberOfMessages', 'ApproximateNumberOfMessagesNotVisible'],
    }),
  );
  client.destroy();
  return (
    Number(Attributes?.['ApproximateNumberOfMessages'] ?? 0) +
    Number(Attributes?.['ApproximateNumberOfMessagesNotVisible'] ?? 0)
  );
}

async function depthOf(harness: EmulatorHarness): Promise<number> {
  const { CONTROL_QUEUE_URL: control = '', LINES_QUEUE_URL: lines = '' } =
    harness.emulator.functionEnvironment('run-controller');
  return (await attributesOf(harness, control)) + (await attributesOf(harness, lines));
}

/** Counts the runs stopped by a dead letter. */
const deadLetters = async (harness: EmulatorHarness): Promise<number> =>
  (await allRuns(harness)).filter(({ progress }) => progress.stopping?.cause === 'died').length;
