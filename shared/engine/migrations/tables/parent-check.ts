/** Tells from the migration tables whether a new copy of the parent would be just as wrong, or make the tool fail. Pure. */

import { historyRows, type ParentQuery } from '../../../model/ledger/migration-record.ts';
import type { TableRows } from '../../../ports/migration-history.ts';
import {
  areAllAhead,
  type CopyFault,
  type HistoryTable,
  hasUnknownRow,
  type OwnTable,
} from '../model/history-table.ts';
import { firstAnswer, historyTables, tableHas } from '../tools/registry.ts';

interface Tables {
  readonly parent: readonly TableRows[];
  /** Empty if the preview's database could not be read. */
  readonly preview: readonly TableRows[];
}

const ifOtherApp = 'If the parent’s table is another app’s';

export function findCopyFault(tables: Tables, query: ParentQuery): CopyFault | undefined {
  const rows = historyRows(tables.parent);
  const hasRow = (key: string): boolean => rows.has(key);
  const ran = query.files.find(({ keys }) => keys.some(hasRow));
  if (ran?.keys.flatMap((key) => rows.get(key) ?? []).every(({ tool }) => tableHas(tool, 'listsOnlyVersions')))
    return {
      why: `a migration table of its parent already has the number of ${ran.path}. If a merged migration took that number, renumber yours. Otherwise the parent has run this file, unless the table is another app’s`,
      unless: ifOtherApp,
    };
  const own = ownTables(tables, query);
  if (ran && own.length > 1)
    return { why: `one of its parent’s migration tables has the name of ${ran.path}`, unless: ifOtherApp };
  if (ran) return { why: `its parent’s migration table already has an entry for ${ran.path}` };
  if (query.ahead?.some(hasRow) || refusesHistory(own, query))
    return {
      why: 'its parent has run a migration that this commit lacks or that is newer than yours, so the tool could fail on a new copy. Merge or rebase, and number your migrations last',
      unless: 'If your tool accepts the parent’s history',
    };
  const candidates = own.length > 0 ? own : tables.parent;
  return firstAnswer(({ table }) =>
    table?.checkCopy?.({ query, hasRow, own: ofKind(table, own), candidates: ofKind(table, candidates) }),
  );
}

const ofKind = <T extends TableRows>({ shape }: HistoryTable, tables: readonly T[]): T[] =>
  tables.filter(({ tool }) => tool === shape.tool);

const refusesHistory = (own: readonly OwnTable[], { strict, versions }: ParentQuery): boolean =>
  own.some((table) => strict?.tools.includes(table.tool) && hasUnknownRow(table, strict.known)) ||
  historyTables.some((kind) => kind.refusesOlder === 'by number' && areAllAhead(ofKind(kind, own), versions));

/** A table is the line's if it lists a changed file in the preview. A copy keeps its parent's table names. */
function ownTables({ parent, preview }: Tables, { files, revisions }: ParentQuery): OwnTable[] {
  const rows = historyRows(preview);
  const changed = [...files.flatMap(({ keys }) => keys), ...revisions].flatMap((key) => rows.get(key) ?? []);
  return preview
    .filter((table) => changed.some(({ tool, key }) => tool === table.tool && table.keys.has(key)))
    .map((table) => {
      const keys = parent.find(({ name }) => name === table.name)?.keys ?? new Map<string, boolean>();
      return { ...table, keys, gained: [...keys.keys()].filter((key) => !table.keys.has(key)) };
    });
}
