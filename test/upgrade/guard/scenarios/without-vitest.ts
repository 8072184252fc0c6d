/** Pass this file to `node --import`. The harness sets `Date` through Vitest, which works only in a test run. */
import { registerHooks } from 'node:module';
import { mock } from 'node:test';

export * from 'vitest';

export const vi = {
  useFakeTimers: ({ now }: { readonly now: number }): void => mock.timers.enable({ apis: ['Date'], now }),
  setSystemTime: (now: number): void => mock.timers.setTime(now),
};

registerHooks({
  resolve: (specifier, context, nextResolve) =>
    specifier === 'vitest' ? { url: import.meta.url, shortCircuit: true } : nextResolve(specifier, context),
});
