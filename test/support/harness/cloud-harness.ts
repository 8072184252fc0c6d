/** The in-memory harness configured with the real handlers, adapters and GitHub client, which call the provider simulator over HTTP. */

import type { APIGatewayProxyEventV2 } from 'aws-lambda';
import { allowList } from '../../../functions/runtime/allow-list.ts';
import { apiUrls } from '../../../infra/simulator/api-urls.ts';
import { deliveryHeaders } from '../../../infra/simulator/github/deliver.ts';
import type { Webhook } from '../../../infra/simulator/github/webhook.ts';
import type { SimState as CloudState } from '../../../infra/simulator/registry/state.ts';
import { demo } from '../../../infra/simulator/seed.ts';
import type { SlackRequest } from '../../../infra/simulator/slack/press.ts';
import { opBinder } from '../../../shared/adapters/bind.ts';
import { createRegistry, registry } from '../../../shared/adapters/registry.ts';
import { LockkeeperError } from '../../../shared/errors/error.ts';
import { allOps, type Op } from '../../../shared/model/op/op.ts';
import type { RunLine } from '../../../shared/model/run/lines/run-line.ts';
import type { RunReport } from '../../../shared/model/run/report.ts';
import { reportOfJson } from '../../../shared/model/run/report-codec.ts';
import type { Run } from '../../../shared/model/run/run.ts';
import { decodeRun } from '../../../shared/model/run/run-codec.ts';
import { githubCodeHost } from '../../../shared/platform/github/code-host.ts';
import { slackChat } from '../../../shared/platform/slack/chat.ts';
import type { Ports, Timing } from '../../../shared/runtime/ports.ts';
import { readRunLines } from '../../../shared/store/runs/run-store.ts';
import { awsAccess } from '../../contract/aws-access.ts';
import type { Invocation } from '../faults/injector.ts';
import { type FakeClusters, fakeClusters } from '../ports/fake-clusters.ts';
import { type FakeCommands, fakeCommands } from '../ports/fake-commands.ts';
import { type FakeStacks, fakeStacks } from '../ports/fake-stacks.ts';
import { secretStores } from '../ports/secret-stores.ts';
import { countedKeys } from '../ports/test-keys.ts';
import { type ClockedCloud, startTime } from './cloud.ts';
import { handlersOf, webhookSecret } from './handlers.ts';
import { createHarness, type Harness, type HarnessMode, storeLost } from './harness.ts';
import { createPoller } from './poller.ts';
import { storedRun } from './stored-run.ts';

/** The timing of a real installation. */
export const deployedTiming: Timing = {
  leaseTtl: 900_000,
  skew: 30_000,
  functionTimeout: 100_000,
  storeTimeout: 5_000,
  httpTimeout: 30_000,
};

export { signingSecret } from './slack.ts';

const botToken = 'xoxb-the-bot-token-of-the-house';

export interface CloudHarnessOptions {
  /** Default: `deployed`. */
  readonly mode?: HarnessMode;
  readonly timing?: Partial<Timing>;
  /** Ops to add to the built-in ones. */
  readonly adapters?: readonly Op[];
  /** The simulator's initial state. Default: the demo seed. */
  readonly state?: CloudState;
  /** Where jobs believe that the state is kept. */
  readonly stateDatabase?: () => Ports['stateDatabase'];
  readonly consoleUrl?: string | undefined;
}

export interface CloudHarness
  extends Pick<
    Harness,
    'clock' | 'memory' | 'bucket' | 'queues' | 'states' | 'fates' | 'world' | 'deliver' | 'quiet' | 'run' | 'runner'
  > {
  readonly sim: ClockedCloud['sim'];
  /** The fake tool for stack lines. */
  /** A test may replace its methods. */
  readonly codeHost: Ports['codeHost'];
  readonly stacks: FakeStacks;
  readonly clusters: FakeClusters;
  readonly commands: FakeCommands;
  /** Keyed by `<environment>/<name>`, `aws-sm://<id>` or `ssm://<name>`. */
  readonly secrets: Map<string, string>;
  /** Everything that was logged, as the functions would have printed it. */
  readonly log: readonly string[];
  /** Every input and output of the state machine. */
  readonly machineInputs: readonly string[];
  /** Sends a signed webhook. Reuse a delivery id to redeliver. */
  webhook(
    hook: Webhook,
    delivery?: string,
  ): Promise<{ readonly status: number; readonly body: string; readonly delivery: string }>;
  /** Sends a Slack request and returns the HTTP status. */
  click(request: SlackRequest): Promise<number>;
  /** Called before each provider request. */
  beforeRequest: ((method: string, path: string) => Promise<void>) | undefined;
  /** The line of the current job. */
  lineAtWork(): string | undefined;
  /** Advances the clock, fires the schedule and drains the queues. `late`: the event's delay in minutes. `again`: repeat the last event. */
  fireSchedule(minutes?: number, event?: { readonly late?: number; readonly again?: true }): Promise<void>;
  /** Runs the nightly cleanup and drains the queues. */
  night(): Promise<void>;
  /** Every run, oldest first. */
  runs(): Run[];
  lines(id: string): Promise<RunLine[]>;
  report(id: string): RunReport | undefined;
}

const credentials = ['NEON_API_KEY', 'VERCEL_TOKEN', 'CLERK_SECRET_KEY'] as const;

const withOps = (more: readonly Op[]) => createRegistry([...allOps(registry), ...more]);

const serves = allowList(`${demo.owner}/${demo.repository}`);

const connectionLost = (): Error => new TypeError('fetch failed', { cause: { code: 'ECONNRESET' } });

/** Resets the simulator and creates a harness on it. */
export function createCloudHarness(cloud: ClockedCloud, options: CloudHarnessOptions = {}): CloudHarness {
  const { sim, clock } = cloud;
  sim.control.reset(options.state);
  clock.set(startTime);
  const ops = options.adapters ? withOps(options.adapters) : registry;
  const timing = { ...deployedTiming, ...options.timing };
  const harness: Harness = createHarness(options.mode ?? 'installation', {
    clock,
    timing,
    registry: ops,
    // A new nonce counter makes ciphertext independent of earlier tests. If ciphertext matches a short test secret
    // by chance, the leak search then fails on every run.
    keys: countedKeys(),
    overridePorts,
    deliver: (mail) => poller.deliver(mail),
  });
  const { memory, bucket, queues, runner, states, world, quiet } = harness;
  const handlers = handlersOf(harness, { log: () => world().log, allows: serves });
  const poller = createPoller(queues, clock, handlers.jobs, (6 * timing.functionTimeout) / 1000);
  const machineInputs: string[] = [];
  const secrets = new Map<string, string>();
  for (const environment of ['preview', 'staging', 'production'])
    for (const name of credentials) secrets.set(`${environment}/${name}`, `${name}-${environment}`);
  const log: string[] = [];
  const codeHost = githubCodeHost({
    baseUrl: sim.urls.github,
    credentials: { appId: String(1_204_512), privateKey: cloud.privateKey },
    clock,
    fetch: cloud.fetch,
    deadline: cloud.deadline,
  });
  const chat = slackChat({
    baseUrl: sim.urls.slack,
    botToken,
    clock,
    redact: (text) => text,
    fetch: cloud.fetch,
    deadline: cloud.deadline,
  });
  const recordingMachine: Ports['machine'] = {
    start: (name, input) => {
      machineInputs.push(`${name} ${JSON.stringify(input)}`);
      return states.machine.start(name, input);
    },
    succeed: (token, output) => {
      machineInputs.push(JSON.stringify(output));
      return states.machine.succeed(token, output);
    },
  };

  function overridePorts({ redactor }: Ports, life: Invocation): Partial<Ports> {
    const logAt = (level: string) => (message: string, fields?: Record<string, unknown>) =>
      void log.push(JSON.stringify({ level, message: redactor.mask(message), ...fields }));
    const send = life.wrap('provider', { fetch: observedFetch }, connectionLost);
    const baseUrls = apiUrls(sim.urls);
    return {
      roles: {
        async assume(role, session) {
          if (role.endsWith('/nobody'))
            throw new LockkeeperError({
              code: 'ROLE_REFUSED',
              message: `The role ${role} cannot be assumed: AccessDenied.`,
            });
          return {
            AWS_ACCESS_KEY_ID: 'ASIAROLE',
            AWS_SECRET_ACCESS_KEY: `secret key of ${role}`,
            AWS_SESSION_TOKEN: `token of ${session}`,
          };
        },
      },
      machine: life.wrap('machine', recordingMachine, storeLost),
      codeHost,
      chat,
      log: { info: logAt('info'), warn: logAt('warn'), error: logAt('error') },
      bindOp: opBinder({
        baseUrls,
        simulatedApis: sim.urls.rest,
        redact: redactor.mask,
        registerSecret: redactor.register,
        clock,
        timeoutMs: timing.httpTimeout,
        fetch: (...given) => send.fetch(...given),
        deadline: cloud.deadline,
        aws: awsAccess('canary-role-credential'),
      }),
      secrets: secretStores(secrets),
      bus: { publish: async (what, detail) => void log.push(JSON.stringify({ announced: what, ...detail })) },
      serves,
      stateDatabase: options.stateDatabase?.(),
      ...(options.consoleUrl && { consoleUrl: options.consoleUrl }),
      ...(options.mode !== 'local' && { installation: 'lockkeeper' }),
    };
  }

  let deliveries = 0;
  let scheduledAt = clock.now();

  const observedFetch: typeof fetch = async (input, init) => {
    const { pathname } = new URL(String(input));
    const prefix = Object.values(sim.urls)
      .map((url) => new URL(url).pathname)
      .find((path) => path !== '/' && pathname.startsWith(`${path}/`));
    await cloudHarness.beforeRequest?.(init?.method ?? 'GET', pathname.slice(prefix?.length ?? 0));
    return cloud.fetch(input, init);
  };

  function report(id: string): RunReport | undefined {
    const item = memory.peek(`RUN#${id}`, 'META');
    const run = item && decodeRun(item);
    const body = run?.progress.report === undefined ? undefined : bucket.bodies(run.progress.report).at(-1);
    return body === undefined ? undefined : reportOfJson(body);
  }

  const cloudHarness: CloudHarness = {
    clock,
    sim,
    memory,
    bucket,
    queues,
    states,
    runner,
    codeHost,
    stacks: fakeStacks(bucket, runner),
    commands: fakeCommands(runner),
    clusters: fakeClusters(bucket, runner),
    fates: harness.fates,
    secrets,
    log,
    machineInputs,
    world,
    beforeRequest: undefined,
    async webhook({ event, payload }, delivery = `delivery-${++deliveries}`) {
      const body = JSON.stringify(payload);
      const request = {
        headers: deliveryHeaders(event, body, webhookSecret, delivery),
        body,
        isBase64Encoded: false,
      } as unknown as APIGatewayProxyEventV2;
      const answer = await handlers.webhook(request);
      return { status: answer.statusCode ?? 200, body: answer.body ?? '', delivery };
    },
    async click({ headers, body }) {
      const event = { headers, body, isBase64Encoded: false } as unknown as APIGatewayProxyEventV2;
      return (await handlers.click(event)).statusCode ?? 200;
    },
    lineAtWork() {
      const mail = poller.current();
      return mail?.queue === 'lines' ? mail.message.line : undefined;
    },
    deliver: poller.deliver,
    quiet,
    async fireSchedule(minutes = 15, { late = 0, again } = {}) {
      clock.advance(minutes * 60_000);
      states.expire();
      scheduledAt = again ? scheduledAt : clock.now() - late * 60_000;
      // A failed sweep is only logged, since the next one replaces it.
      await handlers.schedule('tick', scheduledAt).catch((error: unknown) => void log.push(String(error)));
      await quiet();
    },
    async night() {
      await handlers.schedule('night');
      await quiet();
    },
    run: harness.run,
    runs() {
      const made = memory.writes.flatMap(({ applied, key, change }) =>
        applied && 'put' in change && change.put['item'] === 'run' ? [key] : [],
      );
      return made.map(({ pk, sk }) => storedRun(memory.peek(pk, sk)));
    },
    lines: (id) => readRunLines(memory.table, id),
    report,
  };
  return cloudHarness;
}
