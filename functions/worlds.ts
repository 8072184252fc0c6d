import { opBinder } from '../shared/adapters/bind.ts';
import { publicFetch } from '../shared/adapters/http/public-fetch.ts';
import { registry } from '../shared/adapters/registry.ts';
import { assumedRoles, noRolesHere } from '../shared/platform/assumed-roles.ts';
import { byScheme, terminalOnly } from '../shared/platform/by-scheme.ts';
import {
  codebuild,
  dynamoReads,
  dynamoWrites,
  type Environment,
  eventBridge,
  parameterStore,
  s3Reads,
  s3Writes,
  secretsManager,
  sfn,
  sqs,
  sts,
} from '../shared/platform/clients.ts';
import { systemClock } from '../shared/platform/clock.ts';
import { codebuildRunner } from '../shared/platform/codebuild-runner.ts';
import { commandSource } from '../shared/platform/command-source.ts';
import { dynamoTable } from '../shared/platform/dynamo-table.ts';
import { environmentSource } from '../shared/platform/environment-source.ts';
import { eventBus } from '../shared/platform/event-bus.ts';
import { ulids } from '../shared/platform/ids.ts';
import { type Keys, readKeys } from '../shared/platform/keys.ts';
import { parameterSource } from '../shared/platform/parameter-store.ts';
import { s3Objects } from '../shared/platform/s3-objects.ts';
import { anySecretSource, secretsManagerSource } from '../shared/platform/secrets-manager.ts';
import { simulatedSource } from '../shared/platform/simulated-source.ts';
import { sqsQueues } from '../shared/platform/sqs-queues.ts';
import { stepFunctions } from '../shared/platform/state-machine.ts';
import { proxySettings } from '../shared/policy/proxy-settings.ts';
import type { ControlWorld, JobWorld, Timing, World } from '../shared/run/world.ts';
import type { SecretSource } from '../shared/secrets/source.ts';
import { type Logging, loggingOf } from './chain.ts';
import { chatOf } from './chat.ts';
import { codeHostOf } from './code-hosts.ts';
import { allowList } from './github-webhook/allow-list.ts';
import { variable } from './variable.ts';

/** Composition root: builds the ports from environment variables on each invocation. Clients and keys are cached per process. */

export function jobWorld(environment: Environment, { log, redactor }: Logging = loggingOf(environment)): JobWorld & Pick<World, 'redactor'> {
  const timing = timingOf(environment);
  const queues = sqsQueues({
    client: sqs(environment),
    control: variable(environment, 'CONTROL_QUEUE_URL'),
    lines: environment['LINES_QUEUE_URL'] ?? '',
    clock: systemClock,
  });
  return {
    table: dynamoTable({
      name: variable(environment, 'TABLE_NAME'),
      writes: dynamoWrites(environment),
      reads: dynamoReads(environment),
      writeTimeout: timing.storeTimeout,
    }),
    queues,
    clock: systemClock,
    ids: ulids(),
    timing,
    log,
    redactor,
  };
}

export async function lineWorld(environment: Environment, logging?: Logging): Promise<World> {
  const base = jobWorld(environment, logging);
  const http = {
    baseUrls: environment,
    ...simulatedApis(environment),
    ...behindProxy(environment),
    redact: base.redactor.mask,
    clock: systemClock,
    random: Math.random,
    timeoutMs: base.timing.httpTimeout,
  };
  return { ...base, ...toolsOf(environment), registry, bindOp: opBinder(http), keys: await keysOf(environment) };
}

/** Returns no ports for templates that predate Terraform and Pulumi support. */
function toolsOf(environment: Environment): Pick<World, 'objects' | 'tools' | 'roles' | 'simulated'> {
  const { BUCKET_NAME: bucket, TOOL_PLAN_PROJECT: plan, TOOL_APPLY_PROJECT: apply } = environment;
  if (!bucket || !plan || !apply) return {};
  return {
    ...(environment['SECRETS_SOURCE'] === 'simulated' ? { simulated: true as const } : {}),
    objects: s3Objects({ bucket, writes: s3Writes(environment), reads: s3Reads(environment), clock: systemClock }),
    tools: codebuildRunner({ client: codebuild(environment), projects: { plan, apply }, clock: systemClock }),
    roles: environment['GIT_FOLDER'] ? noRolesHere : assumedRoles(sts(environment)),
  };
}

/** Redirects the plan's URLs to the simulator, but only if secrets are simulated too. */
function simulatedApis(environment: Environment): { simulatedApis?: string } {
  const address = environment['SIMULATED_APIS_URL'];
  return address !== undefined && environment['SECRETS_SOURCE'] === 'simulated' ? { simulatedApis: address } : {};
}

export async function controlWorld(environment: Environment, logging?: Logging): Promise<ControlWorld> {
  const world = await lineWorld(environment, logging);
  const chat = chatOf(environment, world);
  return {
    ...world,
    ...(chat ? { chat } : {}),
    objects: s3Objects({ bucket: variable(environment, 'BUCKET_NAME'), writes: s3Writes(environment), reads: s3Reads(environment), clock: systemClock }),
    codeHost: codeHostOf(environment),
    secrets: secretSourceOf(environment, world),
    bus: eventBus(eventBridge(environment), variable(environment, 'EVENT_BUS_NAME')),
    machine: stepFunctions(sfn(environment), variable(environment, 'STATE_MACHINE_ARN')),
    // Only the local emulator sets this variable.
    stack: environment['EMBEDDED_STACK'] === 'yes' ? 'embedded' : 'deployed',
    // Commands suggested for the local emulator use its flag instead of `--stack <name>`.
    ...(environment['STACK_NAME'] && environment['EMBEDDED_STACK'] !== 'yes' ? { stackName: environment['STACK_NAME'] } : {}),
    serves: allowList(environment['REPOSITORIES'] ?? ''),
    variable: (name) => environment[name],
  };
}

/** An installation reads secrets from AWS. Local runs use environment variables and CLI tools. Simulations use fake values. */
function secretSourceOf(environment: Environment, { redactor, timing }: Pick<World, 'redactor' | 'timing'>): SecretSource {
  const where = environment['SECRETS_SOURCE'];
  if (where === 'simulated') return simulatedSource;
  const prefix = where === 'environment' ? environment['SECRETS_PREFIX'] || 'lockkeeper' : variable(environment, 'SECRETS_PREFIX');
  // In local runs these clients call the emulator, which serves both schemes from its state file.
  const aws = { 'aws-sm': anySecretSource(secretsManager(environment), prefix), ssm: parameterSource(parameterStore(environment), prefix) };
  if (where !== 'environment') {
    const refused = { doppler: terminalOnly('doppler', prefix), op: terminalOnly('op', prefix) };
    return byScheme({ env: secretsManagerSource(secretsManager(environment), prefix), ...aws, ...refused });
  }
  const commands = { environment, redactor, timeoutMs: Math.min(30_000, timing.functionTimeout / 2) };
  return byScheme({ env: environmentSource(environment), ...aws, doppler: commandSource('doppler', commands), op: commandSource('op', commands) });
}

/** All values are in milliseconds. Provider and DynamoDB timeouts are a fraction of the function timeout, capped at 30 s and 5 s. */
function timingOf(environment: Environment): Timing {
  const seconds = (name: string, fallback: number) => Number(environment[name] ?? fallback) * 1000;
  const leaseTtl = seconds('LEASE_TTL_SECONDS', 900);
  const functionTimeout = seconds('FUNCTION_TIMEOUT_SECONDS', 60);
  return {
    leaseTtl,
    // P3: a lease must cover nine line attempts, and five minutes unless the installation's own lease duration is shorter.
    leastLeaseTtl: Math.max(Math.min(300_000, leaseTtl), 9 * seconds('LINE_TIMEOUT_SECONDS', 0)),
    skew: seconds('CLOCK_SKEW_SECONDS', 30),
    functionTimeout,
    storeTimeout: Math.min(5_000, functionTimeout / 2),
    httpTimeout: Math.min(30_000, functionTimeout * 0.75),
  };
}

const keys = new Map<string, Promise<Keys>>();

/** Loads the fingerprint and encryption keys once per process. Failures are not cached. */
function keysOf(environment: Environment): Promise<Keys> {
  const ids = { fingerprint: variable(environment, 'FINGERPRINT_KEY_SECRET_ID'), sealing: variable(environment, 'SEALING_KEY_SECRET_ID') };
  const place = JSON.stringify([ids, environment['AWS_ENDPOINT_URL_SECRETS_MANAGER']]);
  const known = keys.get(place) ?? readKeys(secretsManager(environment), ids);
  keys.set(place, known);
  known.catch(() => keys.delete(place));
  return known;
}

function behindProxy(environment: Environment): { publicFetch?: typeof fetch } {
  const proxies = proxySettings(environment);
  return proxies ? { publicFetch: publicFetch(undefined, undefined, proxies) } : {};
}
