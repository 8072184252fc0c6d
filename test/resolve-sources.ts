/**
 * A Vitest setup file that resolves the project's own imports, which always name a `.ts` file. Otherwise Node.js asks the disk
 * and Vitest tells its main process about each one, which takes a third of a new worker's start. Watch mode needs that.
 */
import { registerHooks } from 'node:module';

const registered = Symbol.for('lockkeeper.resolve-sources');

// Vitest runs a setup file again for each test file of a reused process.
if (!(registered in globalThis)) {
  Object.assign(globalThis, { [registered]: true });
  registerHooks({
    resolve: (specifier, context, nextResolve) =>
      specifier.startsWith('.') && specifier.endsWith('.ts') && context.parentURL?.startsWith('file:')
        ? { url: new URL(specifier, context.parentURL).href, format: 'module-typescript', shortCircuit: true }
        : nextResolve(specifier, context),
  });
}
