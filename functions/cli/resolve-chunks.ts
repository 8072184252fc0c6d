import { registerHooks } from 'node:module';

/** Node.js would ask the disk about each import of a chunk, which is a twentieth of a short command. @param folder the bundle's, as a URL. */
export function resolveChunksIn(folder: string): void {
  registerHooks({
    resolve: (specifier, context, nextResolve) =>
      specifier.startsWith('./chunk-') && context.parentURL?.startsWith(folder)
        ? { url: folder + specifier.slice(2), format: 'module', shortCircuit: true }
        : nextResolve(specifier, context),
  });
}
