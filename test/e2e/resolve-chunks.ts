/** Bundled into the CLI that tests pack. Otherwise Node.js asks the disk about each import of a chunk, which is 5% of a short command. */
import { registerHooks } from 'node:module';

const folder = new URL('.', import.meta.url).href;

registerHooks({
  resolve: (specifier, context, nextResolve) =>
    specifier.startsWith('./chunk-') && context.parentURL?.startsWith(folder)
      ? { url: folder + specifier.slice(2), format: 'module', shortCircuit: true }
      : nextResolve(specifier, context),
});
