/** Takes the snapshots of a user's database from before and after a command. Each has its own read-only connection. */

import type { Client } from 'pg';
import type { PostgresAddress } from '../address.ts';
import { findTables } from '../history-tables.ts';
import { readOnly } from '../read-commits.ts';
import { type CatalogObject, readObjects, type Table } from './objects.ts';
import { estimateRows, readSizes } from './rows.ts';

interface Snapshot {
  /** Its OID, or 0 if it does not exist. An object's id means nothing in another database. */
  readonly database: number;
  /** Equal for two addresses of one database. Absent if it does not exist. */
  readonly identity?: string;
  readonly objects: readonly CatalogObject[];
}

export interface Before extends Snapshot {
  readonly isReplica?: boolean;
  /** See `estimateRows`. */
  readonly rows: ReadonlyMap<string, number>;
}

export interface After extends Snapshot {
  /** The ids of the tables that have a new file without rows. */
  readonly empty: ReadonlySet<string>;
  /** The SQL names of the new tables in which tools record their migrations. */
  readonly history: ReadonlySet<string>;
}

/** What a database has before anyone uses it. */
const missingDatabase: Snapshot = {
  database: 0,
  objects: [{ kind: 'schema', id: '', name: 'public', within: null, owner: null, isImplied: false, definition: '' }],
};

/** All end with the transaction, so a pooler's next client inherits none. Compiling these queries would take longer than running them. */
const settings = `
  SET TRANSACTION ISOLATION LEVEL REPEATABLE READ; SET LOCAL search_path = pg_catalog, pg_temp; SET LOCAL lock_timeout = 1000;
  SET LOCAL standard_conforming_strings = on; SET LOCAL jit = off; SET LOCAL max_parallel_workers_per_gather = 0`;

/** A copy of a database has its parent's OID and system identifier, but not the microsecond in which its server started. */
const identify = `
  SELECT oid AS database, oid || ' ' || extract(epoch FROM pg_postmaster_start_time()) AS identity, pg_is_in_recovery() AS "isReplica"
  FROM pg_database WHERE datname = current_database()`;

type Identified = Required<Pick<Before, 'database' | 'identity' | 'isReplica'>>;

/** @returns undefined if the server has no such database. @throws the driver's error */
async function inDatabase<T>(
  address: PostgresAddress,
  ending: AbortSignal,
  read: (client: Client, database: Identified) => Promise<T>,
): Promise<T | undefined> {
  ending.throwIfAborted();
  try {
    return await readOnly(address, ending, async (client) => {
      await client.query(settings);
      return read(client, (await client.query(identify)).rows[0]);
    });
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === '3D000') return undefined;
    throw error;
  }
}

const storedTables = (objects: readonly CatalogObject[]): Table[] =>
  objects.filter((object) => object.kind === 'table').filter(({ storage }) => storage !== 0);

/** @param known returned instead of a new snapshot, if the address leads to one of their databases. */
export async function readBefore(
  address: PostgresAddress,
  ending: AbortSignal,
  known: readonly Before[] = [],
): Promise<Before> {
  const found = await inDatabase(address, ending, async (client, database): Promise<Before> => {
    const same = known.find(({ identity }) => identity === database.identity);
    if (same) return same;
    const objects = await readObjects(client);
    return { ...database, objects, rows: await estimateRows(client, storedTables(objects)) };
  });
  return found ?? { ...missingDatabase, rows: new Map() };
}

export async function readAfter(address: PostgresAddress, ending: AbortSignal, before: Before): Promise<After> {
  const files = new Map(storedTables(before.objects).map(({ id, storage }) => [id, storage]));
  const found = await inDatabase(address, ending, async (client, { database, identity }): Promise<After> => {
    const objects = await readObjects(client);
    const tables = storedTables(objects);
    const replaced = tables.filter(({ id, storage }) => files.has(id) && files.get(id) !== storage);
    const empty = (await readSizes(client, replaced)).filter(({ pages }) => pages === 0).map(({ table }) => table.id);
    const added = tables.filter(({ id }) => database !== before.database || !files.has(id)).map(({ oid }) => oid);
    const history = added.length > 0 ? [...(await findTables(client, added)).values()].flat() : [];
    return { database, identity, objects, empty: new Set(empty), history: new Set(history) };
  });
  return found ?? { ...missingDatabase, empty: new Set(), history: new Set() };
}
