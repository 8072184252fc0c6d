/** What Lockkeeper knows about one migration tool. A part that a tool leaves out does not apply to it. */

import { posix } from 'node:path';
import type { SourceTree } from '../../../iac/checkout/tree.ts';
import type { KnownBy, MigrationRecord } from '../../../model/ledger/migration-record.ts';
import type { HistoryTable } from './history-table.ts';
import type { InputRules } from './input-rules.ts';
import { type Conflict, digestOf, type Migration } from './migration.ts';
import { type RecordedMigration, shortDigest } from './record.ts';

export interface MigrationTool {
  /** Matches a command that runs the tool. */
  readonly program?: RegExp;
  /** Matches a command that changes the schema without migrations, if `program` does not. */
  readonly push?: RegExp;
  readonly files?: FileRules;
  readonly order?: OrderRules;
  /** What it does by default with a new migration that is older than one that has run. Without this, it may skip it. */
  readonly lateFile?: 'runs' | 'refuses';
  readonly table?: HistoryTable;
  readonly options?: OptionRules;
  readonly transactions?: TransactionRules;
  /** Installed packages bring migrations of their own. These patterns find the files that choose their versions. */
  readonly packageFiles?: readonly string[];
  readonly failure?: FailureForms | readonly FailureForms[];
  readonly inputs?: InputRules;
  readonly checks?: ToolChecks;
  readonly advice?: ToolAdvice;
  /** The Python module that is loaded if the tool has fallen back on SQLite. */
  readonly sqliteModule?: string;
}

interface FileRules {
  /** Recognizes a file by its text, if the tool's table does not list it by name. */
  readonly marked?: { readonly knownBy: KnownBy; test?(path: string, text: string): boolean };
  /** The paths that it can run. For a path that no tool claims this way, `folder` counts, and then `runsPlainSql`. */
  readonly runs?: RegExp;
  readonly folder?: RegExp;
  readonly runsPlainSql?: true;
  /** Matches a path that belongs to a versioned migration although it does not say `migrat`. */
  readonly usualPath?: RegExp;
  /** The names of files among its migrations that have no history, such as its own records. */
  readonly ignored?: RegExp;
  /** A file that lists a folder's migrations, such as a journal. */
  readonly index?: {
    /** Relative to the folder. */
    readonly path: string;
    isValid(tree: SourceTree, path: string): boolean;
    /** Those of `paths` that the folder's index lists. Undefined if it has no index, or an empty one. */
    list(tree: SourceTree, folder: string, paths: readonly string[]): Migration[] | undefined;
  };
  /** Places a file that the tool runs although its name may have no version. */
  place?(tree: SourceTree, path: string): Placement | undefined;
  /** The text of a migration class. The tool ignores SQL beside such a file. */
  readonly definition?: RegExp;
  /** Whether a script is one of its migrations. It ignores SQL beside them. */
  isScript?(name: string, text: string): boolean;
  /** Whether a script is one of its migrations. It runs SQL beside them too. */
  isScriptAmongSql?(name: string, text: string): boolean;
  /** The text of a script that counts as a migration beside plain SQL, where other scripts are helpers. */
  readonly sqlCompanion?: RegExp;
  /** Names that it runs in any folder. */
  readonly runsAnywhere?: RegExp;
  /** The text of a migration that it also runs in a subfolder, but only with a version in its name. */
  readonly inSubfolders?: RegExp;
  /** The source of a pattern for the comment that starts a section of an SQL file. @param way `up` or `down`. */
  sectionMarker?(way: string): string;
  /** The up section, if the tool has its own way to find it. */
  upSection?(name: string, text: string): string | undefined;
  /** What its table keeps of the file's name. A rename that keeps it changes nothing for the tool. */
  identityOf?(file: RecordedMigration): string | undefined;
  /** Whether the tool takes a file for another migration, because it has moved to another folder. */
  isMoved?(now: Migration, ran: RecordedMigration): boolean;
}

/** How the tool sorts a folder. The default is by the number that starts each name. */
interface OrderRules {
  /** Whether it sorts this file's name as text. */
  sortsAsText?(tree: SourceTree, file: Migration): boolean;
  /** The text that it sorts instead of the name. */
  sortText?(file: Migration): string | undefined;
  /** Corrects the positions in a folder that is not sorted as text. */
  reorder?(folder: Migration[]): Migration[];
  /** Whether it runs `now` after `ran` although both have one version. */
  breaksTie?(now: Migration, ran: Migration): boolean;
  /** The files that this one has to precede, as {@link Migration.precedes}. */
  precedes?(tree: SourceTree, path: string): string[];
  /** A command that names this program sorts by number and refuses an older file, whatever its files look like. */
  readonly strictProgram?: string;
  /** The paths of the settings that choose among these folders of its migrations. */
  folderSettings?(tree: SourceTree, folders: readonly string[]): string[];
  /** The setting that makes it run one folder after the other. */
  readonly foldersInTurn?: string;
}

/** Patterns for the text of a command. */
interface OptionRules {
  /** It runs an older migration after a newer one. */
  readonly anyOrder?: RegExp;
  /** It refuses that, although it runs it by default. */
  readonly strictOrder?: RegExp;
  /** It records migrations without running them. */
  readonly recordsOnly?: RegExp;
  /** It empties the database. */
  readonly resets?: RegExp;
  /** It passes a value that a migration can read. */
  readonly argument?: RegExp;
}

/** What a failure leaves behind. */
interface TransactionRules {
  /** The text of a file that turns its transaction off. */
  readonly off?: RegExp;
  /** Whether it commits the file in parts, and records it with the first. */
  isSplit?(text: string): boolean;
  /** Whether it records this file's failure, and then refuses to run on that database. */
  recordsFailure?(tree: SourceTree, file: RecordedMigration): boolean;
  /** The start of a table's name that the file leaves out. */
  tablePrefix?(file: Migration): string;
}

/** The fixed forms in which it prints a failure. `^` and `$` match at each line, and the last match's first group counts. */
export interface FailureForms {
  /** PostgreSQL's error code, for a tool whose driver the job cannot hook. */
  readonly code?: RegExp;
  /** Its exit status after that error, if not 1. */
  readonly status?: number;
  /** A part of the failed migration's path. If the pattern has a group `sql`, that must contain the failed statement. */
  readonly file?: RegExp;
}

/** A commit's migrations, and those that its database has run. */
export interface HistoryChange {
  readonly tree: SourceTree;
  readonly current: readonly Migration[];
  readonly ran: readonly RecordedMigration[];
  /** Maps each of `current` to its version in `ran`, if it has one. */
  readonly known: ReadonlyMap<Migration, RecordedMigration>;
}

export interface CheckedLine extends HistoryChange {
  /** The text of `run` and its scripts. */
  readonly commands: string;
  /** The paths in `migrations`. */
  readonly declared: readonly string[];
  /** Those of `current` that `ran` lacks. */
  readonly added: readonly Migration[];
  /** Those of `current` that are not released. */
  readonly own: readonly Migration[];
  /** The line is about to get a new database. */
  readonly isNewCopy: boolean;
  readonly latestTimes: MigrationRecord['latestTimes'];
}

/** A preview whose database is about to be rebuilt. */
export interface RebuildCase extends HistoryChange {
  readonly commands: string;
  /** Why it would be rebuilt. */
  readonly causes: readonly Conflict[];
  /** The migrations of the parent's git branch. */
  readonly ofParent: readonly Migration[];
  /** Those of `current` that the parent lacks, or has with other text. */
  readonly unmerged: readonly Migration[];
  /** The same among the definite ones. */
  readonly own: readonly Migration[];
}

/** A warning. `says` continues "Line <id>", as in "may skip 2_b.sql, because …". */
export interface Notice {
  readonly says: string;
  readonly hint: string;
}

export type Check = (line: CheckedLine) => Notice | undefined;

/** These run only for a line that uses the tool. */
interface ToolChecks {
  /** Whether a line uses the tool although none of its migrations shows that. */
  isUsedBy?(tree: SourceTree, declared: readonly string[]): boolean;
  /** Warnings that stop no `allow` rule. */
  readonly lint?: readonly Check[];
  /** A new migration that the line's present database may skip. No `allow` rule approves that. */
  readonly skippedHere?: Check;
  /** The same for any database. */
  readonly skippedAnywhere?: Check;
  /** A mistake that would spoil a new database too, as the end of "The database is not rebuilt, because". */
  whyUnrunnable?(rebuild: RebuildCase): string | undefined;
  /** Those of `ran` that may be removed, because another migration stands in for them. */
  superseded?(change: HistoryChange): RecordedMigration[];
  /** Those of `all` that the tool takes as applied without running them, on a database that has `applied`. */
  recordedOnly?(tree: SourceTree, all: readonly Migration[], applied: ReadonlySet<Migration>): Migration[];
}

/** Sentences that replace or extend the general ones. */
interface ToolAdvice {
  /** Replaces "<path> was edited". */
  describeEdit?(now: Migration, ran: RecordedMigration): string | undefined;
  /** A further risk of editing a file that has run. */
  editRisk?(ran: RecordedMigration): string | undefined;
  /** How to make an older migration come last. */
  reorder?(now: Migration): string | undefined;
  /** Why its table may lack one of its files after a successful run. */
  readonly unrecorded?: string;
}

export type Placement = Pick<Migration, 'folder' | 'name' | 'position' | 'ifLate'>;

export const versionPrefix: RegExp = /^(?:v|m|migration|version)?[-_]?(\d+(?:[._-]\d+)*)/i;

/** Pads each number, so that versions compare as text. */
export const sortable = (version: string): string =>
  version
    .split(/\D/)
    .map((part) => part.padStart(24, '0'))
    .join('.');

/** A file such as `2_b/up.sql`, whose folder has the migration's name. */
export const hasOwnFolder = (path: string): boolean => /^(?:migration|up)\.\w+$/.test(posix.basename(path));

function locationOf(path: string): Pick<Placement, 'folder' | 'name'> {
  const [folder, name] = [posix.dirname(path), posix.basename(path)];
  return hasOwnFolder(path)
    ? { folder: posix.dirname(folder), name: `${posix.basename(folder)}/${name}` }
    : { folder, name };
}

/** For a file without a place in the order. */
export const unordered = (path: string): Placement => ({
  folder: posix.dirname(path),
  name: posix.basename(path),
  position: '',
  ifLate: 'runs',
});

/** Its position is empty if its name has no version. */
export function placeByVersion(path: string): Placement {
  const { folder, name } = locationOf(path);
  const version = versionPrefix.exec(name)?.[1];
  const ifLate = !hasOwnFolder(path) && /\.(?:sql|go)$/i.test(name) ? 'unknown' : 'runs';
  return { folder, name, position: version === undefined ? '' : `${sortable(version)} ${name}`, ifLate };
}

/** Any file, in the form that a record stores. */
export const unplaced = (tree: SourceTree, path: string): Migration => ({
  ...unordered(path),
  id: shortDigest(posix.basename(path)),
  digest: digestOf(tree, path),
});
