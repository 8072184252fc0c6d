/**
 * Guesses from text which files a command or a migration reads. This is the folder's only entry.
 *
 * The answers are in digests that the ledger stores. One file less can miss a change, and one more runs a released line again,
 * with an approval in a protected environment. So add no pattern here: a plan declares a missed file in `when_changed`.
 */

import type { SourceTree } from '../../../iac/checkout/tree.ts';
import type { CommandLine } from '../../../model/op/kinds.ts';
import type { MigrationsIn, ShellCommand } from '../model/input-rules.ts';
import { contentOf, type Migration, targetOf } from '../model/migration.ts';
import type { HistoryChange } from '../model/tool.ts';
import { filesLoadedBy, filesOfHooks, findStale } from './helper-files.ts';
import { dataReadBy, filesReadBy } from './read-files.ts';
import {
  asFiles,
  commandsIn,
  filesIn,
  foldersIn,
  followAll,
  isCode,
  type Reference,
  scriptsFrom,
} from './references.ts';
import { partsOfSeed } from './seed-parts.ts';
import { settingsAbove } from './settings-files.ts';
import { seedFiles } from './task-files.ts';

interface Command {
  readonly path: string;
  readonly run: CommandLine['run'];
}

const textOfCommand = (run: CommandLine['run']): string => [run].flat().join(' ');

const startOf = (tree: SourceTree, { path, run }: Command): Reference => ({
  is: 'command',
  folder: targetOf(tree, path),
  text: textOfCommand(run),
});

/** The text of `run`, and of the package scripts, Make rules and shell scripts that it starts. */
export function calledCommands(tree: SourceTree, path: string, run: CommandLine['run']): string {
  const start = startOf(tree, { path, run });
  return commandsIn(followAll(tree, [start], 'everything') ?? [start]);
}

/** Each of those commands with its folder, without any that settings or imported code start. */
export const calledScripts = (tree: SourceTree, command: Command): ShellCommand[] =>
  (followAll(tree, [startOf(tree, command)], 'scripts') ?? []).filter((reference) => reference.is === 'command');

interface CommandReads {
  readonly files: readonly string[];
  /** The folders that the command or its settings name. */
  readonly folders: readonly string[];
}

/**
 * The scripts, settings and data that a line loads. Undefined if there is too much to follow.
 * @param texts its commands, each with the line's literal variables.
 * @param declared the paths in its `migrations`.
 */
export function readByCommand(
  line: MigrationsIn,
  texts: readonly string[],
  declared: readonly string[],
): CommandReads | undefined {
  const { tree, root } = line;
  const start = [
    ...texts.map((text): Reference => ({ is: 'command', folder: root, text })),
    ...asFiles(root, settingsAbove(tree, declared)),
  ];
  const references = followAll(tree, start, 'everything');
  if (!references) return undefined;
  const loaded = [...filesIn(references), ...filesOfHooks(line)];
  const data = dataReadBy(tree, loaded.filter(isCode), commandsIn(references));
  return { files: [...loaded, ...data], folders: foldersIn(references) };
}

/** The migrations, and the code and data that they load, nearest first. @param own the line's declared files. */
export const readByMigrations = (line: MigrationsIn, own: ReadonlySet<string>): ReadonlySet<string> =>
  filesLoadedBy(line, own).all;

/** Those of `candidates` that the code in one file reads. */
export const readByFile = (tree: SourceTree, path: string, candidates: readonly string[]): string[] =>
  filesReadBy(path, contentOf(tree, path), candidates);

/** The new files that an applied migration would read on a new database, and that no pending one reads. */
export const readTooLate = (change: HistoryChange, root: string): Migration[] => findStale(change, root);

/**
 * A seed's own files. A wrong guess would warn on every run, so the app's code is left out.
 * @param commands the seed's {@link calledCommands}.
 * @param named the files that those name.
 * @param variables the line's literal ones, as `NAME=value`.
 */
export function readBySeed(
  tree: SourceTree,
  { path, run }: Command,
  commands: string,
  named: readonly string[],
  variables: readonly string[],
): ReadonlySet<string> {
  const folder = targetOf(tree, path);
  // Other variables, such as one for a module of settings, lead to the app.
  const folders = variables.filter((variable) => /^\w*(?:DIR|FOLDER|_PATH)=/.test(variable));
  const withFolders = (text: string): string => [text, ...folders].join('\n');
  const reached = new Set([
    ...named,
    ...seedFiles(tree, path, commands),
    ...scriptsFrom(tree, [{ is: 'command', folder, text: withFolders(textOfCommand(run)) }]),
  ]);
  for (const file of reached)
    for (const part of isCode(file) ? partsOfSeed(tree, folder, file, withFolders(commands)) : []) reached.add(part);
  return reached;
}
