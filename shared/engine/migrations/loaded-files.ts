/**
 * Follows what a migration command loads from the repository, so that a change there runs it again.
 * One file too many costs only a run, but following the whole app would ask for an approval at each commit.
 */

import { posix } from 'node:path';
import type { SourceTree } from '../../iac/checkout/tree.ts';
import type { CommandLine } from '../../model/op/kinds.ts';
import {
  makefileName,
  makeRules,
  type Packages,
  packageScripts,
  readPackages,
  workingFolders,
} from './called-scripts.ts';
import { dataMatchedBy, dataReadBy, seedFiles } from './command-data.ts';
import { computedImportsOf } from './computed-imports.ts';
import { findUnwatchedApp } from './django-apps.ts';
import { isImported, migrateHooksOf } from './helper-files.ts';
import {
  captured,
  filesAt,
  foldersAt,
  importsOf,
  pythonFiles,
  scriptExtension,
  scriptFiles,
  sourceOf,
} from './imports.ts';
import { declaredFiles, listMigrations } from './list.ts';
import { fileOf, targetOf } from './migration.ts';
import { migrationFilesIn } from './misplaced.ts';
import { pythonCompanions, replacedSettings, settingsBeside, toolSettings, usualSettings } from './settings-files.ts';

export interface Loaded {
  readonly files: readonly string[];
  /** Folders of migrations that the command or its settings name, and that `migrations` leaves out. */
  readonly undeclared: readonly string[];
}

/** `folder` is where the command runs. */
type Reference =
  | { readonly is: 'command'; readonly folder: string; readonly text: string; readonly scriptFolder?: string }
  | { readonly is: 'file'; readonly folder: string; readonly path: string }
  | { readonly is: 'working folder' | 'named folder'; readonly folder: string };

const [maxReferences, maxCharacters, maxBases] = [5000, 8 * 1024 * 1024, 30];

/** Undefined if there is too much to follow. @param variables the line's literal ones, as `NAME=value`. */
export function findLoaded(tree: SourceTree, line: CommandLine, variables: readonly string[]): Loaded | undefined {
  const folder = targetOf(tree, line.path);
  const declared = declaredFiles(tree, line);
  const texts = [line.run, line.setup ?? []].map((one) => [[one].flat().join(' '), ...variables].join('\n'));
  const start = [
    ...texts.map((text): Reference => ({ is: 'command', folder, text })),
    ...asFiles(folder, settingsBeside(tree, declared)),
  ];
  const references = followAll(tree, start);
  if (!references) return undefined;
  const named = foldersIn(references);
  // Replaced settings are still watched, in case a script loads them, but their folder is probably another line's.
  const replaced = replacedSettings(commandsIn(references));
  const used = replaced.length > 0 ? foldersIn(followAll(tree, start, replaced) ?? references) : named;
  const own = new Set(declared.map((path) => targetOf(tree, path)));
  const folders = new Set([...named, ...declared.map((path) => posix.dirname(path))]);
  const app = findUnwatchedApp(tree, declared);
  const inside = new Map([...folders, ...(app ? [app] : [])].map((one) => [one, migrationFilesIn(tree, one)]));
  const isLeftOut = (paths: readonly string[] = []): boolean => paths.length > 0 && !paths.some((one) => own.has(one));
  const migrations = listMigrations(tree, declared, line);
  const loaded = [...filesIn(references), ...migrateHooksOf(tree, folder, migrations)];
  return {
    files: [
      ...loaded,
      ...dataReadBy(tree, loaded.filter(isCode), commandsIn(references)),
      ...migrations.filter(isImported).map(fileOf),
      ...[...inside.values()].flat(),
    ],
    undeclared: used.filter((one) => one !== app && isLeftOut(inside.get(one))),
  };
}

/** The text of `run`, and of the package scripts, Make rules and shell scripts that it starts. */
export function calledCommands(tree: SourceTree, path: string, run: CommandLine['run']): string {
  const start: Reference = { is: 'command', folder: targetOf(tree, path), text: [run].flat().join(' ') };
  return commandsIn(followAll(tree, [start]) ?? [start]);
}

const commandsIn = (references: readonly Reference[]): string =>
  [...new Set(references.flatMap((one) => (one.is === 'command' && one.text) || []))].join('\n');

const filesIn = (references: readonly Reference[]): string[] =>
  references.flatMap((one) => (one.is === 'file' ? one.path : []));

export const isCode = (path: string): boolean => scriptExtension.test(path) || /\.(?:py|rb|rake|go)$/.test(path);

const foldersIn = (references: readonly Reference[]): string[] =>
  references.flatMap((one) => (one.is === 'named folder' ? one.folder : []));

/** @param replaced name prefixes of default config files, such as `knexfile.`, to follow only if a command or file names them. */
function followAll(
  tree: SourceTree,
  start: readonly Reference[],
  replaced: readonly string[] = [],
): Reference[] | undefined {
  const packages = readPackages(tree);
  const found = new Map(start.map((one) => [JSON.stringify(one), one]));
  let characters = 0;
  for (const [key, one] of found) {
    characters += key.length + (one.is === 'file' ? relevantText(tree, one.path).length : 0);
    if (found.size > maxReferences || characters > maxCharacters) return undefined;
    for (const next of follow(tree, packages, one, replaced)) found.set(JSON.stringify(next), next);
  }
  return [...found.values()];
}

function follow(tree: SourceTree, packages: Packages, one: Reference, replaced: readonly string[]): Reference[] {
  switch (one.is) {
    case 'command': {
      const start = [one.folder, one.scriptFolder ?? one.folder];
      const folders = workingFolders(tree, packages, start, withoutComputedFolders(one.text));
      return folders.flatMap((folder) => followCommand(tree, packages, folder, one.text));
    }
    case 'file':
      return followFile(tree, one.folder, one.path);
    case 'working folder':
      return asFiles(
        one.folder,
        usualSettings(tree, one.folder).filter(
          (path) => !replaced.some((name) => posix.basename(path).startsWith(name)),
        ),
      );
    case 'named folder':
      return [];
  }
}

/** A linter's settings would lead to the whole app. */
const neverLoaded =
  /\.(?:mdx?|rst|html|s?css|png|jpe?g|svg|ico)$|(?:^|\/)(?:README|LICENSE|\.?rubocop|\.?eslint)[^/]*$/;

const asFiles = (folder: string, paths: readonly string[]): Reference[] =>
  paths.filter((path) => !neverLoaded.test(path)).map((path) => ({ is: 'file', folder, path }));

function followCommand(tree: SourceTree, packages: Packages, folder: string, text: string): Reference[] {
  const make = makeRules(tree, folder, text);
  const called = [...packageScripts(packages, folder, text), { folder, text: make.text }];
  const scripts = captured(text, /\b(?:node|tsx|bun) (?:-\S+ )*([\w./-]+)/g).flatMap((name) =>
    scriptFiles(tree, [folder], name),
  );
  return [
    { is: 'working folder', folder },
    ...called.map((one): Reference => ({ is: 'command', ...one })),
    ...asFiles(folder, [...make.files, ...scripts, ...toolSettings(tree, folder, text)]),
    ...asFiles(folder, [...dataMatchedBy(tree, folder, text), ...seedFiles(tree, folder, text)]),
    ...pathsNamed(tree, folder, folder, text),
    ...modulesNamed(tree, folder, folder, text),
  ];
}

/** These name no files, or the whole app's. */
const notFollowed =
  /(?:^|\/)(?:package\.json|[tj]sconfig[^/]*|config\.toml|go\.sum)$|[.-](?:lock|shrinkwrap)(?:\.json|\.yaml)?$|\.[ct]sv$/;

function relevantText(tree: SourceTree, path: string): string {
  if (notFollowed.test(path) || makefileName.test(path)) return '';
  const text = sourceOf(tree, path);
  if (path.endsWith('.sql')) return captured(text, /^\\i\w* (.+)/gm).join('\n');
  if (!path.endsWith('pyproject.toml')) return text;
  return text.split(/^\[/m).find((table) => table.startsWith('tool.alembic]')) ?? '';
}

function followFile(tree: SourceTree, folder: string, path: string): Reference[] {
  const [own, text] = [posix.dirname(path), relevantText(tree, path)];
  const modules = importsOf(tree, folder, path);
  const computed = [path, ...modules].flatMap((one) => computedImportsOf(tree, folder, one, [path]));
  const seeds = text.includes('.seed.run(') ? seedFiles(tree, folder, 'seed:run') : [];
  const imported = asFiles(folder, [...modules, ...computed, ...seeds, ...pythonCompanions(tree, path)]);
  if (/\.(?:ba|z)?sh$|(?:^|\/)[a-z][\w-]*$/.test(path))
    return [...imported, { is: 'command', folder, text, scriptFolder: own }];
  const strings = isCode(path)
    ? (text.replace(/\bfrom ["'].*/g, '').match(/"[^"\n]*"|'[^'\n]*'|`[^`]*`/g) ?? []).join(' ')
    : text;
  const startsPrograms = isCode(path) && /\b(?:child_process|execa|subprocess)\b/.test(text);
  return [
    ...imported,
    ...pathsNamed(tree, folder, own, strings),
    ...modulesNamed(tree, folder, own, text),
    ...(startsPrograms ? [{ is: 'command' as const, folder, text: strings.replace(/["'`]/g, '') }] : []),
  ];
}

/** Reads `$DIR/a`, `$(dirname "$0")/a` and Alembic's `%(here)s/a` as `./a`. */
const withoutComputedFolders = (text: string): string =>
  text.replace(/(?:\$\w+|[$#]\{[^{}\n]*\}|[$%]\([^()\n]*\)s?)"?(?=\/)/g, '.');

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
    for (const one of foldersAt(tree, bases, [word, word.replace(/\b\.\b/g, '/')])) folders.add(one);
    for (const one of scriptExtension.test(word) ? scriptFiles(tree, bases, word) : filesAt(tree, bases, [word]))
      files.add(one);
  }
  return [
    ...asFiles(folder, [...files]),
    ...[...folders].map((one): Reference => ({ is: 'named folder', folder: one })),
  ];
}

/** Other dotted names, such as Django's ROOT_URLCONF, lead to code that does not decide what is migrated. */
const moduleSetting =
  /(?:_SETTINGS|_MODULE|_CONFIG|FLASK_APP|DATABASE_ROUTERS|--settings|--app| -m|from_object|import_module)\b[\s"'=:?,([\]-]+(\w[\w.]*)/g;

function modulesNamed(tree: SourceTree, folder: string, own: string, text: string): Reference[] {
  const names = captured(text, moduleSetting).flatMap((name) => [name, `${name}.__main__`, name.replace(/\.\w+$/, '')]);
  return names.flatMap((name) => asFiles(folder, pythonFiles(tree, [folder, own], name)));
}
