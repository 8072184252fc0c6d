/** Tells a seed's own modules and data from the app's, by their names. */

import { posix } from 'node:path';
import type { SourceTree } from '../../../iac/checkout/tree.ts';
import { sourceOf } from '../model/source-text.ts';
import { computedImportsOf, namesIn } from './computed-imports.ts';
import { importsOf } from './imports.ts';
import { dataFile, dataReadBy } from './read-files.ts';
import { filesStartedBy, isCode } from './references.ts';

const seedModule = /(?:^|[/._-])(?:seed|fixture|demo|sample)|^data[/.]/i;

const seedData = /(?:^|[/._-])(?:seed|fixture|demo|sample|initial)|(?:^|\/)data\/|\.[ct]sv$/i;

/** The app's modules also read its queries and settings, so only data that is named like a seed's counts. */
const seedDataOf = (tree: SourceTree, modules: readonly string[]): string[] =>
  dataReadBy(tree, modules.filter(isCode), '').filter((path) => seedData.test(path));

/** What a script starts, lists or reads, and the imports that are named like seeds. */
export function partsOfSeed(tree: SourceTree, root: string, script: string, commands: string): string[] {
  const [own, imports] = [posix.dirname(script), importsOf(tree, root, script)];
  const names = [...namesIn(sourceOf(tree, script)), ...(commands.match(/[\w./-]+/g) ?? [])].map(
    (name) => `/${name.replace(/^[./]+|[./]+$/g, '')}`,
  );
  const isNamed = (path: string): boolean =>
    [path, path.replace(/\.[^/]*$/, ''), posix.dirname(path), posix.dirname(posix.dirname(path))].some((file) =>
      names.some((name) => `/${file}`.endsWith(name)),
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
    ...seedDataOf(tree, [...helpers, ...helpers.flatMap((file) => importsOf(tree, root, file))]),
    ...filesStartedBy(tree, root, script),
    ...computedImportsOf(tree, root, script, []),
    ...helpers.flatMap((file) => computedImportsOf(tree, root, file, [script])).filter(isNamed),
    ...data.filter((path) => posix.dirname(path) === own || isNamed(path)),
  ].filter((path) => !/migrat/i.test(posix.relative(own, path)));
}
