/** Thrown by every port of a crashed invocation. */
export class Died extends Error {
  override readonly name = 'Died';
}

/**
 * `before`, `after`: crash before or after the call's effect. `lost`, `unsent`: lose the response or the request. `frozen`: stall before the
 * call until `thaw`. A provider write counts as already sent, so the next call stalls instead.
 */
export type PortFault = 'before' | 'after' | 'lost' | 'unsent' | 'frozen';

/** Counts port calls and injects a fault into one of them. */
export interface FaultInjector {
  /** Every call as `port.method`, with its invocation number. */
  readonly calls: { readonly name: string; readonly life: number }[];
  /** Schedules a fault for the nth next call (zero-based) that matches `of`. */
  plan(nth: number, fate: PortFault, of?: (name: string) => boolean): void;
  /** Truncates `calls` and cancels the scheduled fault. */
  forget(count: number): void;
  /** Describes the injected fault once it has fired. */
  met(): string | undefined;
  /** Resumes all stalled functions. */
  thaw(): void;
  /** Resolves when the next function stalls. */
  frozen(): Promise<void>;
  /** One function invocation: wraps its ports. */
  life(): Invocation;
}

export interface Invocation {
  /** Wraps a port. `lost` creates the error for a lost response, or returns undefined if the method cannot lose one. */
  wrap<P extends object>(name: string, port: P, lost: (method: string) => Error | undefined): P;
}

export function createFaultInjector(): FaultInjector {
  const calls: { name: string; life: number }[] = [];
  let lives = 0;
  let planned: { left: number; readonly fate: PortFault; readonly of: (name: string) => boolean } | undefined;
  let met: string | undefined;
  const stalled: (() => void)[] = [];
  const watching: (() => void)[] = [];

  function stall(): Promise<void> {
    for (const seen of watching.splice(0)) seen();
    return new Promise((resolve) => void stalled.push(resolve));
  }

  function takeFault(name: string, about: unknown): PortFault | undefined {
    if (!planned?.of(name) || planned.left-- > 0) return undefined;
    const { fate } = planned;
    const hasLeft = name === 'provider.send' && (about as { method?: string }).method !== 'GET';
    if (fate === 'frozen' && hasLeft) return undefined;
    planned = undefined;
    return fate;
  }

  async function call(
    life: { dead: boolean; still?: Promise<void>; readonly number: number },
    name: string,
    about: unknown,
    effect: () => unknown,
    lost: () => Error | undefined,
  ): Promise<unknown> {
    if (life.still) await life.still;
    if (life.dead) throw new Died(name);
    const fate = takeFault(name, about);
    calls.push({ name, life: life.number });
    if (fate === undefined) return effect();
    met = `${fate} ${name} ${JSON.stringify(about, (key, value) => (key === 'answer' ? undefined : value))}`;
    if (fate === 'frozen') {
      life.still = stall();
      await life.still;
      return effect();
    }
    if (fate === 'before') {
      life.dead = true;
      throw new Died(name);
    }
    const answer = fate === 'unsent' ? undefined : await effect();
    if (fate === 'after') {
      life.dead = true;
      throw new Died(name);
    }
    const error = lost();
    if (error) throw error;
    return fate === 'unsent' ? effect() : answer;
  }

  return {
    calls,
    plan(nth, fate, of = () => true) {
      planned = { left: nth, fate, of };
      met = undefined;
    },
    forget(count) {
      calls.length = count;
      planned = undefined;
    },
    met: () => met,
    thaw() {
      for (const go of stalled.splice(0)) go();
    },
    frozen: () => new Promise((resolve) => void watching.push(resolve)),
    life() {
      const life: { dead: boolean; still?: Promise<void>; number: number } = { dead: false, number: lives++ };
      return {
        wrap: (name, port, lost) =>
          new Proxy(port, {
            get(target, method: string) {
              const found = Reflect.get(target, method) as unknown;
              if (typeof found !== 'function') return found;
              return (...given: unknown[]) =>
                call(
                  life,
                  `${name}.${method}`,
                  given[0],
                  () => found.apply(target, given),
                  () => lost(method),
                );
            },
          }),
      };
    },
  };
}
