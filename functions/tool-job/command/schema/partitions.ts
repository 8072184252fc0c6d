/** PostgreSQL repeats a table's change in each partition, and in each table that inherits from it. People see one change. */

import type { SchemaChange } from '../../../../shared/model/schema/difference.ts';
import type { Table } from '../../../../shared/platform/postgres/catalog/objects.ts';

/** A change, before it has its table's rows. */
export interface Finding {
  readonly change: SchemaChange;
  /** For a change of a table or a column. */
  readonly place?: Place;
}

interface Place {
  /** The table, then its parent, and so on. */
  readonly lineage: readonly Table[];
  readonly column: string | undefined;
  /** The table's own rows before the command. */
  readonly rows: number | undefined;
}

/** A table's name and its other settings are its own. */
const isShared = ({ kind, is }: SchemaChange): boolean => kind === 'column' || (is !== 'renamed' && is !== 'altered');

const keyOf = (change: SchemaChange, { column }: Place, table: Table): string =>
  JSON.stringify([table.id, column, change.is, change.is === 'altered' && change.how]);

/** Leaves out each change that an ancestor has too, and adds its rows to that one. */
export function foldIntoParents(findings: readonly Finding[]): SchemaChange[] {
  const all = new Map<string, Finding>();
  for (const finding of findings) {
    const { change, place } = finding;
    if (place?.lineage[0]) all.set(keyOf(change, place, place.lineage[0]), finding);
  }
  function topOf(finding: Finding): Finding {
    const { change, place } = finding;
    if (!place || !isShared(change)) return finding;
    return place.lineage.flatMap((table) => all.get(keyOf(change, place, table)) ?? []).at(-1) ?? finding;
  }
  return [...Map.groupBy(findings, topOf)].map(([{ change }, parts]) => {
    const sum = parts.reduce((total, { place }) => total + (place?.rows ?? 0), 0);
    return sum > 0 || parts.every(({ place }) => place?.rows === 0) ? { ...change, rows: sum } : change;
  });
}
