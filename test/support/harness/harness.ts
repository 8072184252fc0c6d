/**
 * The in-memory harness: the whole domain in one process, with message delivery and the clock driven by the test. Scenarios and simulators
 * configure it through {@link HarnessOptions}.
 */

import { createHash } from 'node:crypto';
import type { InboundEvent } from '../../../events/inbound-event.ts';
import { controlStep } from '../../../shared/dispatch/control-step.ts';
import { handleDeadLine, handleDeadStep } from '../../../shared/dispatch/dead-letter.ts';
import { sweep } from '../../../shared/dispatch/sweep.ts';
import { workLine } from '../../../shared/dispatch/work-line.ts';
import { LockkeeperError, RetryLater } from '../../../shared/errors/error.ts';
import type { ProviderHttp } from '../../../shared/http/request.ts';
import { inboundEventCodec } from '../../../shared/model/event/codec.ts';
import type { OpRegistry } from '../../../shared/model/op/op.ts';
import type { RunLine } from '../../../shared/model/run/lines/run-line.ts';
import type { RunReport } from '../../../shared/model/run/report.ts';
import { reportOfJson } from '../../../shared/model/run/report-codec.ts';
import type { Run } from '../../../shared/model/run/run.ts';
import type { Repository } from '../../../shared/ports/code-host.ts';
import type { Log } from '../../../shared/ports/log.ts';
import type { StateMachine } from '../../../shared/ports/state-machine.ts';
import { ResponseLost } from '../../../shared/ports/table.ts';
import { createRedactor } from '../../../shared/redact/redactor.ts';
import type { Ports, Timing } from '../../../shared/runtime/ports.ts';
import type { SecretReference } from '../../../shared/secrets/reference.ts';
import { createRun } from '../../../shared/store/runs/create-run.ts';
import { readRun, readRunLines } from '../../../shared/store/runs/run-store.ts';
import { scopeKey } from '../../../shared/table/keys.ts';
import { unansweredHost, wrappedHost } from '../faults/code-host.ts';
import { createFaultInjector, type FaultInjector, type Invocation } from '../faults/injector.ts';
import { countingIds } from '../ports/counting-ids.ts';
import { exampleRegistry } from '../ports/example-op.ts';
import { type ExampleProvider, exampleProvider, unansweredRequest } from '../ports/example-provider.ts';
import { type FakeCodeHost, fakeCodeHost } from '../ports/fake-code-host.ts';
import { type FakeReceivers, fakeReceivers } from '../ports/fake-receivers.ts';
import { type FakeSlack, fakeSlack } from '../ports/fake-slack.ts';
import { keepLogs } from '../ports/keep-logs.ts';
import { type ManualClock, manualClock } from '../ports/manual-clock.ts';
import { type MemoryObjects, memoryObjects } from '../ports/memory-objects.ts';
import { type MemoryQueues, memoryQueues, type Queued } from '../ports/memory-queues.ts';
import { type MemoryStateMachine, memoryStateMachine, type SendState } from '../ports/memory-state-machine.ts';
import { type MemoryTable, memoryTable } from '../ports/memory-table.ts';
import { type MemoryToolRunner, memoryToolRunner } from '../ports/memory-tool-runner.ts';
import { type ReceivedMessage, retryOrDeadLetter } from '../ports/redelivery.ts';
import { stackKeys } from '../ports/test-keys.ts';
import type { RunInput } from './stored-request.ts';
import { newRunOf } from './stored-request.ts';

/** Production timing, scaled down. */
const testTiming: Timing = {
  leaseTtl: 18_000,
  skew: 0,
  functionTimeout: 2_000,
  storeTimeout: 500,
  httpTimeout: 1_000,
};

export const repository: Repository = { id: '7101', owner: 'acme', name: 'storefront', defaultBranch: 'main' };
export const planPath = 'release.plan.yaml';
/** Derives a SHA from a short name. */
export const commitOf = (name: string): string => createHash('sha1').update(name).digest('hex');
/** The scope of a pull request in `preview`, or of a named scope. */
export const scopeOf = (scope: string | number, environment = 'preview'): string =>
  scopeKey({
    repository: repository.id,
    plan: 'main',
    environment,
    scope: typeof scope === 'number' ? `pr-${scope}` : scope,
  });

/** Chooses the next message by its index among the `ready` due ones. */
export type Picker = (ready: number) => number;

/** `local` has its state in a folder, unless its ports name a state database. */
export type HarnessMode = 'local' | 'installation';

export interface Harness {
  readonly mode: HarnessMode;
  readonly clock: ManualClock;
  readonly states: MemoryStateMachine;
  readonly memory: MemoryTable;
  readonly bucket: MemoryObjects;
  readonly queues: MemoryQueues;
  readonly provider: ExampleProvider;
  /** Where infrastructure tools run. */
  readonly runner: MemoryToolRunner;
  readonly code: FakeCodeHost;
  readonly slack: FakeSlack;
  readonly receivers: FakeReceivers;
  readonly fates: FaultInjector;
  /** The number of upcoming events that the bus rejects. */
  readonly bus: { refuses: number };
  /** Credentials and secrets, by reference without the scheme. */
  readonly secrets: Map<string, string>;
  /** All log lines and published events. */
  readonly logged: { readonly level: string; readonly message: string; readonly fields?: Record<string, unknown> }[];
  /** Writes to `logged`. */
  readonly log: Log;
  /** Creates the ports for one invocation. */
  world(timing?: Partial<Timing>): Ports;

  /** Opens or updates a pull request with these plan lines, without sending an event. */
  pull(number: number, commit: string, changes: readonly object[], more?: PlanSettings): void;
  /** Queues a pull request event. Returns the id of its run in `preview`. */
  event(action: 'opened' | 'synchronize' | 'reopened' | 'closed', number: number, commit: string): Promise<string>;
  /** Queues any inbound event and returns its id. */
  happens(happening: NewEvent): Promise<string>;
  /** Pushes to the default branch. Returns the id of its run in `production`. */
  push(commit: string, changes?: readonly object[], more?: PlanSettings): Promise<string>;
  deployed(commit: string, state: 'success' | 'failure'): Promise<void>;
  /** Updates a pull request, sends its event and drains the queues. */
  release(number: number, commit: string, changes: readonly object[], more?: PlanSettings): Promise<Run>;
  close(number: number, commit: string): Promise<Run>;
  /** Starts a run as the CLI does. */
  command(run: Partial<RunInput> & { readonly commit: string; readonly start?: string }): Promise<string>;

  /** Delivers one message, with retries and dead-lettering as in SQS. */
  deliver(message: Queued): Promise<void>;
  /** Delivers until nothing is left, advancing the clock to each message's time. */
  quiet(pick?: Picker): Promise<void>;
  /** Advances the clock, sweeps and drains the queues. */
  sweep(minutes?: number): Promise<void>;
  /** Sweeps without advancing the clock or delivering. */
  sweepOnce(): Promise<void>;

  /** Takes a snapshot and returns a reusable restore function. */
  keep(): () => void;

  run(id: string): Promise<Run>;
  lines(id: string): Promise<Record<string, RunLine>>;
  /** Status by line, as the newest report of the run says. */
  statuses(id: string): Promise<Record<string, string>>;
  report(id: string): Promise<RunReport>;
}

/** The default repository and sender of events. */
export const mona = { repository, sender: { login: 'mona', type: 'User' } } as const;

/** Maintains the repository, and so may approve wherever policy lists no approvers. */
export const maintainer = { name: 'kim', through: 'github' } as const;

/** An inbound event without the fields added when it is recorded. */
type NewEvent = WithoutRecordFields<InboundEvent>;
type WithoutRecordFields<One> = One extends InboundEvent
  ? Omit<One, 'kind' | 'id' | 'source' | 'deliveryId' | 'receivedAt' | 'status' | 'since' | 'writeId' | 'ttl'>
  : never;

/** Turns a livelock into a failure. */
const maxDeliveries = 20_000;

const nameOf = (reference: SecretReference): string => {
  if (reference.scheme === 'aws-sm')
    return reference.key === undefined ? reference.id : `${reference.id}#${reference.key}`;
  if (reference.scheme === 'vault') return `${reference.path}#${reference.key}`;
  return reference.scheme === 'op' ? reference.address.slice('op://'.length) : reference.name;
};

export const storeLost = (method: string): Error =>
  method === 'write'
    ? new ResponseLost('the test lost this answer')
    : new LockkeeperError({ code: 'STORE_UNREACHABLE', message: 'the test lost this answer' });

const unansweredChat = (): Error =>
  new LockkeeperError({ code: 'PROVIDER_TIMEOUT', message: 'the test lost this answer' });

export interface HarnessOptions {
  /** Avoids id collisions when continuing from another harness's state. */
  readonly idPrefix?: string;
  /** Overrides {@link testTiming}. */
  readonly timing?: Partial<Timing>;
  /** How far the clock of the next function is off, ms. */
  readonly skewed?: () => number;
  readonly registry?: OpRegistry;
  readonly provider?: ProviderHttp;
  /** Generates the example provider's resource ids. */
  readonly thingId?: (count: number) => string;
  /** Replaces the in-memory state machine. */
  readonly machine?: (send: SendState) => StateMachine;
  readonly keys?: Ports['keys'];
  /** Without them no role can be assumed. */
  readonly roles?: Ports['roles'];
  /** Marks runs as simulated, like `--sim`. */
  readonly simulated?: true;
  /** A custom injector. Unlike the default, it also wraps the code host, secrets and the bus. */
  readonly fates?: FaultInjector;
  readonly clock?: ManualClock;
  /** Replaces some ports of each invocation. */
  readonly overridePorts?: (defaults: Ports, life: Invocation) => Partial<Ports>;
  /** Replaces the default delivery, which calls the domain without the Lambda handlers. */
  readonly deliver?: (mail: ReceivedMessage) => Promise<void>;
}

/** Behaves as an installation. Only tests about the local CLI ask for `local`. */
export function createHarness(mode: HarnessMode = 'installation', parts: HarnessOptions = {}): Harness {
  const clock = parts.clock ?? manualClock();
  const memory = memoryTable();
  const bucket = memoryObjects(clock);
  const queues = memoryQueues(clock);
  const send: SendState = (message) => void queues.queues.control({ format: 2, ...message });
  const states = memoryStateMachine(send, clock.now);
  const machine = parts.machine?.(send) ?? states.machine;
  const provider = exampleProvider(clock, parts.thingId);
  const runner = memoryToolRunner(bucket.objects, clock);
  const code = fakeCodeHost(clock.now);
  code.people.set(maintainer.name, 'maintain');
  const slack = fakeSlack(clock);
  const receivers = fakeReceivers();
  const fate = parts.fates ?? createFaultInjector();
  const ids = countingIds(parts.idPrefix);
  const secrets = new Map([['EXAMPLE_TOKEN', 'token-of-the-example-provider']]);
  const logged: { level: string; message: string; fields?: Record<string, unknown> }[] = [];

  const log = (level: string) => (message: string, fields?: Record<string, unknown>) =>
    void logged.push({ level, message, ...(fields ? { fields } : {}) });

  const said: Log = { info: log('info'), warn: log('warn'), error: log('error') };
  const bus = { refuses: 0 };
  const everyCall = parts.fates !== undefined;

  const resolving: Ports['secrets'] = {
    resolve: async (_environment, reference) => {
      const name = nameOf(reference);
      const value = secrets.get(name);
      return value === undefined ? { found: false, why: `${name} is not set` } : { found: true, value };
    },
  };

  const announcing: Ports['bus'] = {
    async publish(what, detail) {
      if (bus.refuses-- > 0) throw new LockkeeperError({ code: 'INTERNAL', message: 'the bus does not answer' });
      log('bus')(what, { ...detail });
    },
  };

  function world(timing: Partial<Timing> = {}): Ports {
    const life = fate.life();
    const times = { ...testTiming, ...parts.timing, ...timing };
    const off = parts.skewed?.() ?? 0;
    const now = () => clock.now() + off;
    const http = life.wrap('provider', parts.provider ?? provider.http, unansweredRequest);
    const defaults: Ports = {
      table: life.wrap('table', memory.table, storeLost),
      queues: life.wrap('queues', queues.queues, storeLost),
      objects: life.wrap('objects', bucket.objects, storeLost),
      ...(parts.roles ? { roles: parts.roles } : {}),
      tools: life.wrap('tools', runner.tools, storeLost),
      codeHost: {
        ...(everyCall ? wrappedHost(life, code.host) : code.host),
        issues: life.wrap('issues', code.issues.issues, unansweredHost),
      },
      clock: { now, sleep: clock.sleep },
      ids,
      log: said,
      timing: times,
      redactor: createRedactor(),
      registry: parts.registry ?? exampleRegistry,
      keys: parts.keys ?? stackKeys,
      bindOp: (_op, { provider: block, context, guard }) => ({
        provider: block,
        context,
        now,
        http: {
          async send(request) {
            if (request.method !== 'GET') await guard.beforeWrite(times.httpTimeout);
            return http.send(request);
          },
        },
      }),
      secrets: everyCall ? life.wrap('secrets', resolving, storeLost) : resolving,
      bus: everyCall ? life.wrap('bus', announcing, storeLost) : announcing,
      machine: life.wrap('machine', machine, storeLost),
      chat: life.wrap('chat', slack.chat, unansweredChat),
      mode: mode === 'local' ? 'folder' : mode,
      ...(parts.simulated
        ? { simulated: true }
        : { receivers: life.wrap('receivers', { fetch: receivers.fetch }, unansweredChat) }),
      serves: ({ owner }) => owner === repository.owner,
    };
    const ports = { ...defaults, ...parts.overridePorts?.(defaults, life) };
    return ports.mode === 'folder' && ports.stateDatabase ? { ...ports, mode: 'postgres' } : ports;
  }

  /** A failed sweep is only logged, since the next one replaces it. */
  const sweepOnce = async (): Promise<void> => {
    states.expire();
    await sweep(world()).catch((error: unknown) => log('thrown')(String(error)));
  };

  async function handle(message: Queued, dead: boolean): Promise<void> {
    if (message.queue === 'control')
      return dead ? handleDeadStep(world(), message.message) : controlStep(world(), message.message);
    return dead ? handleDeadLine(world(), message.message) : workLine(world(), message.message);
  }

  const deliver = parts.deliver ?? deliverToDomain;

  async function deliverToDomain(message: ReceivedMessage): Promise<void> {
    try {
      await handle(message, message.dead === true);
    } catch (error) {
      clock.advance(1); // Even an immediate retry takes time.
      const seconds = error instanceof RetryLater ? error.seconds : (6 * testTiming.functionTimeout) / 1000;
      if (!(error instanceof RetryLater))
        log('thrown')(error instanceof Error ? `${error.name}: ${error.message}` : String(error), {
          message: message.message,
        });
      retryOrDeadLetter(queues, message, (message.received ?? 0) + 1, seconds);
    }
  }

  async function quiet(pick: Picker = () => 0): Promise<void> {
    for (let count = 0; ; count += 1) {
      if (count > maxDeliveries)
        throw new Error(
          `still no quiet after ${maxDeliveries} deliveries: ${JSON.stringify(queues.waiting().slice(0, 3))}`,
        );
      const next = queues.nextAt();
      if (next === undefined) return;
      if (next > clock.now()) clock.set(next);
      const ready = queues.waiting().filter((one) => one.at <= clock.now()).length;
      await deliver(queues.takeAt(pick(ready)) as ReceivedMessage);
    }
  }

  async function happens(happening: NewEvent): Promise<string> {
    const deliveryId = ids.fresh();
    const at = new Date(clock.now()).toISOString();
    const intake: InboundEvent = {
      kind: 'intake',
      id: createHash('sha256').update(deliveryId).digest('hex').slice(0, 32),
      source: 'github',
      deliveryId,
      receivedAt: at,
      ...happening,
      status: 'recorded',
      since: at,
      writeId: deliveryId,
      ttl: Math.floor(clock.now() / 1000) + 86_400,
    };
    await memory.table.write(
      { pk: `RUN#${intake.id}`, sk: 'META' },
      { put: inboundEventCodec.encode(intake) },
      { is: 'always' },
    );
    queues.deliver({ queue: 'control', message: { format: 1, run: intake.id, group: repository.id }, at: clock.now() });
    return intake.id;
  }

  async function event(
    action: 'opened' | 'synchronize' | 'reopened' | 'closed',
    number: number,
    commit: string,
  ): Promise<string> {
    const pullRequest = { number, headSha: commitOf(commit), headBranch: `feat-${number}`, fork: false };
    return runIdOfIntake(await happens({ format: 1, event: 'pull_request', action, ...mona, pullRequest }));
  }

  const runIdOfIntake = (intake: string, environment = 'preview'): string =>
    createHash('sha256')
      .update(JSON.stringify([intake, 'main', environment]))
      .digest('hex')
      .slice(0, 32);

  function pull(number: number, commit: string, changes: readonly object[], more: PlanSettings = {}): void {
    code.commit(commitOf(commit), planPath, planOf(changes, more));
    code.pulls.set(number, {
      number,
      open: true,
      head: { sha: commitOf(commit), branch: `feat-${number}`, fork: false },
    });
  }

  function keep(): () => void {
    const parts = [
      memory.keep(),
      bucket.keep(),
      queues.keep(),
      states.keep(),
      provider.keep(),
      ids.keep(),
      code.keep(),
      slack.keep(),
      receivers.keep(),
      runner.keep(),
      keepLogs(logged, fate.calls),
    ];
    const now = clock.now();
    return () => {
      for (const back of parts) back();
      clock.set(now);
      // Cancels the scheduled fault.
      fate.forget(fate.calls.length);
    };
  }

  async function run(id: string): Promise<Run> {
    const found = await readRun(memory.table, id);
    if (!found) throw new Error(`there is no run ${id}`);
    return found;
  }

  async function report(id: string): Promise<RunReport> {
    const key = (await run(id)).progress.report;
    const body = key === undefined ? undefined : bucket.bodies(key).at(-1);
    if (body === undefined) throw new Error(`run ${id} has no report: ${JSON.stringify(await run(id))}`);
    return reportOfJson(body);
  }

  return {
    mode,
    clock,
    states,
    memory,
    bucket,
    queues,
    provider,
    runner,
    code,
    slack,
    receivers,
    fates: fate,
    bus,
    secrets,
    logged,
    log: said,
    world,
    pull,
    event,
    deployed: (commit, state) => {
      provider.deploy(commitOf(commit), state);
      const deployment = { sha: commitOf(commit), environment: 'Preview', state };
      return happens({ format: 1, event: 'deployment_status', action: 'created', ...mona, deployment }).then(
        () => undefined,
      );
    },
    happens,
    async push(commit, changes, more) {
      if (changes) code.commit(commitOf(commit), planPath, planOf(changes, more));
      code.tips.set(repository.defaultBranch, commitOf(commit));
      const push = { branch: repository.defaultBranch, sha: commitOf(commit) };
      return runIdOfIntake(await happens({ format: 2, event: 'push', ...mona, push }), 'production');
    },
    async release(number, commit, changes, more) {
      pull(number, commit, changes, more);
      const id = await event('synchronize', number, commit);
      await quiet();
      return run(id);
    },
    async close(number, commit) {
      const found = code.pulls.get(number);
      if (found) code.pulls.set(number, { ...found, open: false });
      const id = await event('closed', number, commit);
      await quiet();
      return run(id);
    },
    async command({ commit, start = ids.fresh(), ...more }) {
      const fixed: RunInput = {
        intent: 'apply',
        repository,
        plan: { name: 'main', path: planPath },
        environment: 'preview',
        scope: 'branch-x',
        commit: commitOf(commit),
        branch: 'x',
        options: { busy: 'fail' },
      };
      return createRun(
        { table: memory.table, queues: queues.queues, ids, clock },
        start,
        newRunOf({ ...fixed, ...more }),
      );
    },
    deliver,
    quiet,
    async sweep(minutes = 15) {
      clock.advance(minutes * 60_000);
      await sweepOnce();
      await quiet();
    },
    sweepOnce,
    keep,
    run,
    lines: async (id) => Object.fromEntries((await readRunLines(memory.table, id)).map((line) => [line.spec.id, line])),
    report,
    statuses: async (id) => Object.fromEntries((await report(id)).lines.map((line) => [line.id, line.status])),
  };
}

/** Builds a plan file. Lines default to `example.things`. */
export function planOf(changes: readonly object[], more: PlanSettings = {}): string {
  const lines = changes.map((line) => ({ adapter: 'example', op: 'things', ...line }));
  return JSON.stringify({ version: 1, ...more, changes: lines });
}

/** The top-level keys of a plan file. */
interface PlanSettings {
  readonly providers?: object;
  readonly environments?: readonly string[];
  readonly rollback?: 'restore';
  readonly on_failure?: 'continue';
}
