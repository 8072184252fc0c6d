/**
 * Loads many mutants in one process. Each gets its own module graph, identified by a `?graph=N` query on module URLs.
 * Packages and modules that depend on no mutated file are shared between graphs.
 */
import { existsSync, readFileSync } from 'node:fs';
import { type ResolveFnOutput, registerHooks, stripTypeScriptTypes } from 'node:module';
import { fileURLToPath, pathToFileURL } from 'node:url';
import type { Edit } from './edits.ts';
import { applyEdit } from './mutate.ts';
import { findFile } from './points.ts';

const root = new URL('../../', import.meta.url).href;
const graphQuery = (address: string | undefined): string => /\?graph=\d+$/.exec(address ?? '')?.[0] ?? '';
const graphIndex = (query: string): number => Number(query.split('=')[1]);

/**
 * Installs the module hooks. Call it once per process.
 * @param edits the edits of each graph, by index.
 * @param shims files that replace packages, by package name. A shim itself imports the real package.
 * @returns a function that imports a file into a graph. All paths are relative to the repository root.
 */
export function createGraphLoader(
  edits: readonly (readonly Edit[])[],
  shims: Readonly<Record<string, string>> = {},
): <Module>(graph: number, file: string) => Promise<Module> {
  const stripped = new Map<string, string>();

  /** Returns a file's JavaScript with the graph's edits applied. */
  function readSource(file: string, graph: number): string {
    const own = edits[graph]?.filter((edit) => fileURLToPath(file) === findFile(edit.point)) ?? [];
    const read = (): string => readFileSync(fileURLToPath(file), 'utf8');
    if (own.length > 0) return stripTypeScriptTypes(own.reduce(applyEdit, read()));
    const source = stripped.get(file) ?? stripTypeScriptTypes(read());
    stripped.set(file, source);
    return source;
  }

  const shimUrls = new Map(Object.entries(shims).map(([name, file]) => [name, root + file]));

  /** Lists the project files and shims that a file imports. A false match in a string or comment is harmless. */
  function listImports(file: string): string[] {
    const names = [...readSource(file, -1).matchAll(/\b(?:from|import)\s*\(?\s*'([^']+)'/g)].map(
      ([, name]) => name as string,
    );
    return names.flatMap(
      (name) => shimUrls.get(name) ?? (name.startsWith('.') && name.endsWith('.ts') ? new URL(name, file).href : []),
    );
  }

  /** The importers of each indexed file. */
  const importers = new Map<string, string[]>();

  function indexImports(entry: string): void {
    importers.set(entry, []);
    const queue = [entry];
    for (const file of queue) {
      for (const imported of listImports(file).filter((one) => existsSync(fileURLToPath(one)))) {
        if (!importers.has(imported)) queue.push(imported);
        importers.set(imported, [...(importers.get(imported) ?? []), file]);
      }
    }
  }

  /** The modules that each graph cannot share: mutated files, shims and their transitive importers. */
  const own = new Map<number, ReadonlySet<string>>();

  function listPrivateModules(graph: number): ReadonlySet<string> {
    const known = own.get(graph);
    if (known) return known;
    const found = new Set([
      ...(edits[graph] ?? []).map(({ point }) => pathToFileURL(findFile(point)).href),
      ...shimUrls.values(),
    ]);
    for (const file of found) for (const importer of importers.get(file) ?? []) found.add(importer);
    own.set(graph, found);
    return found;
  }

  /** By importer without its graph, and specifier. Every graph resolves the same imports. */
  const resolved = new Map<string, ResolveFnOutput>();

  registerHooks({
    resolve(specifier, context, nextResolve) {
      const query = graphQuery(context.parentURL);
      const shim = query !== '' && Object.hasOwn(shims, specifier) ? `${root}${shims[specifier]}${query}` : undefined;
      if (shim !== undefined && context.parentURL !== shim) return { url: shim, shortCircuit: true };
      if (query === '') return nextResolve(specifier, context);
      const key = `${context.parentURL?.slice(0, -query.length)} ${specifier}`;
      const found = resolved.get(key) ?? { ...nextResolve(specifier, context), shortCircuit: true };
      resolved.set(key, found);
      const isProjectFile =
        found.url.startsWith(root) && found.url.endsWith('.ts') && !found.url.includes('/node_modules/');
      return isProjectFile && listPrivateModules(graphIndex(query)).has(found.url)
        ? { ...found, url: found.url + query }
        : found;
    },
    load(url, context, nextLoad) {
      const query = graphQuery(url);
      if (query === '') return nextLoad(url, context);
      return {
        format: 'module',
        source: readSource(url.slice(0, -query.length), graphIndex(query)),
        shortCircuit: true,
      };
    },
  });

  return (graph, file) => {
    const address = root + file;
    if (!importers.has(address)) {
      indexImports(address);
      own.clear();
    }
    return import(listPrivateModules(graph).has(address) ? `${address}?graph=${graph}` : address);
  };
}
