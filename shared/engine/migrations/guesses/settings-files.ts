/** The files that migration tools load without being told to. */

import { posix } from 'node:path';
import { findUp, foldersUp, packageFiles, type SourceTree } from '../../../iac/checkout/tree.ts';
import { captured, filesAt, filesMatching } from '../model/source-text.ts';
import { fromTools } from '../tools/registry.ts';

const usualNames = [...fromTools(({ inputs }) => inputs?.settings), 'requirements/*.txt'];
const namesAbove = fromTools(({ inputs }) => inputs?.settingsAbove);
const otherLock = /^(?:(?:Gemfile|Pipfile)(?:\.lock)?|(?:pdm|deno|composer)\.lock|bun\.lockb|npm-shrinkwrap\.json)$/;
const dotenv = /^\.env(?!.*\.(?:example|sample|template|dist)$)(?:\.|$)/;

/** For any command in `folder`. Lock files count, because packages have migrations too. */
export function usualSettings(tree: SourceTree, folder: string): string[] {
  const above = findUp(tree, folder, (name) => otherLock.test(name) || dotenv.test(name));
  return [
    ...filesMatching(tree, folder, usualNames),
    ...filesAt(tree, ['.'], [...packageFiles(tree, folder), ...above]),
  ];
}

/** The code of the app's own subcommands that `command` calls. */
export function subcommandFiles(tree: SourceTree, folder: string, command: string): string[] {
  const patterns = fromTools(({ inputs }) => inputs?.subcommands?.(command));
  return filesMatching(tree, folder, patterns);
}

/** The settings and code of the tools that `command` mentions. */
export function toolSettings(tree: SourceTree, folder: string, command: string): string[] {
  const goPackages = captured(command, /\bgo run (?:-\S+ )*(\.[\w./-]*)/g).map((name) => `${name}/*.go`);
  return [
    ...fromTools(({ inputs }) => inputs?.settingsFor?.(tree, folder, command)),
    ...subcommandFiles(tree, folder, command),
    ...filesMatching(tree, folder, goPackages),
  ];
}

/** For each folder of migrations, the settings file beside it or further up. */
export function settingsAbove(tree: SourceTree, declared: readonly string[]): string[] {
  const folders = new Set(declared.map((path) => posix.dirname(path)));
  return [...folders].flatMap((folder) => filesAt(tree, foldersUp(folder), namesAbove).slice(0, 1));
}

/** Python first loads the packages around a module. A package of settings often picks its modules by a computed name. */
export function pythonCompanions(tree: SourceTree, path: string): string[] {
  if (!path.endsWith('.py')) return [];
  const folder = posix.dirname(path);
  const settings = posix.basename(folder) === 'settings' ? filesMatching(tree, folder, ['**/*.py']) : [];
  return [...filesAt(tree, foldersUp(folder), ['__init__.py']), ...settings];
}
