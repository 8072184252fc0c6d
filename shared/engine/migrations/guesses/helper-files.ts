/** Lists the files that migrations read or import. */

import type { SourceTree } from '../../../iac/checkout/tree.ts';
import type { MigrationsIn } from '../model/input-rules.ts';
import { codeFile, contentOf, fileOf, mayBeApplied, targetOf } from '../model/migration.ts';
import { quotedPaths } from '../model/source-text.ts';
import { fromTools } from '../tools/registry.ts';
import { computedImportsOf } from './computed-imports.ts';
import { importsOf } from './imports.ts';
import { listsFolder } from './listed-folders.ts';
import { dataFile, dataFilesIn, filesNamedTogether, filesReadBy, withoutLabels } from './read-files.ts';
import { filesStartedBy, isCode } from './references.ts';

const maxImported = 500;

/** Reads `paths` and their imports, breadth first. Paths in `own` do not count towards `maxImported`. */
function sourcesOf(
  tree: SourceTree,
  root: string,
  paths: readonly string[],
  own: ReadonlySet<string>,
): Map<string, string> {
  const reached = new Set(paths);
  const modules = new Set<string>();
  for (const path of reached) {
    if (modules.size > maxImported && !own.has(path)) continue;
    for (const next of importsOf(tree, root, path)) {
      reached.add(next);
      if (!own.has(next) && !dataFile.test(next)) modules.add(next);
    }
  }
  return new Map([...reached].map((path) => [path, codeOf(tree, path)]));
}

const codeOf = (tree: SourceTree, path: string): string =>
  codeFile.test(path) || isCode(path) ? contentOf(tree, path) : '';

/** Adds what `sources` start or import by a computed name. Returns those files that they may find by listing a folder. */
function addIndirect(
  tree: SourceTree,
  root: string,
  sources: Map<string, string>,
  own: ReadonlySet<string>,
): Set<string> {
  const [listed, limit] = [new Set<string>(), sources.size + maxImported];
  const loaded = [...sources.keys()];
  for (const [path, text] of sources) {
    if (sources.size > limit && !own.has(path)) continue;
    const [started, computed] = [filesStartedBy(tree, root, path), computedImportsOf(tree, root, path, loaded)];
    for (const file of [...started, ...(listsFolder.test(text) ? computed : [])]) listed.add(file);
    const added = [...started, ...computed].filter((file) => !sources.has(file) && mayBeApplied(tree, file));
    for (const [file, itsText] of sourcesOf(tree, root, added, own)) {
      sources.set(file, itsText);
      loaded.push(file);
    }
  }
  return listed;
}

export interface LoadedFiles {
  /** The migrations themselves, and the code and data that they load. */
  readonly all: ReadonlySet<string>;
  /** The files that they may find by listing a folder. */
  readonly listed: ReadonlySet<string>;
}

export function filesLoadedBy({ tree, root, migrations }: MigrationsIn, own: ReadonlySet<string>): LoadedFiles {
  const start = migrations.map((file) => targetOf(tree, fileOf(file)));
  const [data, sources] = [dataFilesIn(tree), sourcesOf(tree, root, start, own)];
  const listed = addIndirect(tree, root, sources, own);
  const around = quotedPaths([...sources.values()].map(withoutLabels).join('\n'));
  for (const [path, text] of sources) {
    const lists = listsFolder.test(text);
    for (const next of filesReadBy(path, text, data, around)) {
      if (!sources.has(next)) sources.set(next, codeOf(tree, next));
      if (lists) listed.add(next);
    }
  }
  return { all: new Set([...sources.keys(), ...filesNamedTogether(sources, data)]), listed };
}

/** The code that a tool runs after its migrations, and what that imports or starts. Further imports would lead to the whole app. */
export function filesOfHooks(line: MigrationsIn): string[] {
  const { tree, root } = line;
  const hooks = fromTools(({ inputs }) => inputs?.hooks?.(line));
  const imported = hooks.flatMap((path) => [path, ...importsOf(tree, root, path)]);
  return [...new Set(imported)].flatMap((path) => [
    path,
    ...computedImportsOf(tree, root, path, hooks),
    ...filesStartedBy(tree, root, path),
  ]);
}
