/**
 * The files that a tool loads without a command naming them. They are part of digests that the ledger stores, so a new rule
 * for a released tool runs its lines again, also in a protected environment.
 */

import type { SourceTree } from '../../../iac/checkout/tree.ts';
import type { Migration } from './migration.ts';

export interface InputRules {
  /** Patterns for settings that count for any command in their folder. */
  readonly settings?: readonly string[];
  /** The paths of settings whose names are too common to count unless `command` mentions the tool. */
  settingsFor?(tree: SourceTree, folder: string, command: string): string[];
  /** The name of its settings file beside the folder of migrations, or further up. */
  readonly settingsAbove?: string;
  /** Its table in `pyproject.toml`. */
  readonly pyprojectTable?: string;
  /** The variables, options and functions whose value is a Python module of settings. */
  readonly moduleSettings?: readonly string[];
  /** Patterns for the code of the app's own subcommands that `command` calls. */
  subcommands?(command: string): string[];
  readonly seeds?: readonly SeedCommand[];
  /** Overrides `seeds` for one file. Undefined leaves the answer to them. */
  selectsSeed?(path: string, search: SeedSearch, configured: ReadonlySet<string>): boolean | undefined;
  /** The data files among `paths` that a command loads by a label. */
  fixturesInCommand?(search: SeedSearch, paths: readonly string[]): string[];
  /** The same for code. */
  fixturesInCode?(code: string, paths: readonly string[]): string[];
  /** The seeds and tasks that code starts through the tool's library. */
  calledBy?(caller: Caller): string[];
  /** Files whose edit the tool does not apply to a database that has run its migrations. */
  appliedOnce?(line: MigrationsIn & { commands(): string }): string[];
  /** Code that the tool runs after every migration command. */
  hooks?(line: MigrationsIn): string[];
  /** A folder of migrations that the tool runs, and that `declared` leaves out. */
  undeclaredFolder?(tree: SourceTree, declared: readonly string[]): string | undefined;
  /** Those of `folders` that the commands apply in full on every run, so that their files have no history. */
  unversioned?(tree: SourceTree, commands: readonly ShellCommand[], folders: readonly string[]): string[];
  /** A file that marks the root of an app which may also run the migrations of the packages inside it. */
  readonly appMarker?: string;
  /** Quoted words in a migration that look like folders but are not. A global pattern. */
  readonly labels?: RegExp;
  /** The line in which a migration names its predecessors. */
  readonly predecessors?: RegExp;
  /** The text of a Python file whose `import a.b` statements the tool has generated. They lead to the whole app. */
  readonly generatedImports?: RegExp;
}

export interface ShellCommand {
  /** Where it runs. */
  readonly folder: string;
  readonly text: string;
  readonly scriptFolder?: string;
}

export interface MigrationsIn {
  readonly tree: SourceTree;
  /** Where the line's command runs. */
  readonly root: string;
  readonly migrations: readonly Migration[];
}

export interface SeedSearch {
  readonly tree: SourceTree;
  readonly root: string;
  readonly command: string;
  readonly words: ReadonlySet<string>;
  modulesImportedBy(path: string): string[];
}

/** A command that finds its seeds by itself. */
interface SeedCommand {
  readonly call: RegExp;
  /** The paths that it takes by default. */
  readonly usual?: RegExp;
  /** The paths that its settings name. */
  configured?(search: SeedSearch): string[];
}

export interface Caller {
  readonly tree: SourceTree;
  readonly root: string;
  readonly path: string;
  readonly code: string;
  seedsOf(command: string): string[];
}
