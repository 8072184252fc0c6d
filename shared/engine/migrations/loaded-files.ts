/**
 * Follows what a migration command loads from the repository, so that a change there runs it again.
 * One file too many costs only a run, but following the whole app would ask for an approval at each commit.
 */

import { posix } from 'node:path';
import type { SourceTree } from '../../iac/checkout/tree.ts';
import type { CommandLine } from '../../model/op/kinds.ts';
import { findUnwatchedApp } from './django-apps.ts';
import { isImported, migrateHooksOf } from './helper-files.ts';
import { foldersAt, sourceOf } from './imports.ts';
import { declaredFiles, listMigrations } from './list.ts';
import { fileOf, targetOf } from './migration.ts';
import { migrationFilesIn } from './misplaced.ts';
import { dataReadBy } from './read-files.ts';
import { asFiles, commandsIn, filesIn, foldersIn, followAll, isCode, type Reference } from './references.ts';
import { upMarker } from './sections.ts';
import { replacedSettings, settingsBeside } from './settings-files.ts';
import { filesMatchedBy } from './shell-wildcards.ts';
import { unversionedFolders } from './unversioned.ts';

export interface Loaded {
  readonly files: readonly string[];
  /** Folders of migrations that the command or its settings name, and that `migrations` leaves out. */
  readonly undeclared: readonly string[];
}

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
  const used =
    replaced.length > 0 ? foldersIn(followAll(tree, start, { is: 'everything', replaced }) ?? references) : named;
  const own = new Set(declared.map((path) => targetOf(tree, path)));
  const folders = new Set([...named, ...declared.map((path) => posix.dirname(path))]);
  const app = findUnwatchedApp(tree, declared);
  const inside = new Map([...folders, ...(app ? [app] : [])].map((one) => [one, migrationFilesIn(tree, one)]));
  const isLeftOut = (paths: readonly string[] = []): boolean => paths.length > 0 && !paths.some((one) => own.has(one));
  const isVersioned = (path: string): boolean =>
    /migrat|versions\/|drizzle/i.test(path) || upMarker.test(sourceOf(tree, path));
  const repeated = [
    ...unversionedFolders(tree, folder, [...variables, [line.run].flat().join(' ')].join('\n'), used),
    ...repeatedFolders(tree, folder, line, commandsIn(references)).filter((one) => !inside.get(one)?.some(isVersioned)),
  ];
  const migrations = listMigrations(tree, declared, line);
  const loaded = [...filesIn(references), ...migrateHooksOf(tree, folder, migrations)];
  return {
    files: [
      ...loaded,
      ...dataReadBy(tree, loaded.filter(isCode), commandsIn(references)),
      ...migrations.filter(isImported).map(fileOf),
      ...[...inside.values()].flat(),
    ],
    undeclared: used.filter((one) => one !== app && !repeated.includes(one) && isLeftOut(inside.get(one))),
  };
}

/** The folders that every run seems to apply: a wildcard for `psql` matches them, or `when_changed` names them. */
function repeatedFolders(
  tree: SourceTree,
  root: string,
  { watches = [], migrations = [] }: CommandLine,
  commands: string,
): string[] {
  const looped = /\bpsql\b/.test(commands) ? filesMatchedBy(tree, root, commands) : [];
  return [
    ...looped.map((path) => posix.dirname(path)),
    ...foldersAt(
      tree,
      [root],
      watches.filter((pattern) => !migrations.includes(pattern)).map((pattern) => pattern.replace(/\/\*.*/, '')),
    ),
  ];
}

/** The text of `run`, and of the package scripts, Make rules and shell scripts that it starts. */
export function calledCommands(tree: SourceTree, path: string, run: CommandLine['run']): string {
  const start: Reference = { is: 'command', folder: targetOf(tree, path), text: [run].flat().join(' ') };
  return commandsIn(followAll(tree, [start]) ?? [start]);
}
