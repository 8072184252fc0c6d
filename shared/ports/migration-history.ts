/** How to find and read the table in which a migration tool records what it has run. */
export interface TableShape {
  /** Names the kind of table. It is part of stored digests, so it never changes. */
  readonly tool: string;
  /** Identify the table, because its name and schema are configurable. */
  readonly columns: readonly string[];
  /** A table of this name may have more columns. */
  readonly usualName?: string;
  /** A LIKE pattern for the name, where the columns alone could be an application's. */
  readonly nameLike?: string;
  /** A regular expression for the names of tables that need only one of `columns`, and that no other shape fits. */
  readonly anyColumnIn?: string;
  /** An SQL expression for the keys of a row. The query calls its table `entry`. */
  readonly keys: string;
  /** The column that says when a row was written. */
  readonly time?: string;
  /** The condition for a row whose migration is applied. */
  readonly applied?: (table: string) => string;
  /** The tool skips a migration even if its row says that it was rolled back. */
  readonly skipsRolledBack?: true;
  /** A transaction never holds one file's row and a part of the next file. */
  readonly commitsEachFile?: true;
}

export interface TableRows {
  /** The `tool` of its shape. */
  readonly tool: string;
  /** Quoted for SQL. */
  readonly name: string;
  /**
   * True for a migration that was recorded before the command started, in any schema's table of this name.
   * False if another table of this tool recorded it only later, because that may be another app's.
   */
  readonly keys: ReadonlyMap<string, boolean>;
}

/** The tables of an app's tenants differ only in their schema. */
export const withoutSchema = (name: string): string => name.replace(/^(?:"(?:[^"]|"")*"|[^".]+)\./, '');

/** By tool, the keys of all its tables. */
export type History = ReadonlyMap<string, TableRows['keys']>;

/** Only reads. @throws the driver's error, whose `code` is absent after a timeout. */
export type ReadHistory = (url: string, timeoutMs: number) => Promise<readonly TableRows[]>;
