/** Runs Lockkeeper's real handlers on the local emulator against simulated providers. Used by e2e tests, the demo and benchmarks. */

import { generateKeyPairSync } from 'node:crypto';
import { fileURLToPath } from 'node:url';
import { DynamoDBClient } from '@aws-sdk/client-dynamodb';
import { S3Client } from '@aws-sdk/client-s3';
import { DynamoDBDocumentClient } from '@aws-sdk/lib-dynamodb';
import { awsTiming, type Timing } from '../../../infra/constructs/timing.ts';
import { assertNoneDenied } from '../../../infra/local/iam/roles.ts';
import { type LocalStack, type LocalStackOptions, startLocalStack } from '../../../infra/local/stack.ts';
import { pollerAgent } from '../../../infra/local/wire/request-counts.ts';
import { type Sim, startSim } from '../../../infra/simulator/sim.ts';
import { synthesizeTemplate, type Template } from '../../../infra/template.ts';
import type { Run } from '../../../shared/model/run/run.ts';
import { dynamoTable } from '../../../shared/platform/aws/dynamo-table.ts';
import { s3Objects } from '../../../shared/platform/aws/s3-objects.ts';
import { systemClock } from '../../../shared/platform/clock.ts';
import type { Objects } from '../../../shared/ports/objects.ts';
import type { Table } from '../../../shared/ports/table.ts';
import { captureLogs, type Logs } from './logs.ts';
import { type RunsOf, readRuns } from './read-runs.ts';
import { advanceUntil } from './until.ts';

const root = new URL('../../../', import.meta.url);

/** Loads each entry point from source. */
export const handlers: LocalStackOptions['handlers'] = {
  'github-webhook': async () => (await import('../../../functions/github-webhook/handler.ts')).handler,
  'slack-interaction': async () => (await import('../../../functions/slack-interaction/handler.ts')).handler,
  'cli-api': async () => (await import('../../../functions/cli-api/handler.ts')).handler,
  'run-controller': async () => (await import('../../../functions/run-controller/handler.ts')).handler,
  'line-worker': async () => (await import('../../../functions/line-worker/handler.ts')).handler,
  'dead-letter': async () => (await import('../../../functions/dead-letter/handler.ts')).handler,
  schedule: async () => (await import('../../../functions/schedule/handler.ts')).handler,
};

/** Planted credentials that must never appear in any output. */
export const canaries = {
  NEON_API_KEY: 'canary-neon-7f3b9a1c5d',
  VERCEL_TOKEN: 'canary-vercel-2e8d4f6a0b',
  CLERK_SECRET_KEY: 'canary-clerk-9c1e7b3d5f',
  STRIPE_KEY: 'canary-stripe-4a6c8e0b2d',
  WEBHOOK: 'canary-webhook-secret-1b3d5f7a9c',
  SLACK_TOKEN: 'xoxb-canary-slack-token-5c7e9a1b3d',
  SLACK_SIGNING: 'canary-slack-signing-8d0f2b4c6e',
} as const;

export interface EmulatorHarness {
  readonly stack: LocalStack;
  readonly sim: Sim;
  readonly table: Table;
  readonly objects: Objects;
  readonly webhookUrl: string;
  readonly webhookSecret: string;
  readonly template: Template;
  /** Empty unless stdout is captured. */
  readonly logs: Pick<Logs, 'lines'>;
  runs(of?: RunsOf): Promise<Run[]>;
  /** Waits until a commit's newest run satisfies `when`; by default, until it is paused or finished. */
  runOf(commit: string, when?: (run: Run) => boolean, withinMs?: number): Promise<Run>;
  /** @throws Error if a role denied any call. */
  stop(): Promise<void>;
}

export interface EmulatorHarnessOptions {
  /** Runs in real time with these timeouts. By default the deployed timeouts apply, and `runOf` and `idle` advance the clock over waits. */
  readonly timing?: Timing;
  /** The repository allowlist. Defaults to the demo repository. */
  readonly allows?: string;
  readonly template?: (template: Template) => Template;
  readonly isolatedWorker?: boolean;
  /** Replaces the isolated worker's module. */
  readonly workerModule?: string;
  readonly handlers?: LocalStackOptions['handlers'];
  /** Extra environment variables for every function. */
  readonly environment?: Readonly<Record<string, string>>;
  /** Replaces the tool job's entry point. */
  readonly toolProgram?: string;
  /** The `PATH` of tool jobs. */
  readonly toolPath?: string;
  /** False leaves stdout, where the functions log, to the caller. */
  readonly captureStdout?: boolean;
  readonly log?: LocalStackOptions['log'];
  readonly accountConcurrency?: number;
  readonly folder?: string;
  readonly sim?: Sim;
}

/** Whether the run is finished or waiting for an external event. */
export const isPausedOrDone = (run: Run): boolean => run.phase === 'done' || run.phase === 'waiting';

export async function openEmulatorHarness(options: EmulatorHarnessOptions = {}): Promise<EmulatorHarness> {
  const sim = options.sim ?? (await startSim());
  const { privateKey } = generateKeyPairSync('rsa', {
    modulusLength: 2048,
    privateKeyEncoding: { type: 'pkcs8', format: 'pem' },
    publicKeyEncoding: { type: 'spki', format: 'pem' },
  });
  const synthesized = synthesizeTemplate({ timing: options.timing ?? awsTiming });
  const template = options.template?.(synthesized) ?? synthesized;
  const logs = options.captureStdout === false ? undefined : captureLogs();
  const log = options.log ?? logs?.note;
  const stack = await startLocalStack({
    template: template as unknown as LocalStackOptions['template'],
    handlers: options.handlers ?? handlers,
    programs: {
      'tool-job': { file: options.toolProgram ?? fileURLToPath(new URL('functions/tool-job/main.ts', root)) },
    },
    ...(options.toolPath === undefined ? {} : { buildPath: options.toolPath }),
    parameters: { Repositories: options.allows ?? 'acme/storefront' },
    environment: { ...providerUrls(sim), ...options.environment },
    secrets: secretsOf(privateKey),
    schedules: false,
    ...(options.accountConcurrency === undefined ? {} : { accountConcurrency: options.accountConcurrency }),
    skipWaits: options.timing === undefined,
    ...(options.folder === undefined ? {} : { folder: options.folder }),
    ...(log ? { log } : {}),
    ...(options.isolatedWorker ? { isolated: [isolatedWorker(options)] } : {}),
  });
  // Loading a module blocks this process, so it must not happen while another function's request is timed.
  for (const entry of Object.keys(options.handlers ?? handlers)) await stack.initialize(entry);
  const clients = observerClients(stack.environment);
  async function stop(): Promise<void> {
    clients.dynamo.destroy();
    clients.s3.destroy();
    await stack.stop();
    if (!options.sim) await sim.stop();
    logs?.restore();
    assertNoneDenied(stack.judged());
  }
  return { ...attachHarness({ stack, sim, template }, clients), ...(logs ? { logs } : {}), stop };
}

/** Builds a harness for an installation that is already running. The caller stops the installation. */
export function attachHarness(
  parts: Pick<EmulatorHarness, 'stack' | 'sim' | 'template'>,
  { dynamo, s3 }: ReturnType<typeof observerClients>,
): EmulatorHarness {
  const { stack } = parts;
  const names = stack.functionEnvironment('run-controller');
  const table = dynamoTable({
    name: String(names['TABLE_NAME']),
    writes: dynamo,
    reads: dynamo,
    writeTimeout: 120_000,
  });
  return {
    ...parts,
    table,
    objects: s3Objects({ bucket: String(names['BUCKET_NAME']), writes: s3, reads: s3, clock: systemClock }),
    logs: { lines: [] },
    webhookUrl: String(stack.outputs['WebhookUrl']),
    webhookSecret: canaries.WEBHOOK,
    runs: (of) => readRuns(table, of),
    runOf(commit, when = isPausedOrDone, withinMs) {
      let run: Run | undefined;
      const find = async (working: boolean): Promise<Run | undefined> => {
        [run] = await readRuns(table, { commit });
        // A run is marked finished before it publishes its report and releases its lease.
        return run && when(run) && !(working && isPausedOrDone(run)) ? run : undefined;
      };
      return advanceUntil(
        stack,
        () => `the run of ${commit.slice(0, 7)}: ${JSON.stringify(run ?? 'no run')}`,
        find,
        withinMs,
      );
    },
    stop: async () => undefined,
  };
}

const isolatedWorker = ({ workerModule = productWorker }: EmulatorHarnessOptions) => ({
  entry: 'line-worker',
  module: workerModule,
});

const productWorker = new URL('functions/line-worker/handler.ts', root).pathname;

const providerUrls = (sim: Sim): Record<string, string> => ({
  NEON_API_URL: sim.urls.neon,
  VERCEL_API_URL: sim.urls.vercel,
  CLERK_API_URL: sim.urls.clerk,
  GITHUB_API_URL: sim.urls.github,
  SLACK_API_URL: sim.urls.slack,
});

/** The tests' own clients use the pollers' user agent, so that their requests do not count as function cost. */
function observerClients(environment: Readonly<Record<string, string>>) {
  const credentials = { accessKeyId: 'local', secretAccessKey: 'local' };
  const common = { region: String(environment['AWS_REGION']), credentials, customUserAgent: pollerAgent };
  const dynamo = new DynamoDBClient({ ...common, endpoint: String(environment['AWS_ENDPOINT_URL_DYNAMODB']) });
  return {
    dynamo: DynamoDBDocumentClient.from(dynamo, { marshallOptions: { removeUndefinedValues: true } }),
    s3: new S3Client({ ...common, endpoint: String(environment['AWS_ENDPOINT_URL_S3']), forcePathStyle: true }),
  };
}

function secretsOf(privateKey: string): Record<string, string> {
  const { WEBHOOK, SLACK_TOKEN, SLACK_SIGNING, ...plans } = canaries;
  const named = Object.entries(plans).flatMap(([name, value]) => [
    [`lockkeeper/preview/${name}`, value],
    [`lockkeeper/production/${name}`, `${value}-production`],
  ]);
  const slack = JSON.stringify({ botToken: SLACK_TOKEN, signingSecret: SLACK_SIGNING });
  return {
    ...Object.fromEntries(named),
    'lockkeeper/slack': slack,
    'lockkeeper/github-webhook': WEBHOOK,
    'lockkeeper/github-app': JSON.stringify({ appId: '1204512', privateKey }),
  };
}
