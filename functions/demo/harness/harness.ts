/** Runs Lockkeeper's real handlers on the local emulator against simulated providers. Tests build on it too. */

import { generateKeyPairSync } from 'node:crypto';
import { DynamoDBClient } from '@aws-sdk/client-dynamodb';
import { S3Client } from '@aws-sdk/client-s3';
import { DynamoDBDocumentClient } from '@aws-sdk/lib-dynamodb';
import { awsTiming, type Timing } from '../../../infra/constructs/timing.ts';
import { type Emulator, type EmulatorOptions, startEmulator } from '../../../infra/local/emulator.ts';
import { assertNoneDenied } from '../../../infra/local/iam/roles.ts';
import { compileCacheVariables } from '../../../infra/local/process/compile-cache.ts';
import { pollerAgent } from '../../../infra/local/wire/request-counts.ts';
import { type Sim, startSim } from '../../../infra/simulator/sim.ts';
import { synthesizeTemplate, type Template } from '../../../infra/template.ts';
import type { Run } from '../../../shared/model/run/run.ts';
import { dynamoTable } from '../../../shared/platform/aws/dynamo-table.ts';
import { s3Objects } from '../../../shared/platform/aws/s3-objects.ts';
import { systemClock } from '../../../shared/platform/clock.ts';
import type { Objects } from '../../../shared/ports/objects.ts';
import type { Table } from '../../../shared/ports/table.ts';
import { type RunsOf, readRuns } from './read-runs.ts';
import { advanceUntil } from './until.ts';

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

/** Planted in the console's secret. */
export const consoleCanaries = {
  clientSecret: 'canary-oauth-client-3f5a7c9e1b',
  sessionKey: 'ca9a47'.padEnd(64, '5e'),
} as const;

export interface InstallationHarness {
  readonly emulator: Emulator;
  readonly sim: Sim;
  readonly table: Table;
  readonly objects: Objects;
  readonly webhookUrl: string;
  readonly webhookSecret: string;
  /** Ends with a slash. Undefined without the option `console`. */
  readonly consoleUrl: string | undefined;
  readonly template: Template;
  /** Read the table and the bucket without Lockkeeper's code. */
  readonly clients: { readonly dynamo: DynamoDBDocumentClient; readonly s3: S3Client };
  runs(of?: RunsOf): Promise<Run[]>;
  /** Waits until a commit's newest run satisfies `when`; by default, until it is paused or finished. */
  runOf(commit: string, when?: (run: Run) => boolean, withinMs?: number): Promise<Run>;
  /** @throws Error if a role denied any call. */
  stop(): Promise<void>;
}

export interface HarnessOptions {
  /** Runs in real time with these timeouts. By default the deployed timeouts apply, and `runOf` and `idle` advance the clock over waits. */
  readonly timing?: Timing;
  /** The repository allowlist. Defaults to the demo repository. */
  readonly allows?: string;
  /** Adds the web console, with the simulated App as its OAuth client. `handlers` must include `console`. */
  readonly console?: boolean;
  readonly template?: (template: Template) => Template;
  /** Runs the line worker from this module, in a process of its own. */
  readonly workerModule?: string;
  readonly handlers: EmulatorOptions['handlers'];
  /** Extra environment variables for every function. */
  readonly environment?: Readonly<Record<string, string>>;
  /** Extra secrets in Secrets Manager, by their full names. */
  readonly secrets?: Readonly<Record<string, string>>;
  /** The tool job's entry point. */
  readonly toolProgram: string;
  /** The `PATH` of tool jobs. */
  readonly toolPath?: string;
  readonly log?: EmulatorOptions['log'];
  readonly accountConcurrency?: number;
  readonly folder?: string;
  readonly sim?: Sim;
}

/** Whether the run is finished or waiting for an external event. */
export const isPausedOrDone = (run: Run): boolean => run.phase === 'done' || run.phase === 'waiting';

export async function startHarness(options: HarnessOptions): Promise<InstallationHarness> {
  const sim = options.sim ?? (await startSim());
  const { privateKey } = generateKeyPairSync('rsa', {
    modulusLength: 2048,
    privateKeyEncoding: { type: 'pkcs8', format: 'pem' },
    publicKeyEncoding: { type: 'spki', format: 'pem' },
  });
  const synthesized = synthesizeTemplate({ timing: options.timing ?? awsTiming, console: options.console ?? false });
  const template = options.template?.(synthesized) ?? synthesized;
  const emulator = await startEmulator({
    template: template as unknown as EmulatorOptions['template'],
    handlers: options.handlers,
    programs: { 'tool-job': { file: options.toolProgram, variables: compileCacheVariables() } },
    ...(options.toolPath === undefined ? {} : { buildPath: options.toolPath }),
    parameters: { Repositories: options.allows ?? 'acme/storefront' },
    environment: { ...providerUrls(sim), ...options.environment },
    secrets: { ...secretsOf(privateKey), ...(options.console && consoleSecretOf(sim)), ...options.secrets },
    schedules: false,
    ...(options.accountConcurrency === undefined ? {} : { accountConcurrency: options.accountConcurrency }),
    skipWaits: options.timing === undefined,
    ...(options.folder === undefined ? {} : { folder: options.folder }),
    ...(options.log ? { log: options.log } : {}),
    ...(options.workerModule ? { isolated: [{ entry: 'line-worker', module: options.workerModule }] } : {}),
  });
  if (options.console)
    sim.control.edit('github.oauthClient', { callbackUrl: `${emulator.outputs['ConsoleUrl']}auth/callback` });
  // Loading a module blocks this process, so it must not happen while another function's request is timed.
  for (const entry of Object.keys(options.handlers)) await emulator.initialize(entry);
  const clients = observerClients(emulator);
  async function stop(): Promise<void> {
    clients.dynamo.destroy();
    clients.s3.destroy();
    await emulator.stop();
    if (!options.sim) await sim.stop();
    assertNoneDenied(emulator.judged());
  }
  return { ...attachHarness({ emulator, sim, template }, clients), stop };
}

/** Builds a harness for an installation that is already running. The caller stops the installation. */
export function attachHarness(
  parts: Pick<InstallationHarness, 'emulator' | 'sim' | 'template'>,
  { dynamo, s3 }: InstallationHarness['clients'],
): InstallationHarness {
  const { emulator } = parts;
  const names = emulator.functionEnvironment('run-controller');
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
    clients: { dynamo, s3 },
    webhookUrl: String(emulator.outputs['WebhookUrl']),
    webhookSecret: canaries.WEBHOOK,
    consoleUrl: emulator.outputs['ConsoleUrl'],
    runs: (of) => readRuns(table, of),
    runOf(commit, when = isPausedOrDone, withinMs) {
      let run: Run | undefined;
      const find = async (working: boolean): Promise<Run | undefined> => {
        [run] = await readRuns(table, { commit });
        // A run is marked finished before it publishes its report and releases its lease.
        return run && when(run) && !(working && isPausedOrDone(run)) ? run : undefined;
      };
      const what = (): string => `the run of ${commit.slice(0, 7)}: ${JSON.stringify(run ?? 'no run')}`;
      return advanceUntil(emulator, what, find, withinMs);
    },
    stop: async () => undefined,
  };
}

const providerUrls = (sim: Sim): Record<string, string> => ({
  NEON_API_URL: sim.urls.neon,
  VERCEL_API_URL: sim.urls.vercel,
  CLERK_API_URL: sim.urls.clerk,
  GITHUB_API_URL: sim.urls.github,
  SLACK_API_URL: sim.urls.slack,
});

/** The harness's own clients use the pollers' user agent, so that their requests do not count as function cost. */
export const observerSettings = ({ environment }: Emulator, service: 'DYNAMODB' | 'S3' | 'SQS') => ({
  endpoint: String(environment[`AWS_ENDPOINT_URL_${service}`]),
  region: String(environment['AWS_REGION']),
  credentials: { accessKeyId: 'local', secretAccessKey: 'local' },
  customUserAgent: pollerAgent,
});

function observerClients(emulator: Emulator): InstallationHarness['clients'] {
  const dynamo = new DynamoDBClient(observerSettings(emulator, 'DYNAMODB'));
  return {
    dynamo: DynamoDBDocumentClient.from(dynamo, { marshallOptions: { removeUndefinedValues: true } }),
    s3: new S3Client({ ...observerSettings(emulator, 'S3'), forcePathStyle: true }),
  };
}

function consoleSecretOf(sim: Sim): Record<string, string> {
  const { clientId } = sim.control.edit('github.oauthClient', { clientSecret: consoleCanaries.clientSecret });
  return { 'lockkeeper/console': JSON.stringify({ clientId, ...consoleCanaries }) };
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
    'lockkeeper/staging/VERCEL_TOKEN': `${plans.VERCEL_TOKEN}-staging`,
    'lockkeeper/production/VERCEL_READ_TOKEN': `${plans.VERCEL_TOKEN}-read`,
    'lockkeeper/production/CLERK_READ_KEY': `${plans.CLERK_SECRET_KEY}-read`,
    'lockkeeper/slack': slack,
    'lockkeeper/github-webhook': WEBHOOK,
    'lockkeeper/github-app': JSON.stringify({ appId: '1204512', privateKey }),
  };
}
