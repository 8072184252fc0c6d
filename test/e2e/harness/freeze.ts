import { AsyncLocalStorage } from 'node:async_hooks';
import type { HandlerLoader } from '../../../infra/local/lambda/runner.ts';
import { handlers } from './harness.ts';

interface Invocation {
  /** Fails the invocation, as its time-out would, while its code stays alive. */
  timeOut(): void;
  readonly ended: Promise<unknown>;
}

const current = new AsyncLocalStorage<Invocation>();

/** Handlers that support `freezeNext`. */
export const freezable: typeof handlers = {
  ...handlers,
  async 'line-worker'() {
    const handler = await (handlers['line-worker'] as HandlerLoader)();
    return (event, context) => {
      const [answer, end] = [Promise.withResolvers<unknown>(), Promise.withResolvers<unknown>()];
      const invocation: Invocation = {
        timeOut: () => answer.reject(new Error('the frozen worker timed out')),
        ended: end.promise,
      };
      end.resolve(current.run(invocation, async () => handler(event, context)).then(answer.resolve, answer.reject));
      return answer.promise;
    };
  },
};

/** A request that is paused after the worker's last lease check and before it is sent. */
export interface Frozen {
  /** Resolves when the worker reaches the request. */
  readonly reached: Promise<void>;
  /** Sends the request, and resolves with the response status once the worker has ended. */
  thaw(): Promise<number>;
}

/**
 * Pauses a line worker's next matching request, as if its process were suspended. When it resumes, neither its timeout nor an expired lease
 * can stop the request. Needs the `freezable` handlers; undo with `restore`.
 */
export function freezeNext(matches: (method: string, path: string) => boolean): Frozen {
  const before = globalThis.fetch;
  const reached = Promise.withResolvers<void>();
  const thawed = Promise.withResolvers<void>();
  const answered = Promise.withResolvers<number>();
  let taken = false;
  const hook = async (input: Parameters<typeof fetch>[0], init: Parameters<typeof fetch>[1]): Promise<Response> => {
    const address = input instanceof Request ? input.url : String(input);
    const invocation = current.getStore();
    if (taken || !invocation || !matches(init?.method ?? 'GET', new URL(address).pathname)) return before(input, init);
    taken = true;
    invocation.timeOut();
    reached.resolve();
    await thawed.promise;
    // A suspended process would not have seen the abort signal fire.
    const response = await before(input, { ...init, signal: null });
    answered.resolve(invocation.ended.then(() => response.status));
    return response;
  };
  globalThis.fetch = hook as typeof fetch;
  return {
    reached: reached.promise,
    thaw: () => {
      thawed.resolve();
      return answered.promise;
    },
  };
}

const untouched = globalThis.fetch;

/** Removes the hooks. Paused requests stay paused. */
export function restore(): void {
  globalThis.fetch = untouched;
}
