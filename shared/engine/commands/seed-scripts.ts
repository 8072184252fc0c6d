/** Finds a seed's own files. A wrong guess would warn on every run, so the app's code is left out. */

import { posix } from 'node:path';
import { resolvePath, type SourceTree } from '../../iac/checkout/tree.ts';
import { sha256 } from '../../json/sha256.ts';
import type { CommandLine } from '../../model/op/kinds.ts';
import { computedImportsOf, namesIn } from '../migrations/computed-imports.ts';
import { importsOf, sourceOf } from '../migrations/imports.ts';
import { calledCommands } from '../migrations/loaded-files.ts';
import { digestOf, targetOf } from '../migrations/migration.ts';
import { dataFile, dataReadBy } from '../migrations/read-files.ts';
import { filesStartedBy, isCode, scriptsFrom } from '../migrations/references.ts';
import { seedFiles } from '../migrations/task-files.ts';
import { scriptsIn } from './destroy-scripts.ts';

/** Covers the scripts and files that `run` names, what they name or list in turn, and a tool's usual seed files. */
export function digestScripts(
  tree: SourceTree,
  { path, run }: Pick<CommandLine, 'path' | 'run'>,
  variables: readonly string[] = [],
): string {
  const [folder, text] = [targetOf(tree, path), calledCommands(tree, path, run)];
  const scripts = scriptsIn(tree, { path, text });
  // A large file has no text in `scripts`.
  const files = [...scripts.keys()]
    .flatMap((word) => resolvePath(tree, path, word) ?? [])
    .filter((one) => tree.files.has(one));
  // Other variables, such as DJANGO_SETTINGS_MODULE, lead to the app.
  const folders = variables.filter((one) => /^\w*(?:DIR|FOLDER|_PATH)=/.test(one));
  const withFolders = (command: string): string => [command, ...folders].join('\n');
  const reached = new Set([
    ...files,
    ...seedFiles(tree, path, text),
    ...scriptsFrom(tree, [{ is: 'command', folder, text: withFolders([run].flat().join(' ')) }]),
  ]);
  for (const one of reached)
    for (const part of isCode(one) ? partsOf(tree, folder, one, withFolders(text)) : []) reached.add(part);
  // Only the content counts, because moving a seed changes no rows.
  const digests = [...reached].map((one) => digestOf(tree, one)).sort();
  return sha256(JSON.stringify([text, [...scripts.values()], digests])).slice(0, 16);
}

const seedModule = /(?:^|[/._-])(?:seed|fixture|demo|sample)|^data[/.]/i;

const seedData = /(?:^|[/._-])(?:seed|fixture|demo|sample|initial)|(?:^|\/)data\/|\.[ct]sv$/i;

/** The app's modules also read its queries and settings, so only data that is named like a seed's counts. */
const seedDataOf = (tree: SourceTree, modules: readonly string[]): string[] =>
  dataReadBy(tree, modules.filter(isCode), '').filter((path) => seedData.test(path));

/** What a script starts, lists or reads, and the imports that are named like seeds. */
function partsOf(tree: SourceTree, root: string, script: string, commands: string): string[] {
  const [own, imports] = [posix.dirname(script), importsOf(tree, root, script)];
  const names = [...namesIn(sourceOf(tree, script)), ...(commands.match(/[\w./-]+/g) ?? [])].map(
    (name) => `/${name.replace(/^[./]+|[./]+$/g, '')}`,
  );
  const isNamed = (path: string): boolean =>
    [path, path.replace(/\.[^/]*$/, ''), posix.dirname(path), posix.dirname(posix.dirname(path))].some((one) =>
      names.some((name) => `/${one}`.endsWith(name)),
    );
  const helpers = imports.filter(isCode);
  const data = dataReadBy(tree, [script, ...helpers], commands);
  return [
    ...imports.filter(
      (path) =>
        dataFile.test(path) ||
        seedModule.test(posix.relative(own, path)) ||
        (posix.dirname(path) === own && seedModule.test(posix.basename(own))),
    ),
    ...seedDataOf(tree, [...helpers, ...helpers.flatMap((one) => importsOf(tree, root, one))]),
    ...filesStartedBy(tree, root, script),
    ...computedImportsOf(tree, root, script, []),
    ...helpers.flatMap((one) => computedImportsOf(tree, root, one, [script])).filter(isNamed),
    ...data.filter((path) => posix.dirname(path) === own || isNamed(path)),
  ].filter((path) => !/migrat/i.test(posix.relative(own, path)));
}
