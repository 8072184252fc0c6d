/** Holds every port call until the test releases it or injects a fault. */
import { createFaultInjector, Died, type FaultInjector, type Invocation } from '../../support/faults/injector.ts';

/**
 * `before`, `after`: the function crashes before or after the call takes effect. `lost`: the response is lost. `unsent`: the request is lost.
 * `twice`: the call is duplicated. `paused`: the function stalls for longer than a lease. `overtaken`: its whole run stalls while another run
 * takes the scope.
 */
export type Fault = 'before' | 'after' | 'lost' | 'unsent' | 'twice' | Stall;

export type Stall = 'paused' | 'overtaken';

/** A call that a function is about to make. */
export interface Call {
  /** The invocation's number, in start order. */
  readonly worker: number;
  /** `table`, `queues`, `objects`, `machine`, `provider`, `codeHost`, `issues`, `chat`, `tools`, `secrets`, `bus`. */
  readonly port: string;
  readonly method: string;
  /** The serialized arguments. */
  readonly about: string;
}

/** `port.method`. */
export const nameOf = ({ port, method }: Call): string => `${port}.${method}`;

export const isWriteToProvider = ({ port, about }: Call): boolean =>
  port === 'provider' && !about.includes('"method":"GET"');

/** One invocation at the gate. */
export interface GatedInvocation {
  readonly number: number;
  /** Held calls, in arrival order. */
  readonly stalled: readonly Call[];
  /** Releases the first held call. */
  let(fault?: Exclude<Fault, Stall>): void;
  /** Crashes the invocation, so that its later calls have no effect. */
  die(): void;
}

export interface Gate {
  /** Pass this to the harness to route its ports through the gate. */
  readonly fates: FaultInjector;
  /** The invocation that began last. */
  newest(): GatedInvocation;
  /** How many invocations have begun. */
  count(): number;
}

interface Held {
  readonly call: Call;
  readonly go: (fault: Exclude<Fault, Stall> | undefined) => void;
  readonly stop: (error: Error) => void;
}

export function openGate(): Gate {
  const visitors: GatedInvocation[] = [];

  function life(): Invocation {
    const held: Held[] = [];
    const number = visitors.length;
    let dead = false;

    function die(): void {
      dead = true;
      for (const { stop, call } of held.splice(0)) stop(new Died(nameOf(call)));
    }

    visitors.push({
      number,
      get stalled() {
        return held.map(({ call }) => call);
      },
      let(fault) {
        const [first] = held.splice(0, 1);
        if (!first) throw new Error(`function ${number} has no held call`);
        first.go(fault);
      },
      die,
    });

    async function through(call: Call, effect: () => unknown, lost: () => Error | undefined): Promise<unknown> {
      if (dead) throw new Died(nameOf(call));
      const fault = await new Promise<Exclude<Fault, Stall> | undefined>(
        (go, stop) => void held.push({ call, go, stop }),
      );
      if (fault === 'before') {
        die();
        throw new Died(nameOf(call));
      }
      if (fault === undefined) return effect();
      if (fault === 'twice') return twice(call, effect);
      const answer = fault === 'unsent' ? undefined : await effect();
      if (fault === 'after') {
        die();
        throw new Died(nameOf(call));
      }
      const error = lost();
      if (error) throw error;
      return fault === 'unsent' ? effect() : answer;
    }

    return {
      wrap: (port, target, lost) =>
        new Proxy(target, {
          get(whole, method: string) {
            const found = Reflect.get(whole, method) as unknown;
            if (typeof found !== 'function') return found;
            return (...given: unknown[]) =>
              through(
                callOf(number, port, method, given),
                () => found.apply(whole, given),
                () => lost(method),
              );
          },
        }),
    };
  }

  return {
    fates: { ...createFaultInjector(), life },
    newest: () => visitors.at(-1) as GatedInvocation,
    count: () => visitors.length,
  };
}

/**
 * Performs a call twice and returns the second response, like a client retry. Provider writes are never retried, so they return the first
 * response, like a network duplicate.
 */
async function twice(call: Call, effect: () => unknown): Promise<unknown> {
  if (!isWriteToProvider(call)) return Promise.resolve(effect()).then(effect, effect);
  const first = await effect();
  await Promise.resolve()
    .then(effect)
    .catch(() => undefined);
  return first;
}

/** Most calls are never asked what they are about, so that text is made on demand. */
function callOf(worker: number, port: string, method: string, given: readonly unknown[]): Call {
  let about: string | undefined;
  return {
    worker,
    port,
    method,
    get about() {
      about ??= textOf(given);
      return about;
    },
  };
}

/** Serializes sets as arrays and omits response schemas. */
const textOf = (given: readonly unknown[]): string =>
  JSON.stringify(given.length === 1 ? given[0] : given, (key, value: unknown) =>
    key === 'answer' ? undefined : value instanceof Set ? [...value] : value,
  ) ?? '';
