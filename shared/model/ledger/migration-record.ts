import { type AdviceParts, advised } from '../../errors/advice.ts';
import type { Problem } from '../../errors/error.ts';
import { sha256 } from '../../json/sha256.ts';
import type { History, TableRows } from '../../ports/migration-history.ts';
import type { EncryptedObjectRef } from '../iac/tool-work.ts';
import type { PendingMigrations } from '../schema/forecast.ts';

/** What a table lists instead of a file's name: a revision's id, a journal's time, or the name's number or its very digits. */
export type KnownBy = 'revision' | 'time' | 'number' | 'digits';

/** The migrations that a command was given. `engine/migrations/model/record.ts` owns the format. */
export interface MigrationRecord {
  /** By folder: the digests of each migration's name and content. */
  readonly folders: Readonly<Record<string, string>>;
  /** The names of the newest ones, to show them and to follow a rename. */
  readonly names: readonly string[];
  /** By folder: how its tool identifies a migration, if not by the file name. */
  readonly knownBy?: Readonly<Record<string, KnownBy>>;
  /** The name digests of the default branch's migrations that came with the database, and that the commit lacks. */
  readonly copied?: readonly string[];
  /** By folder: the highest time that its journal has had in a run on this database. */
  readonly latestTimes?: Readonly<Record<string, number>>;
  /** For a preview's newest own migrations: the {@link historyKey}s under which a tool's table would list each. */
  readonly tableKeys?: Readonly<Record<string, readonly string[]>>;
  /** Text for a warning: the migrations that only some of the database's schemas had after the command. */
  readonly lagging?: string;
  /** The digest of the files that choose packages with migrations of their own. */
  readonly packages?: string;
  /** The migrations and SQL files near the line's own, which it does not declare. */
  readonly outside?: MigrationRecord;
}

/** Stands for a row of a migration tool's table. */
export const historyKey = (tool: string, key: string): string => sha256(`${tool} ${key}`).slice(0, 10);

export function byTool(tables: readonly TableRows[]): History {
  const history = new Map<string, Map<string, boolean>>();
  for (const { tool, keys } of tables) {
    const all = history.get(tool) ?? new Map<string, boolean>();
    for (const [key, isEarly] of keys) all.set(key, isEarly);
    history.set(tool, all);
  }
  return history;
}

interface HistoryRow {
  readonly tool: string;
  readonly key: string;
}

/** The rows of all tables, by {@link historyKey}. */
export const historyRows = (tables: readonly TableRows[]): Map<string, HistoryRow> =>
  new Map(
    [...byTool(tables)].flatMap(([tool, keys]) =>
      [...keys.keys()].map((key) => [historyKey(tool, key), { tool, key }] as const),
    ),
  );

/** What to look for in the preview's own table, as {@link historyKey}s. */
export interface PreviewQuery {
  /** A file that causes the rebuild is applied if the table has one of these. */
  readonly changed: readonly string[];
  /** Other migrations of the same tool. Finding one of them shows that the table belongs to that tool. */
  readonly neighbours: readonly string[];
  /** The tools that can run the changed files. Another tool's empty table proves nothing. */
  readonly tools?: readonly string[];
}

/** What to look for in the parent's table, as {@link historyKey}s. */
export interface ParentQuery {
  /** The parent has run the file if it has one of its keys. */
  readonly files: readonly { readonly path: string; readonly keys: readonly string[] }[];
  /** The commit's revisions, for a table that lists only its heads. */
  readonly revisions: readonly string[];
  /** The parent's migrations that the commit lacks, or that follow its own. If one has run, the tool may fail on a new copy. */
  readonly ahead?: readonly string[];
  /** The plain times that a journal gives the preview's own migrations. */
  readonly times?: readonly string[];
  /** The tools that fail on a row whose file the commit lacks, and their keys for the commit's newest files. */
  readonly strict?: { readonly tools: readonly string[]; readonly known: readonly string[] };
  /** The plain numbers of the preview's own files, if their tool would refuse them after a higher one. */
  readonly versions?: readonly string[];
  /** So many files changed that their keys would not fit in the line's item. */
  readonly isTooLarge?: true;
}

/** What tells the database that a command ran on from a later one. */
export interface DatabaseMarks {
  /** Digests that tell whether a resource of the line's dependencies was recreated or reset. */
  readonly resources: Readonly<Record<string, string>>;
  /** With `migrations` or `once`: digests of the server and the database name of each URL in `env`. */
  readonly addresses?: readonly string[];
}

export interface HistoryFinding {
  readonly do: 'refuse' | 'warn';
  readonly problem: Problem;
}

export const migrationsChanged = (
  action: HistoryFinding['do'],
  message: string,
  ...advice: AdviceParts
): HistoryFinding => ({
  do: action,
  problem: { code: 'MIGRATIONS_CHANGED', message, ...advised(...advice) },
});

/** Keeps the action and the advice of `first`. */
export function joinFindings(
  first: HistoryFinding | undefined,
  second: HistoryFinding | undefined,
): HistoryFinding | undefined {
  if (!first || !second) return first ?? second;
  return { ...first, problem: { ...first.problem, message: `${first.problem.message} ${second.problem.message}` } };
}

/** Warnings about a line's migrations, the latest run that showed them, and when (ISO 8601). */
export interface ShownWarnings {
  readonly run: string;
  readonly at: string;
  readonly messages: readonly string[];
}

/** The migrations that a release brings, for its approvers. */
export interface NewMigrations {
  /** The newest ones, in their order. `isEdited`: the line has run another text under that name. */
  readonly files: readonly { readonly path: string; readonly isEdited?: true }[];
  /** How many older ones are left out. */
  readonly omitted: number;
  /** A JSON list with the masked text of each file, or null if it is not text. Under the same access rule as a complete diff. */
  readonly texts: EncryptedObjectRef;
}

/** A line's migrations, compared when its run was prepared. Only its job knows whether the database is new. */
export interface HistoryCheck {
  /** What the attempt records. If absent, it keeps the earlier record. */
  readonly record?: MigrationRecord;
  readonly ranOn?: DatabaseMarks;
  /** Only in a run that may ask for approval. */
  readonly added?: NewMigrations;
  /** Only in a plan for a protected environment, if the files can be listed. A case without pending files is left out. */
  readonly pending?: { readonly onSameDatabase?: PendingMigrations; readonly onNewDatabase?: PendingMigrations };
  /** The attempt joins the line's `schemaLog`. */
  readonly isLogged?: true;
  /** Names the changed files that the line watches only in case its command reads them. */
  readonly outsideNote?: string;
  /** From the attempt in `ranOn`, which may be a renamed line's. */
  readonly earlier?: { readonly warned: ShownWarnings; readonly hasSucceeded: boolean };
  readonly onSameDatabase?: HistoryFinding;
  readonly onNewDatabase?: HistoryFinding;
  /** Replaces `onSameDatabase` if the database stays because its table lacks the changed files. */
  readonly ifUnapplied?: HistoryFinding;
}

/** Asks a database line to recreate its database, if that is still the one in `ranOn`. */
export interface RebuildRequest {
  readonly because: string;
  readonly parent?: ParentQuery;
  readonly preview?: PreviewQuery;
  /** The runs that created the line's databases and have a receipt in this scope. A job cannot read receipts. */
  readonly ownRuns?: readonly string[];
  readonly ranOn: DatabaseMarks;
}

/** The note of a line that runs although its migrations were rewritten. */
export const migrationsNote = 'migrations';

/** The note of a migration line whose result was not compared with the database. */
export const unreadNote = 'database not checked';
