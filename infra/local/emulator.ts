import { buildProgram } from './builds/build-process.ts';
import { type Builds, createBuilds } from './builds/builds.ts';
import type { QueueDepth } from './data-plane/queues.ts';
import { type Bus, type BusEvent, createBus } from './events/bus.ts';
import { createSchedules, type Schedules } from './events/schedules.ts';
import { createTargets, type Targets } from './events/targets.ts';
import { recordFailedDeliveries } from './failed-deliveries.ts';
import { startFront } from './http/front.ts';
import type { JudgedCall } from './iam/enforcer.ts';
import type { Grant } from './iam/grant.ts';
import { createRoles, type Roles } from './iam/roles.ts';
import { type IdleOptions, nextDue, waitUntilIdle } from './idle.ts';
import { shareProcessEnvironment } from './lambda/environment.ts';
import { createFunctionHost, type FunctionHost, type RunnerFor } from './lambda/function-host.ts';
import { isolated } from './lambda/isolated.ts';
import { inProcess } from './lambda/runner.ts';
import type { EmulatorOptions } from './options.ts';
import { kinds, kindsByType } from './resources/kinds.ts';
import { type Services, startServices } from './services.ts';
import { createMappings, type Mappings } from './sqs/mappings.ts';
import { createMachines, type Machines } from './states/machines.ts';
import { type Endpoints, endpointVariables } from './template/endpoints.ts';
import { templateSchema } from './template/template.ts';
import { modelOf, type TemplateModel } from './template/template-model.ts';
import { unsupported } from './template/unsupported.ts';
import { type RequestCounts, sumOf } from './wire/request-counts.ts';

export type { EmulatorOptions } from './options.ts';

/** A running local emulator. Point ordinary SDK clients at it with `environment`. */
export interface Emulator {
  /** Endpoints, region and credentials for any SDK client outside the functions. */
  readonly environment: Readonly<Record<string, string>>;
  readonly httpUrl: string;
  readonly outputs: Readonly<Record<string, string>>;
  /** What Ref gives for a logical id: a queue's URL, a table's, bucket's or function's name. */
  physical(logicalId: string): string;
  /** Every variable the function of that entry sees. */
  functionEnvironment(entry: string): Record<string, string>;
  /** Loads a function ahead of its first invocation. */
  initialize(entry: string): Promise<void>;
  /** Invokes a function by entry name or logical id and returns its result. */
  invoke(entry: string, event: unknown): Promise<unknown>;
  /** Runs a schedule now. */
  fire(scheduleLogicalId: string): void;
  /** AWS requests since the start or the last reset, by caller, then by `<service>.<operation>`. */
  counts(): Promise<RequestCounts>;
  resetCounts(): Promise<void>;
  /** What the roles allow, by caller. */
  grants(): readonly Grant[];
  /** Every distinct call that a role denied, and one allowed call for each combination of grants that was used. */
  judged(): readonly JudgedCall[];
  /** Transitions of the state machines since the start: what Step Functions charges for. */
  transitions(): number;
  /** Every queue's depth, dead-letter queues included, by logical id. */
  queueDepths(): Promise<Readonly<Record<string, QueueDepth>>>;
  /** Waits until no work is running or queued. @throws Error on timeout, listing the remaining work. */
  idle(options?: IdleOptions): Promise<void>;
  readonly skipsWaits: boolean;
  /**
   * When the next message is due (epoch ms), or Infinity if there is none. Undefined while work is running, or without `skipWaits`. Up to
   * `hungBuilds` builds are ignored.
   */
  nextDue(hungBuilds?: number): Promise<number | undefined>;
  /** Process id of an isolated function, preferring a busy one. */
  pid(entry: string): number | undefined;
  /** Process ids of running builds. */
  buildPids(): readonly number[];
  /** Events put on a bus, oldest first. */
  events(): readonly BusEvent[];
  /** Stops after a bounded wait for invocations. In-flight messages are redelivered after a restart. */
  stop(): Promise<void>;
}

/** S3 stays up this long so that an interrupted tool can finish and its job can store the result. */
const buildGraceMs = 100_000;

/** How many emulators this process has started. */
let started = 0;

interface Running {
  readonly services: Services;
  readonly functions: FunctionHost;
  readonly mappings: Mappings;
  readonly schedules: Schedules;
  readonly bus: Bus;
  readonly machines: Machines;
  readonly builds: Builds;
  readonly roles: Roles;
  readonly failedReceipts: ReadonlySet<string> | undefined;
  readonly place: Endpoints;
  readonly model: TemplateModel;
  readonly stop: () => Promise<void>;
}

/**
 * Runs a synthesized template in this process. Cleans up if startup fails.
 * @throws LockkeeperError TEMPLATE_UNSUPPORTED with the unsupported resource's logical id.
 */
export async function startEmulator(options: EmulatorOptions): Promise<Emulator> {
  const template = templateSchema.parse(options.template);
  const log = options.log ?? (() => undefined);
  const releaseEnvironment = shareProcessEnvironment();

  const number = ++started;
  let place: Endpoints | undefined;
  let model: TemplateModel | undefined;
  const find = (reference: string) => model?.find(reference);
  const functions = createFunctionHost(
    runnersOf(options),
    // Functions cache secrets by endpoint and may share modules here. A path of its own makes each read them under its own role,
    // also if an earlier emulator of this process had the same port.
    ({ entry }) =>
      place ? { ...endpointVariables(place), AWS_ENDPOINT_URL_SECRETS_MANAGER: `${place.aws}/${number}/${entry}` } : {},
    options.environment ?? {},
    log,
    options.accountConcurrency,
  );
  const failedReceipts = options.skipWaits ? new Set<string>() : undefined;
  const mappings = createMappings(failedReceipts ? recordFailedDeliveries(functions, failedReceipts) : functions, log);
  const schedules = createSchedules();
  const deliver: { targets?: Targets } = {};
  const bus = createBus({
    check: (owner, target) => deliver.targets?.check(owner, target),
    deliverAll: (targets, event) => deliver.targets?.deliverAll(targets, event),
  });

  const machines = createMachines(log);
  const path = options.buildPath ?? process.env['PATH'] ?? '';
  const builds = createBuilds(
    buildProgram({ programs: options.programs ?? {}, s3: () => place?.s3 ?? '', path }),
    bus,
    log,
  );
  const services = await startServices(options, bus, machines, builds);
  const front = await startFront(template, functions, log);
  const stop = async () => {
    schedules.stop();
    mappings.close();
    await functions.stop(options.stopWithinMs ?? 5000);
    await builds.stop(options.stopWithinMs ?? buildGraceMs);
    await machines.stop();
    await front.close();
    await services.dataPlane.endPolls();
    await mappings.ended();
    await services.stop();
    releaseEnvironment();
  };

  try {
    const { dataPlane } = services;
    place = { dynamodb: dataPlane.dynamodb, sqs: dataPlane.sqs, ...services.urls, ...front.urls };
    model = modelOf(template, kindsByType, place, options.parameters ?? {});
    const targets = createTargets(find, functions, dataPlane);
    deliver.targets = targets;
    const roles = createRoles(services.enforcer, dataPlane, find);
    const { routesOf } = front;
    const parts = {
      ...services,
      roles,
      functions,
      mappings,
      schedules,
      routesOf,
      bus,
      machines,
      builds,
      targets,
      find,
    };
    for (const kind of kinds) {
      for (const resource of model.resources)
        if (kind.types.includes(resource.type)) await kind.create?.(resource, parts);
    }
    await dataPlane.resetCounts();
    mappings.start(dataPlane.sqs);
    if (options.schedules !== false) schedules.start();
    return emulatorOf({
      services,
      functions,
      mappings,
      schedules,
      bus,
      machines,
      builds,
      roles,
      failedReceipts,
      place,
      model,
      stop,
    });
  } catch (error) {
    await stop();
    throw error;
  }
}

function runnersOf({ handlers, isolated: isolations = [] }: EmulatorOptions): RunnerFor {
  return (spec, environment) => {
    const isolation = isolations.find(({ entry }) => entry === spec.entry);
    if (isolation) return isolated(spec, isolation, environment);
    const load = handlers[spec.entry];
    if (!load) throw unsupported(spec.id, `no handler was given for its entry ${spec.entry}`);
    return inProcess(load, environment);
  };
}

function emulatorOf(running: Running): Emulator {
  const { services, functions, schedules, bus, place, model } = running;
  const { dataPlane, counter } = services;
  return {
    environment: endpointVariables(place),
    httpUrl: place.http,
    outputs: model.outputs,
    physical: (logicalId) => model.identity(logicalId).ref,
    functionEnvironment: (entry) => functions.variables(entry),
    initialize: (entry) => functions.initialize(entry),
    invoke: (entry, event) => functions.invoke(entry, event),
    fire: (logicalId) => schedules.fire(logicalId),
    counts: async () => sumOf([await dataPlane.counts(), counter.counts()]),
    async resetCounts() {
      counter.reset();
      await dataPlane.resetCounts();
    },
    grants: running.roles.grants,
    judged: () => services.judged,
    transitions: () => running.machines.transitions(),
    async queueDepths() {
      const depths = await dataPlane.depths();
      const queues = model.resources.filter(({ type }) => type === 'AWS::SQS::Queue');
      return Object.fromEntries(
        queues.flatMap(({ id, identity }) =>
          depths[identity.name] ? [[id, depths[identity.name] as QueueDepth]] : [],
        ),
      );
    },
    idle: (options) => waitUntilIdle(running, options),
    skipsWaits: running.failedReceipts !== undefined,
    nextDue: (hungBuilds) => nextDue(running, hungBuilds),
    pid: (entry) => functions.pids(entry)[0],
    buildPids: () => running.builds.pids(),
    events: () => bus.events(),
    stop: once(running.stop),
  };
}

function once(work: () => Promise<void>): () => Promise<void> {
  let done: Promise<void> | undefined;
  return () => {
    done ??= work();
    return done;
  };
}
