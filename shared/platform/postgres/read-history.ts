import { type TableRows, withoutSchema } from '../../ports/migration-history.ts';
import type { PostgresAddress } from './address.ts';
import { findTables } from './history-tables.ts';
import { readOnly } from './read-commits.ts';

/** For each tool: its distinct keys, and the rows of all its tables. */
const [maxKeys, maxRows] = [50_000, 1_000_000];
/** A pull request's code can write anything to its preview's table. */
const maxKeyLength = 512;

/** Some tools use the server's clock, and others the job's. */
const startOnBothClocks = (startedAt: number): string =>
  `least(to_timestamp(${startedAt / 1000}), now() - interval '${Date.now() - startedAt} ms') - interval '1 s'`;

interface Row {
  readonly key: string;
  /** Which tables have this key, as positions in the list of table names. */
  readonly sources: readonly number[];
  /** Those that had it before the command started. */
  readonly early: readonly number[] | null;
}

interface MigratingCommand {
  readonly startedAt: number;
  ownTables(tool: string, tables: readonly string[]): readonly string[];
}

/** With `command`, reads what is applied. Without, reads what a tool would skip on a copy of the database. */
export function readHistory(
  address: PostgresAddress,
  ending: AbortSignal,
  command?: MigratingCommand,
): Promise<TableRows[]> {
  return readOnly(address, ending, async (client) => {
    const found: TableRows[] = [];
    for (const [table, all] of await findTables(client)) {
      const names = command?.ownTables(table.tool, all) ?? all;
      if (names.length === 0) continue;
      const isEarly =
        command && table.time ? `${table.time}::timestamptz < ${startOnBothClocks(command.startedAt)}` : 'false';
      const counts = command || !table.skipsRolledBack ? table.applied : undefined;
      const selects = names.map(
        (name, at) =>
          `SELECT ${at} AS source, left(concat(${table.keys}), ${maxKeyLength}) AS key, (${isEarly}) IS TRUE AS early FROM ${name} entry WHERE ${counts?.(name) ?? 'true'}`,
      );
      // With a schema for each tenant, many tables have the same rows.
      const { rows } = await client.query<Row>(
        `SELECT key, array_agg(source) FILTER (WHERE early) AS early, array_agg(source) AS sources FROM (${selects.join(' UNION ALL ')} LIMIT ${maxRows}) found GROUP BY key LIMIT ${maxKeys}`,
      );
      const isCut = rows.length === maxKeys || rows.reduce((sum, { sources }) => sum + sources.length, 0) === maxRows;
      // An application's table that has no statistics yet.
      if (isCut && table.anyColumnIn) continue;
      if (isCut) throw Object.assign(new Error('The table is too long.'), { code: 'too many rows' });
      const tables = names.map((name) => ({ tool: table.tool, name, keys: new Map<string, boolean>() }));
      const plainNames = names.map(withoutSchema);
      for (const { key, early, sources } of rows) {
        const hadIt = new Set(early?.map((at) => plainNames[at]));
        const wasThere = sources.every((at) => hadIt.has(plainNames[at]));
        for (const at of sources) tables[at]?.keys.set(key, wasThere);
      }
      found.push(...tables);
    }
    return found;
  });
}
