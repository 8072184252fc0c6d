import { setAlarm } from '../process/clock.ts';
import type { LocalLog } from '../process/log.ts';
import { unsupported } from '../template/unsupported.ts';
import { type FunctionSpec, FunctionTimedOut, factsOf } from './context.ts';
import { nextTraceHeader, TooManyRequestsException } from './limits.ts';
import type { ExecutionEnvironment, Runner } from './runner.ts';

/** Runs Lambda functions, addressed by logical id or entry name. */
export interface FunctionHost {
  declare(spec: FunctionSpec): void;
  /** Initialises an execution environment ahead of the first invocation. */
  initialize(name: string): Promise<void>;
  /**
   * Invokes synchronously. The timeout starts after initialization. The event and result pass through JSON, as in AWS.
   * @throws FunctionTimedOut, TooManyRequestsException, RecursiveInvocationException, or the handler's error.
   */
  invoke(name: string, event: unknown): Promise<unknown>;
  /** Sets the retry count for asynchronous invocations. Lambda's default is 2. */
  retry(name: string, times: number): void;
  /** Invokes asynchronously. */
  invokeLater(name: string, event: unknown): void;
  /** Invocations that run or wait for their next attempt. */
  running(): number;
  pids(name: string): number[];
  /** Every variable a function sees. */
  variables(name: string): Record<string, string>;
  /** Waits up to `withinMs` for running invocations, then abandons them. */
  stop(withinMs: number): Promise<void>;
}

export type RunnerFor = (spec: FunctionSpec, environment: Readonly<Record<string, string>>) => Runner;

const retriesByDefault = 2;

/** Lambda's highest limit for the Init phase. Its on-demand limit of 10 seconds would only measure how busy this machine is. */
const initTimeoutMs = 900_000;

/** Environment precedence, lowest first: `shared`, the function's own variables, `extra`. */
export function createFunctionHost(
  runnerFor: RunnerFor,
  shared: (spec: FunctionSpec) => Readonly<Record<string, string>>,
  extra: Readonly<Record<string, string>>,
  log: LocalLog,
  accountConcurrency = 1000,
): FunctionHost {
  const functions = new Map<string, { spec: FunctionSpec; retries: number; runner?: Runner }>();
  const running = new Set<Promise<unknown>>();
  const pauses = new Set<NodeJS.Timeout>();
  const stopping = Promise.withResolvers<never>();
  stopping.promise.catch(() => undefined);
  let stopped = false;

  const named = (name: string) => {
    const found = functions.get(name) ?? [...functions.values()].find(({ spec }) => spec.entry === name);
    if (!found) throw unsupported(name, 'the template has no function of this logical id or entry');
    return found;
  };
  const variables = (spec: FunctionSpec) => ({
    ...shared(spec),
    ...spec.variables,
    AWS_LAMBDA_FUNCTION_NAME: spec.name,
    ...extra,
  });

  async function before<T>(deadline: number, work: Promise<T>, error: () => Error): Promise<T> {
    const late = Promise.withResolvers<never>();
    const cancel = setAlarm(deadline, () => late.reject(error()));
    try {
      return await Promise.race([work, late.promise, stopping.promise]);
    } finally {
      cancel();
    }
  }

  async function initializedEnvironment(name: string): Promise<ExecutionEnvironment> {
    const declared = named(name);
    const { spec } = declared;
    declared.runner ??= runnerFor(spec, variables(spec));
    const environment = declared.runner.reserve();
    const timedOut = () => new Error(`${spec.name} did not initialise within ${initTimeoutMs / 1000} seconds`);
    try {
      await before(Date.now() + initTimeoutMs, environment.initialized, timedOut);
      return environment;
    } catch (error) {
      environment.discard();
      throw error;
    }
  }

  async function once(name: string, event: unknown): Promise<unknown> {
    const { spec } = named(name);
    const traceHeader = nextTraceHeader(spec, event);
    const environment = await initializedEnvironment(name);
    const facts = { ...factsOf(spec, Date.now()), traceHeader };
    const work = environment.run(throughJson(event), facts);
    const timedOut = () =>
      new FunctionTimedOut(
        spec,
        Promise.race([work, stopping.promise]).catch(() => undefined),
      );
    try {
      return throughJson(await before(facts.deadline, work, timedOut));
    } catch (error) {
      if (error instanceof FunctionTimedOut) environment.discard();
      throw error;
    } finally {
      environment.release();
    }
  }

  function invoke(name: string, event: unknown): Promise<unknown> {
    if (running.size >= accountConcurrency) return Promise.reject(new TooManyRequestsException('Rate Exceeded.'));
    const invocation = once(name, event);
    const settled = invocation.catch(() => undefined).finally(() => running.delete(settled));
    running.add(settled);
    return invocation;
  }

  function attempt(name: string, event: unknown, number: number): void {
    invoke(name, event).catch((error) => {
      log(`${name}: asynchronous attempt ${number} failed`, error);
      if (number > named(name).retries || stopped) return;
      const timer = setTimeout(() => {
        pauses.delete(timer);
        attempt(name, event, number + 1);
      }, number * 1000);
      pauses.add(timer);
    });
  }

  return {
    declare: (spec) => void functions.set(spec.id, { spec, retries: retriesByDefault }),
    initialize: async (name) => (await initializedEnvironment(name)).release(),
    invoke,
    retry: (name, times) => {
      named(name).retries = times;
    },
    invokeLater: (name, event) => attempt(name, event, 1),
    running: () => running.size + pauses.size,
    pids: (name) => named(name).runner?.pids() ?? [],
    variables: (name) => variables(named(name).spec),
    async stop(withinMs) {
      stopped = true;
      for (const timer of pauses) clearTimeout(timer);
      const bound = Promise.withResolvers<void>();
      const timer = setTimeout(bound.resolve, withinMs);
      await Promise.race([Promise.all(running), bound.promise]);
      clearTimeout(timer);
      stopping.reject(new Error('the local emulator has stopped'));
      for (const { runner } of functions.values()) runner?.stop();
    },
  };
}

const throughJson = (value: unknown): unknown =>
  value === undefined ? null : JSON.parse(JSON.stringify(value) ?? 'null');
