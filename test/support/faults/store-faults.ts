import { LockkeeperError } from '../../../shared/errors/error.ts';
import { ResponseLost } from '../../../shared/ports/table.ts';

/** Whether a write with a lost response took effect, never will, or lands on `landLate`. */
export type Effect = 'done' | 'never' | 'late';

type Fault<C> = { readonly match: (call: C) => boolean; times: number } & (
  | { readonly kind: 'lose'; readonly effect: Effect }
  | { readonly kind: 'fail'; readonly error: Error }
  | { readonly kind: 'before'; readonly action: () => unknown }
);

/** Faults a test plants in an in-memory store. Each fires for the first `times` calls that match, 1 by default. */
export interface Faults<C> {
  /** The call throws the store's timeout error. */
  loseResponse(match: (call: C) => boolean, effect?: Effect, times?: number): void;
  /** The call throws `error` and has no effect. */
  fail(match: (call: C) => boolean, error: Error, times?: number): void;
  /** Runs `action` to its end right before the call takes effect: for interleaving two workers. */
  before(match: (call: C) => boolean, action: () => unknown, times?: number): void;
  /** Applies all `late` writes in order, evaluating their conditions now. */
  landLate(): void;
  clear(): void;
}

/** Creates a store's faults and the wrapper for its calls. @param lost creates the store's timeout error. */
export function createFaults<C>(lost: () => Error = () => new ResponseLost('the test lost this answer')): {
  readonly faults: Faults<C>;
  through<T>(call: C, effect: () => T): Promise<T>;
} {
  const planted: Fault<C>[] = [];
  const late: (() => unknown)[] = [];

  function take(kinds: readonly Fault<C>['kind'][], call: C): Fault<C> | undefined {
    const fault = planted.find((one) => kinds.includes(one.kind) && one.times > 0 && one.match(call));
    if (fault) fault.times -= 1;
    return fault;
  }

  async function through<T>(call: C, effect: () => T): Promise<T> {
    const first = take(['before'], call);
    if (first?.kind === 'before') await first.action();

    const fault = take(['lose', 'fail'], call);
    if (fault?.kind === 'fail') throw fault.error;
    if (fault?.kind === 'lose') {
      if (fault.effect === 'done') effect();
      if (fault.effect === 'late') late.push(effect);
      throw lost();
    }
    return effect();
  }

  const faults: Faults<C> = {
    loseResponse: (match, effect = 'done', times = 1) => void planted.push({ kind: 'lose', match, effect, times }),
    fail: (match, error, times = 1) => void planted.push({ kind: 'fail', match, error, times }),
    before: (match, action, times = 1) => void planted.push({ kind: 'before', match, action, times }),
    landLate: () => {
      for (const effect of late.splice(0)) effect();
    },
    clear: () => {
      planted.length = 0;
      late.length = 0;
    },
  };
  return { faults, through };
}

/** What the bucket and queues throw after their own retries. The call may have taken effect. */
export const unanswered = (): Error =>
  new LockkeeperError({ code: 'STORE_UNREACHABLE', message: 'the test lost this answer' });
