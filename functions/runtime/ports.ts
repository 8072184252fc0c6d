import { registry } from '../../shared/adapters/registry.ts';
import { assumedRoles } from '../../shared/platform/aws/assumed-roles.ts';
import {
  codebuild,
  dynamoReads,
  dynamoWrites,
  type Environment,
  eventBridge,
  parameterStore,
  s3Reads,
  s3Writes,
  secretCacheKey,
  secretsManager,
  sfn,
  sqs,
  sts,
} from '../../shared/platform/aws/aws-clients.ts';
import { codebuildRunner } from '../../shared/platform/aws/codebuild-runner.ts';
import { dynamoTable } from '../../shared/platform/aws/dynamo-table.ts';
import { eventBus } from '../../shared/platform/aws/event-bus.ts';
import { s3Objects } from '../../shared/platform/aws/s3-objects.ts';
import { sqsQueues } from '../../shared/platform/aws/sqs-queues.ts';
import { stepFunctions } from '../../shared/platform/aws/state-machine.ts';
import { systemClock } from '../../shared/platform/clock.ts';
import { ulids } from '../../shared/platform/ids.ts';
import { apiSource } from '../../shared/platform/secrets/api/source.ts';
import { readKeys } from '../../shared/platform/secrets/keys.ts';
import { environmentSource, localStores } from '../../shared/platform/secrets/local-stores.ts';
import { parameterSource } from '../../shared/platform/secrets/parameter-store.ts';
import { routeByScheme } from '../../shared/platform/secrets/secret-router.ts';
import { anySecretSource, secretsManagerSource } from '../../shared/platform/secrets/secrets-manager.ts';
import { simulatedSource } from '../../shared/platform/secrets/simulated-source.ts';
import type { BasePorts, Ports, WorkerPorts } from '../../shared/runtime/ports.ts';
import { type Keys, reloadableKeys } from '../../shared/secrets/key-ring.ts';
import type { SecretSource } from '../../shared/secrets/source.ts';
import { allowList } from './allow-list.ts';
import { createLogging, type Logging } from './chain.ts';
import { createChat } from './chat.ts';
import { createCodeHost } from './code-hosts.ts';
import { createReceiverNetwork } from './receivers.ts';
import { createOpBinder, timingOf } from './settings.ts';
import { requireVariable } from './variable.ts';

/** Composition root: builds the ports from environment variables on each invocation. Clients and keys are cached per process. */

export function createBasePorts(
  environment: Environment,
  { log, redactor }: Logging = createLogging(environment),
): BasePorts & Pick<WorkerPorts, 'redactor'> {
  const timing = timingOf(environment);
  const queues = sqsQueues({
    client: sqs(environment),
    control: requireVariable(environment, 'CONTROL_QUEUE_URL'),
    lines: environment['LINES_QUEUE_URL'] ?? '',
    clock: systemClock,
  });
  return {
    table: dynamoTable({
      name: requireVariable(environment, 'TABLE_NAME'),
      writes: dynamoWrites(environment),
      reads: dynamoReads(environment),
      writeTimeout: timing.storeTimeout,
    }),
    mode: 'installation',
    queues,
    clock: systemClock,
    ids: ulids(),
    timing,
    log,
    redactor,
  };
}

export function createObjects(environment: Environment): Ports['objects'] {
  const bucket = requireVariable(environment, 'BUCKET_NAME');
  return s3Objects({ bucket, writes: s3Writes(environment), reads: s3Reads(environment), clock: systemClock });
}

export async function createWorkerPorts(environment: Environment, logging?: Logging): Promise<WorkerPorts> {
  const base = { ...createBasePorts(environment, logging), ...createToolPorts(environment) };
  return {
    ...base,
    registry,
    bindOp: createOpBinder(environment, base),
    keys: await loadKeys(environment),
  };
}

/** Returns no ports for templates that predate tool jobs. */
function createToolPorts(environment: Environment): Pick<WorkerPorts, 'objects' | 'tools' | 'roles' | 'simulated'> {
  const { BUCKET_NAME: bucket, TOOL_PLAN_PROJECT: plan, TOOL_APPLY_PROJECT: apply } = environment;
  if (!bucket || !plan || !apply) return {};
  const ownProjects: Record<string, string> = JSON.parse(environment['TOOL_OWN_PROJECTS'] ?? '{}');
  return {
    ...(environment['SECRETS_SOURCE'] === 'simulated' ? { simulated: true as const } : {}),
    objects: createObjects(environment),
    tools: codebuildRunner({
      client: codebuild(environment),
      projects: { plan, apply },
      ownProjects,
      clock: systemClock,
    }),
    roles: assumedRoles(sts(environment)),
  };
}

export async function createControllerPorts(environment: Environment, logging?: Logging): Promise<Ports> {
  const ports = await createWorkerPorts(environment, logging);
  const chat = createChat(environment, ports);
  return {
    ...ports,
    ...(chat ? { chat } : {}),
    objects: createObjects(environment),
    codeHost: createCodeHost(environment),
    secrets: createSecretSource(environment, ports),
    bus: eventBus(eventBridge(environment), requireVariable(environment, 'EVENT_BUS_NAME')),
    machine: stepFunctions(sfn(environment), requireVariable(environment, 'STATE_MACHINE_ARN')),
    ...(environment['SECRETS_SOURCE'] === 'simulated' ? {} : { receivers: createReceiverNetwork(environment) }),
    ...(environment['STACK_NAME'] ? { installation: environment['STACK_NAME'] } : {}),
    ...(environment['CONSOLE_URL'] ? { consoleUrl: environment['CONSOLE_URL'] } : {}),
    serves: allowList(environment['REPOSITORIES'] ?? ''),
    variable: (name) => environment[name],
  };
}

/** An installation reads secrets from AWS and the stores' APIs. Local runs use environment variables and CLI tools. Simulations use fake values. */
function createSecretSource(
  environment: Environment,
  { redactor, timing }: Pick<WorkerPorts, 'redactor' | 'timing'>,
): SecretSource {
  const where = environment['SECRETS_SOURCE'];
  if (where === 'simulated') return simulatedSource;
  const prefix =
    where === 'environment'
      ? environment['SECRETS_PREFIX'] || 'lockkeeper'
      : requireVariable(environment, 'SECRETS_PREFIX');
  // In local runs these clients call the emulator, which serves both schemes from its state file.
  const aws = {
    'aws-sm': anySecretSource(secretsManager(environment), prefix),
    ssm: parameterSource(parameterStore(environment), prefix),
  };
  if (where !== 'environment') {
    const env = secretsManagerSource(secretsManager(environment), prefix);
    const timeoutMs = Math.min(10_000, timing.functionTimeout / 4);
    const api = apiSource({ settings: env, redactor, aws: secretsManager(environment).config, timeoutMs });
    return routeByScheme({ env, ...aws, doppler: api, op: api, vault: api, infisical: api, 'gcp-sm': api });
  }
  const commands = { environment, redactor, timeoutMs: Math.min(30_000, timing.functionTimeout / 2) };
  return routeByScheme({ env: environmentSource(environment), ...aws, ...localStores(commands) });
}

const keys = new Map<string, Promise<Keys>>();

/** Loads the fingerprint and encryption keys once per process; each run reloads them when it starts. Failures are not cached. */
function loadKeys(environment: Environment): Promise<Keys> {
  const ids = {
    fingerprint: requireVariable(environment, 'FINGERPRINT_KEY_SECRET_ID'),
    sealing: requireVariable(environment, 'SEALING_KEY_SECRET_ID'),
  };
  const cacheKey = secretCacheKey(environment, ids);
  const cached = keys.get(cacheKey) ?? reloadableKeys(() => readKeys(secretsManager(environment), ids));
  keys.set(cacheKey, cached);
  cached.catch(() => keys.delete(cacheKey));
  return cached;
}
