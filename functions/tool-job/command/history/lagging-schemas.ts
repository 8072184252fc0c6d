/** An app with a schema for each tenant has a history table in each. A row in one says nothing about the others. */
import type { Migration } from '../../../../shared/engine/migrations/model/migration.ts';
import { tableHas } from '../../../../shared/engine/migrations/tools/registry.ts';
import { type TableRows, withoutSchema } from '../../../../shared/ports/migration-history.ts';

/**
 * Those of `migrations` that one schema's table has and another's lacks.
 * @param listedIn those of `migrations` that a table has.
 */
export function findLagging(
  tables: readonly TableRows[],
  migrations: readonly Migration[],
  listedIn: (table: TableRows) => readonly Migration[],
): Migration[] {
  const groups = Map.groupBy(tables, ({ tool, name }) => `${tool} ${withoutSchema(name)}`);
  const lacked = [...groups.values()].flatMap((copies) => {
    // Thousands of tenants usually have only a few different tables.
    const distinct = [...new Map(copies.map((table) => [[...table.keys.keys()].join('\n'), table])).values()];
    if (distinct.length < 2) return [];
    const listings = distinct.map((table) => ({ table, listed: new Set(listedIn(table)) }));
    const applied = migrations.filter((file) => listings.some(({ listed }) => listed.has(file)));
    return listings.flatMap(({ table, listed }) => lackedBy(table, listed, applied));
  });
  const lagging = new Set(lacked);
  return migrations.filter((file) => lagging.has(file));
}

/** Leaves out the folders that the table knows nothing of, because shared and tenant schemas often have one each. */
function lackedBy(
  { tool, keys }: TableRows,
  listed: ReadonlySet<Migration>,
  applied: readonly Migration[],
): readonly Migration[] {
  // A tool may start its table with a row for version 0.
  const rows = keys.size - Number(keys.has('0'));
  if (rows === 0) return applied;
  // One match among other rows suggests another app whose first file has the same name.
  if (listed.size === 1 && rows > 1 && !tableHas(tool, 'hasExtraKeys')) return [];
  const isOneSeries = tableHas(tool, 'listsEveryFolder');
  const folders = [...Map.groupBy(applied, ({ folder }) => (isOneSeries ? '' : folder)).values()].map((own) => {
    const lacked = own.filter((file) => !listed.has(file));
    return { lacked, count: own.length - lacked.length };
  });
  // If two folders both start at 1, a table that has all of one also seems to have a part of the other.
  const fitsAnother = (count: number): boolean =>
    tableHas(tool, 'listsOnlyVersions') && folders.some((other) => other.lacked.length === 0 && other.count >= count);
  return folders.flatMap(({ lacked, count }) => (count === 0 || fitsAnother(count) ? [] : lacked));
}
