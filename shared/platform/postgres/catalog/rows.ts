/**
 * Estimates the rows of tables. Statistics are not enough: a table may never have been analysed, and a new copy of a database
 * starts with empty counters. These reads lock a table as a SELECT does, so each is short and may fail.
 */

import type { Client } from 'pg';
import type { Table } from './objects.ts';

export interface Size {
  readonly table: Table;
  /** Null while another session holds or awaits an exclusive lock on the table. */
  readonly pages: number | null;
  /** The server's counter, which lacks the rows from before its last reset. */
  readonly liveRows: number;
  /** Whether the role sees all of its rows. */
  readonly isReadable: boolean;
}

/** A page has 8 KB. */
const pageLimits = { all: 16_384, counted: 1024, sampled: 128, least: 16 };
/** Each table and index takes a place in the server's lock table. */
const tablesAtOnce = 50;
/** Only the largest are counted, because planning a query takes longer than counting a few rows. */
const maxCounted = 200;
const countingMs = 2000;

const sizes = `
  SELECT oid, pg_stat_get_live_tuples(oid)::float8 AS "liveRows",
    has_schema_privilege(relnamespace, 'USAGE') AND has_table_privilege(oid, 'SELECT') AND NOT row_security_active(oid) AS "isReadable",
    CASE WHEN oid NOT IN (
      SELECT relation FROM pg_locks JOIN pg_database d ON d.oid = database
      WHERE datname = current_database() AND relation IS NOT NULL AND mode = 'AccessExclusiveLock'
    ) THEN pg_relation_size(oid) / current_setting('block_size')::float8 END AS pages
  FROM pg_class`;

/** Returns no rows if the query fails or would wait. Releases its locks at once. */
async function attempt<Row extends object>(client: Client, select: string): Promise<Row[]> {
  await client.query(`SAVEPOINT attempt; SET LOCAL lock_timeout = 100; SET LOCAL statement_timeout = ${countingMs}`);
  const { rows } = await client.query<Row>(select).catch(() => ({ rows: [] }));
  await client.query('ROLLBACK TO attempt; RELEASE attempt');
  return rows;
}

export async function readSizes(client: Client, tables: readonly Table[]): Promise<Size[]> {
  const select = `${sizes} WHERE oid = ANY('{${tables.map(({ oid }) => oid)}}')`;
  const rows = tables.length > 0 ? await attempt<Omit<Size, 'table'> & { oid: number }>(client, select) : [];
  const found = new Map(rows.map((row) => [row.oid, row]));
  return tables.map((table) => ({ table, pages: null, liveRows: 0, isReadable: false, ...found.get(table.oid) }));
}

/** By a table's id, its own rows without those of its partitions. Absent if unknown, and 0 only if it has none. */
export async function estimateRows(client: Client, tables: readonly Table[]): Promise<Map<string, number>> {
  const all = await readSizes(client, tables);
  const rows = new Map<string, number>();
  for (const size of all) {
    const estimate = fromStatistics(size);
    if (estimate > 0 || size.pages === 0) rows.set(size.table.id, estimate);
  }
  const counts = countQueries(all.filter((size) => size.isReadable && !hasFreshStatistics(size)));
  const deadline = performance.now() + countingMs;
  while (counts.length > 0 && performance.now() < deadline) {
    const select = counts.splice(-tablesAtOnce).join(' UNION ALL ');
    for (const { id, count } of await attempt<{ id: string; count: number | null }>(client, select))
      if (count !== null) rows.set(id, Math.round(count));
  }
  return rows;
}

/** Scales the last measurement to the table's size, as the planner does. */
function fromStatistics(size: Size): number {
  const { table, pages, liveRows } = size;
  if (pages === 0) return 0;
  const scaled = table.relpages > 0 ? Math.ceil((table.reltuples * (pages ?? table.relpages)) / table.relpages) : 0;
  return hasFreshStatistics(size) ? scaled : Math.max(scaled, liveRows);
}

/** A few rows in one page say little about a table that has grown. */
const hasFreshStatistics = ({ table, pages }: Size): boolean =>
  table.reltuples > 0 && (pages ?? 0) <= table.relpages * 1.25;

/** Counts small tables, and samples the others. The largest come last, and share the pages that the small ones leave. */
function countQueries(all: readonly Size[]): string[] {
  const ordered = all
    .flatMap(({ table, pages }) => (pages ? { table, pages } : []))
    .sort((a, b) => a.pages - b.pages)
    .slice(-maxCounted);
  let left = pageLimits.all;
  return ordered.map(({ table, pages }, at) => {
    const share = Math.max(pageLimits.least, left / (ordered.length - at));
    const read = pages <= Math.min(share, pageLimits.counted) ? pages : Math.min(share, pageLimits.sampled);
    left -= read;
    const [select, from] = [`SELECT '${table.id}' AS id, count(*)::float8`, `AS count FROM ONLY ${table.sqlName}`];
    if (read === pages) return `${select} ${from}`;
    const pagesSeen = 'nullif(count(DISTINCT (ctid::text::point)[0]), 0)';
    return `${select} * ${pages} / ${pagesSeen} ${from} TABLESAMPLE SYSTEM (${(100 * read) / pages})`;
  });
}
