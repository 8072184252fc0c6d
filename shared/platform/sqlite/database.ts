import { accessSync, constants, statfsSync } from 'node:fs';
import { dirname } from 'node:path';
import type { DatabaseSync, SQLInputValue, StatementSync } from 'node:sqlite';
import { diskFault, LockkeeperError } from '../../errors/error.ts';
import { schema, schemaVersion } from './schema.ts';

/** A SQLite database that several connections and processes can share. Failures are LockkeeperErrors with the code STORE_UNREACHABLE. */
export interface Database {
  /** Runs one statement and returns its rows. Outside `commit`, use it only to read; it sees only committed data there. */
  sql<Row>(text: string, ...values: SQLInputValue[]): Row[];
  /**
   * Runs `change` atomically, and resolves once it is flushed to disk. Changes queued in the same turn of the event loop share one
   * transaction (group commit). No transaction stays open between turns.
   */
  commit<T>(change: () => T): Promise<T>;
  /** Set once a statement has failed because of the disk. Retrying would not help. */
  diskFailure(): LockkeeperError | undefined;
  /** Changes that are still queued fail. */
  close(): void;
}

interface QueuedChange extends PromiseWithResolvers<unknown> {
  readonly change: () => unknown;
}

/** How long a change waits for another process's transaction. Callers check this time against their claims (P1.2). */
export const writeTimeoutMs = 5_000;

/** Creates the tables in a new file, or in `:memory:`. */
export const createDatabase = (file: string): Database =>
  connect(file, (connection) => connection.exec(`BEGIN; ${schema} COMMIT; PRAGMA journal_mode = WAL`));

/** @throws LockkeeperError STATE_FOLDER if the file is damaged or has another schema version. */
export function openDatabase(file: string): Database {
  return connect(file, (connection) => {
    const version = Number(connection.prepare('PRAGMA user_version').get()?.['user_version']);
    if (version !== schemaVersion)
      throw new Error(
        version > schemaVersion ? 'a newer version of Lockkeeper wrote it' : 'it has no Lockkeeper tables',
      );
  });
}

function connect(file: string, initialize: (connection: DatabaseSync) => void): Database {
  let connection: DatabaseSync | undefined;
  try {
    connection = new (loadSqlite().DatabaseSync)(file);
    connection.exec(
      `PRAGMA busy_timeout = ${writeTimeoutMs}; PRAGMA synchronous = FULL; PRAGMA secure_delete = FAST; PRAGMA temp_store = MEMORY`,
    );
    initialize(connection);
    return withGroupCommit(connection, file);
  } catch (cause) {
    connection?.close();
    const failure = diskError(file, cause);
    if (failure) throw failure;
    const hint = 'Update Lockkeeper, check the permissions of the state folder, or restore it from a backup.';
    throw new LockkeeperError(
      { code: 'STATE_FOLDER', message: `Cannot open ${file}: ${(cause as Error).message}.`, hint },
      { cause },
    );
  }
}

function withGroupCommit(connection: DatabaseSync, file: string): Database {
  const statements = new Map<string, StatementSync>();
  const queued: QueuedChange[] = [];
  let diskFailure: LockkeeperError | undefined;

  function sql<Row>(text: string, ...values: SQLInputValue[]): Row[] {
    try {
      const statement = statements.get(text) ?? connection.prepare(text);
      statements.set(text, statement);
      return statement.all(...values) as Row[];
    } catch (cause) {
      diskFailure ??= diskError(file, cause);
      const hint = 'Check that the disk has free space and that no suspended command is using the state folder.';
      throw new LockkeeperError(
        { code: 'STORE_UNREACHABLE', message: `Cannot use ${file}: ${(cause as Error).message}.`, hint },
        { cause },
      );
    }
  }

  /** A change that throws is undone alone, unless SQLite has already rolled back the whole transaction. */
  function attempt({ change, reject }: QueuedChange): unknown {
    sql('SAVEPOINT change');
    let result: unknown;
    try {
      result = change();
    } catch (error) {
      if (!connection.isTransaction) throw error;
      sql('ROLLBACK TO change');
      reject(error);
    }
    sql('RELEASE change');
    return result;
  }

  function flush(): void {
    const batch = queued.splice(0);
    try {
      sql('BEGIN IMMEDIATE');
      const results = batch.map(attempt);
      sql('COMMIT');
      for (const [index, { resolve }] of batch.entries()) resolve(results[index]);
    } catch (error) {
      for (const { reject } of batch) reject(error);
      if (connection.isOpen && connection.isTransaction) sql('ROLLBACK');
    }
  }

  return {
    sql,
    commit<T>(change: () => T): Promise<T> {
      const result = Promise.withResolvers<unknown>();
      if (queued.push({ ...result, change }) === 1) setImmediate(flush);
      return result.promise as Promise<T>;
    },
    diskFailure: () => diskFailure,
    close: () => connection.close(),
  };
}

/** Loads `node:sqlite` without the ExperimentalWarning that some Node.js versions print. */
export function loadSqlite(): typeof import('node:sqlite') {
  const { emitWarning } = process;
  process.emitWarning = () => undefined;
  try {
    return process.getBuiltinModule('node:sqlite');
  } finally {
    process.emitWarning = emitWarning;
  }
}

/** Primary result codes: https://sqlite.org/rescode.html */
const [readOnly, ioError, full, cannotOpen] = [8, 10, 13, 14];

/** Returns STATE_FOLDER if the disk made SQLite fail. */
function diskError(file: string, cause: unknown): LockkeeperError | undefined {
  const result = ((cause as { readonly errcode?: number }).errcode ?? 0) & 0xff;
  if (![readOnly, ioError, full, cannotOpen].includes(result)) return undefined;
  const fault =
    diskFault(result === full ? { code: 'ENOSPC' } : probe(dirname(file))) ??
    (result === cannotOpen ? undefined : (cause as Error).message);
  if (fault === undefined) return undefined;
  const hint =
    'Free some space or make the folder writable, then run the command again. It first finishes any interrupted run.';
  return new LockkeeperError({ code: 'STATE_FOLDER', message: `Cannot write to ${file}: ${fault}.`, hint }, { cause });
}

/** SQLite hides the system's error behind "disk I/O error" or "unable to open database file". */
function probe(folder: string): unknown {
  try {
    accessSync(folder, constants.W_OK);
    const { bavail, bsize } = statfsSync(folder);
    // The index of the write-ahead log grows by 32 KiB.
    return bavail * bsize < 32 * 1024 ? { code: 'ENOSPC' } : undefined;
  } catch (error) {
    return error;
  }
}
