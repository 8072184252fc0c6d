import type { History, MigrationTool } from '../../ports/migration-history.ts';
import type { PostgresAddress } from './address.ts';
import { findTables, tableShapes } from './history-tables.ts';
import { readOnly } from './read-only.ts';

const maxRows = 50_000;
/** A pull request's code can write anything to its preview's table. */
const maxKeyLength = 512;

/** Some tools use the server's clock, and others the job's. */
const startOnBothClocks = (startedAt: number): string =>
  `least(to_timestamp(${startedAt / 1000}), now() - interval '${Date.now() - startedAt} ms') - interval '1 s'`;

interface MigratingCommand {
  readonly startedAt: number;
  ownTables(tool: MigrationTool, tables: readonly string[]): readonly string[];
}

/** With `command`, reads what is applied. Without, reads what a tool would skip on a copy of the database. */
export function readHistory(
  address: PostgresAddress,
  ending: AbortSignal,
  command?: MigratingCommand,
): Promise<History> {
  return readOnly(address, ending, async (client) => {
    const found = new Map<MigrationTool, Map<string, boolean>>();
    for (const table of tableShapes) {
      const all = await findTables(client, table);
      const names = command?.ownTables(table.tool, all) ?? all;
      if (names.length === 0) continue;
      const isEarly =
        command && table.time ? `${table.time}::timestamptz < ${startOnBothClocks(command.startedAt)}` : 'false';
      const counts = command || !table.skipsRolledBack ? table.applied : undefined;
      const selects = names.map(
        (name) =>
          `SELECT left(concat(${table.keys}), ${maxKeyLength}) AS key, (${isEarly}) IS TRUE AS early FROM ${name} WHERE ${counts?.(name) ?? 'true'}`,
      );
      const { rows } = await client.query<{ key: string; early: boolean }>(
        `${selects.join(' UNION ')} LIMIT ${maxRows}`,
      );
      if (rows.length === maxRows) throw Object.assign(new Error('The table is too long.'), { code: 'too many rows' });
      const recent = new Set(rows.filter(({ early }) => !early).map(({ key }) => key));
      found.set(table.tool, new Map(rows.map(({ key }) => [key, !recent.has(key)])));
    }
    return found;
  });
}
