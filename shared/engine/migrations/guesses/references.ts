/** Follows a command through its scripts, settings and imports, to the repository's files. */

import { posix } from 'node:path';
import type { SourceTree } from '../../../iac/checkout/tree.ts';
import type { ShellCommand } from '../model/input-rules.ts';
import { isSql } from '../model/migration.ts';
import { captured, filesAt, filesMatching, foldersAt, sourceOf, withoutComputedFolders } from '../model/source-text.ts';
import { fromTools } from '../tools/registry.ts';
import {
  makefileName,
  makeRules,
  type Packages,
  packageScripts,
  readPackages,
  workingFolders,
} from './called-scripts.ts';
import { computedImportsOf, foldersQuotedBy } from './computed-imports.ts';
import { inFolderArguments } from './folder-arguments.ts';
import { importsOf, isShell, pythonFiles, scriptExtension, scriptFiles, startsProgram } from './imports.ts';
import { dataFile, listsFolder } from './read-files.ts';
import { pythonCompanions, subcommandFiles, toolSettings, usualSettings } from './settings-files.ts';
import { filesMatchedBy } from './shell-wildcards.ts';
import { seedFiles, tasksCalledBy } from './task-files.ts';

/** `folder` is where the command runs. The text of `data` is not searched for further names. */
export type Reference =
  | ({ readonly is: 'command' } & ShellCommand)
  | { readonly is: 'file' | 'data'; readonly folder: string; readonly path: string }
  | { readonly is: 'working folder' | 'named folder'; readonly folder: string };

const [maxReferences, maxCharacters, maxBases] = [5000, 8 * 1024 * 1024, 30];

/** `scripts` leaves out settings and imports, which lead to the app. */
type Reach = 'scripts' | 'everything';

export const commandsIn = (references: readonly Reference[]): string =>
  [...new Set(references.flatMap((reference) => (reference.is === 'command' && reference.text) || []))].join('\n');

export const filesIn = (references: readonly Reference[]): string[] =>
  references.flatMap((reference) => ('path' in reference ? reference.path : []));

export const isCode = (path: string): boolean => scriptExtension.test(path) || /\.(?:py|rb|rake|go)$/.test(path);

export const foldersIn = (references: readonly Reference[]): string[] =>
  references.flatMap((reference) => (reference.is === 'named folder' ? reference.folder : []));

/** Undefined if there is too much to follow. */
export function followAll(tree: SourceTree, start: readonly Reference[], reach: Reach): Reference[] | undefined {
  const packages = readPackages(tree);
  const found = new Map(start.map((reference) => [JSON.stringify(reference), reference]));
  let characters = 0;
  for (const [key, reference] of found) {
    characters += key.length + (reference.is === 'file' ? relevantText(tree, reference.path).length : 0);
    if (found.size > maxReferences || characters > maxCharacters) return undefined;
    for (const next of follow(tree, packages, reference, reach)) found.set(JSON.stringify(next), next);
  }
  const all = [...found.values()];
  // A script may take its folder from a variable that another command sets.
  const shared = start
    .slice(0, 1)
    .flatMap(({ folder }) => asFound(folder, filesMatchedBy(tree, folder, variablesIn(commandsIn(all)))));
  return [...all, ...shared];
}

/** The assignments in `commands`, and the lines that use one of those variables. */
function variablesIn(commands: string): string {
  const names = new Set(captured(commands, /\b(\w+)=/g));
  const uses = commands.split('\n').filter((line) => captured(line, /\$[{(]?(\w+)/g).some((name) => names.has(name)));
  return [...captured(commands, /\b\w+=(\S+)/g), ...uses].join('\n');
}

function follow(tree: SourceTree, packages: Packages, reference: Reference, reach: Reach): Reference[] {
  switch (reference.is) {
    case 'command': {
      const start = [reference.folder, reference.scriptFolder ?? reference.folder];
      const folders = workingFolders(tree, packages, start, withoutComputedFolders(reference.text));
      return folders.flatMap((folder) => followCommand(tree, packages, folder, reference.text, reach));
    }
    case 'file':
      return followFile(tree, reference.folder, reference.path, reach);
    case 'working folder':
      return reach === 'scripts' ? [] : asFiles(reference.folder, usualSettings(tree, reference.folder));
    case 'data':
    case 'named folder':
      return [];
  }
}

/** A linter's settings would lead to the whole app. */
const neverLoaded =
  /\.(?:mdx?|rst|html|s?css|png|jpe?g|svg|ico)$|(?:^|\/)(?:README|LICENSE|\.?rubocop|\.?eslint)[^/]*$/;

export const asFiles = (folder: string, paths: readonly string[]): Reference[] =>
  paths.filter((path) => !neverLoaded.test(path)).map((path) => ({ is: 'file', folder, path }));

function followCommand(tree: SourceTree, packages: Packages, folder: string, text: string, reach: Reach): Reference[] {
  const make = makeRules(tree, folder, text);
  const called = [...packageScripts(packages, folder, text), { folder, text: make.text }];
  const scripts = captured(text, /\b(?:node|tsx|bun) (?:-\S+ )*([\w./-]+)/g).flatMap((name) =>
    scriptFiles(tree, [folder], name),
  );
  const settings =
    reach === 'scripts' ? subcommandFiles(tree, folder, text) : [...make.files, ...toolSettings(tree, folder, text)];
  return [
    { is: 'working folder', folder },
    ...called.map((script): Reference => ({ is: 'command', ...script })),
    ...asFiles(folder, [...scripts, ...settings]),
    ...asFound(folder, [
      ...filesMatchedBy(tree, folder, text),
      ...seedFiles(tree, folder, text),
      ...inFolderArguments(tree, folder, text),
    ]),
    ...pathsNamed(tree, folder, folder, text),
    ...modulesNamed(tree, folder, folder, text),
  ];
}

/** For files that a wildcard or a listing finds. Their data is too much to search, but SQL may include other files. */
const asFound = (folder: string, paths: readonly string[]): Reference[] =>
  paths
    .filter((path) => !/^(?:readme|\.)/i.test(posix.basename(path)))
    .map((path) => ({
      is: neverLoaded.test(path) || (dataFile.test(path) && !isSql(path)) ? 'data' : 'file',
      folder,
      path,
    }));

/** The text of these files is not searched: it names either no files, or the whole app's. */
const packageFile =
  /(?:^|\/)(?:package\.json|[tj]sconfig[^/]*|config\.toml|go\.sum)$|[.-](?:lock|shrinkwrap)(?:\.json|\.yaml)?$/;

function relevantText(tree: SourceTree, path: string): string {
  if (packageFile.test(path) || makefileName.test(path)) return '';
  const text = sourceOf(tree, path);
  if (path.endsWith('.sql')) return captured(text, /^[ \t]*\\(?:i\w*|copy .* from) (.+)/gim).join('\n');
  if (!path.endsWith('pyproject.toml')) return text;
  const names = fromTools(({ inputs }) => inputs?.pyprojectTable);
  return text.split(/^\[/m).find((table) => names.some((name) => table.startsWith(`${name}]`))) ?? '';
}

const stringsIn = (code: string): string =>
  (code.replace(/\bfrom ["'].*/g, '').match(/"[^"\n]*"|'[^'\n]*'|`[^`]*`/g) ?? []).join(' ');

function followFile(tree: SourceTree, folder: string, path: string, reach: Reach): Reference[] {
  const [own, text] = [posix.dirname(path), relevantText(tree, path)];
  const imported = reach === 'scripts' ? [] : asFiles(folder, modulesOf(tree, folder, path));
  if (isShell(path)) return [...imported, { is: 'command', folder, text, scriptFolder: own }];
  const started = startedBy(tree, folder, path);
  if (reach === 'scripts') return isSql(path) ? pathsNamed(tree, folder, own, text) : started;
  return [
    ...imported,
    ...pathsNamed(tree, folder, own, isCode(path) ? stringsIn(text) : text),
    ...modulesNamed(tree, folder, own, text),
    ...started,
  ];
}

function modulesOf(tree: SourceTree, folder: string, path: string): string[] {
  const named = importsOf(tree, folder, path);
  const computed = [path, ...named].flatMap((module) => computedImportsOf(tree, folder, module, [path]));
  return [...named, ...computed, ...pythonCompanions(tree, path)];
}

/** The programs, seeds and tasks that the code at `path` starts. */
function startedBy(tree: SourceTree, folder: string, path: string): Reference[] {
  const code = isCode(path) ? sourceOf(tree, path) : '';
  const tasks = asFound(folder, tasksCalledBy(tree, folder, path, code));
  // Rake loads every task's file, including those that start a formatter.
  if (path.endsWith('.rake') || !startsProgram.test(code)) return tasks;
  const strings = stringsIn(code.replace(/\brequire\(["']\.[^()]*\)/g, ''));
  const listed = listsFolder.test(code) ? foldersQuotedBy(tree, folder, path) : [];
  return [
    ...tasks,
    { is: 'command', folder, text: strings.replace(/["'`]/g, '') },
    ...pathsNamed(tree, folder, posix.dirname(path), strings),
    ...asFound(
      folder,
      listed.flatMap((quoted) => filesMatching(tree, quoted, ['*'])),
    ),
  ];
}

/** The scripts and data that `start` leads to, without settings or imports. */
export const scriptsFrom = (tree: SourceTree, start: readonly Reference[]): string[] =>
  start.length === 0
    ? []
    : filesIn(followAll(tree, start, 'scripts') ?? start).filter((path) => !packageFile.test(path));

export const filesStartedBy = (tree: SourceTree, folder: string, path: string): string[] =>
  scriptsFrom(tree, startedBy(tree, folder, path));

/** A name may continue an earlier folder, as in `join(base, 'changes')`. @param own the folder of the text's file. */
function pathsNamed(tree: SourceTree, folder: string, own: string, text: string): Reference[] {
  const plain = withoutComputedFolders(text);
  const words = [
    ...(plain.match(/[\p{L}\d_.][\p{L}\w./@-]*/gu) ?? []),
    ...captured(plain, /["']([\w.][\w./ -]*)(?=["'])/g),
  ];
  const [folders, files] = [new Set<string>(), new Set<string>()];
  for (const word of new Set(words)) {
    const bases = [folder, own, ...(word.startsWith('.') ? [] : [...folders].slice(0, maxBases))];
    for (const named of foldersAt(tree, bases, [word, word.replace(/\b\.\b/g, '/')])) folders.add(named);
    for (const path of scriptExtension.test(word) ? scriptFiles(tree, bases, word) : filesAt(tree, bases, [word]))
      files.add(path);
  }
  return [
    ...asFiles(folder, [...files]),
    ...[...folders].map((named): Reference => ({ is: 'named folder', folder: named })),
  ];
}

/** Other dotted names lead to code that does not decide what is migrated. */
const settingNames = [
  '_SETTINGS',
  '_MODULE',
  '_CONFIG',
  ' -m',
  'import_module',
  ...fromTools(({ inputs }) => inputs?.moduleSettings),
];
const moduleSetting = new RegExp(String.raw`(?:${settingNames.join('|')})\b[\s"'=:?,([\]-]+(\w[\w.]*)`, 'g');

function modulesNamed(tree: SourceTree, folder: string, own: string, text: string): Reference[] {
  const names = captured(text, moduleSetting).flatMap((name) => [name, `${name}.__main__`, name.replace(/\.\w+$/, '')]);
  return names.flatMap((name) => asFiles(folder, pythonFiles(tree, [folder, own], name)));
}
