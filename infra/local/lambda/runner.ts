import { contextOf, type InvocationFacts } from './context.ts';
import { currentTraceHeader, withVariables } from './environment.ts';

/** A Lambda handler with any event and result type. */
export type LambdaHandler = (event: never, context: never, ...rest: never[]) => unknown;
export type HandlerLoader = () => Promise<LambdaHandler>;

/** One of Lambda's execution environments, reserved for one invocation. */
export interface ExecutionEnvironment {
  /** The Init phase: resolves when the handler's module is loaded. */
  readonly initialized: Promise<unknown>;
  /** The Invoke phase. */
  run(event: unknown, facts: InvocationFacts): Promise<unknown>;
  /** Makes it available to the next invocation. */
  release(): void;
  /** Discards the execution environment after a time-out or a failed initialisation. */
  discard(): void;
}

/** Runs invocations of one function. */
export interface Runner {
  /** Reserves a warm environment, or starts a cold one. */
  reserve(): ExecutionEnvironment;
  /** Child process ids, busy ones first. Empty for an in-process function. */
  pids(): number[];
  stop(): void;
}

/** Runs a function in this process. Its code is loaded once, under its own variables. */
export function inProcess(load: HandlerLoader, environment: Readonly<Record<string, string>>): Runner {
  const variables = { ...environment };
  let loaded: Promise<LambdaHandler> | undefined;
  return {
    reserve() {
      loaded ??= withVariables(variables, load);
      const initialized = loaded;
      return {
        initialized,
        async run(event, facts) {
          const handler = await initialized;
          return withVariables(variables, () =>
            currentTraceHeader.run(facts.traceHeader, async () => handler(event as never, contextOf(facts) as never)),
          );
        },
        release: () => undefined,
        // In-process code cannot be stopped, so a late result is ignored.
        discard() {
          loaded = undefined;
        },
      };
    },
    pids: () => [],
    stop: () => undefined,
  };
}
