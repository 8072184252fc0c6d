/** Tells from the migration tables whether a new copy of the parent would be just as wrong, or make the tool fail. Pure. */

import { historyKey, historyRows, type ParentQuery } from '../../model/ledger/migration-record.ts';
import { numberedTools, type TableRows } from '../../ports/migration-history.ts';

interface Tables {
  readonly parent: readonly TableRows[];
  /** Empty if the preview's database could not be read. */
  readonly preview: readonly TableRows[];
}

/** One of the line's tables in the parent. */
interface OwnTable extends TableRows {
  /** The keys that the preview's copy lacks. The tool has already coped with the others. */
  readonly gained: readonly string[];
}

interface Useless {
  /** Quotes no row. */
  readonly why: string;
  /** The condition under which a rebuild is right anyway. */
  readonly unless?: string;
}

export function whyUseless(tables: Tables, query: ParentQuery): Useless | undefined {
  const { files, revisions, ahead = [], strict, times = [], versions = [] } = query;
  const rows = historyRows(tables.parent);
  const ran = files.find(({ keys }) => keys.some((key) => rows.has(key)));
  if (ran?.keys.flatMap((key) => rows.get(key) ?? []).every(({ tool }) => numberedTools.includes(tool)))
    return {
      why: `a migration table of its parent already has the number of ${ran.path}. If a merged migration took that number, renumber yours. Otherwise the parent has run this file, unless the table is another app’s`,
      unless: 'If the parent’s table is another app’s',
    };
  const own = ownTables(tables, query);
  if (ran && own.length > 1)
    return {
      why: `one of its parent’s migration tables has the name of ${ran.path}`,
      unless: 'If the parent’s table is another app’s',
    };
  if (ran) return { why: `its parent’s migration table already has an entry for ${ran.path}` };
  const lacksFile = own.some((one) => strict?.tools.includes(one.tool) && hasUnknown(one, strict.known));
  if (lacksFile || ahead.some((key) => rows.has(key)) || allAhead(own, 'goose', versions))
    return {
      why: 'its parent has run a migration that this commit lacks or that is newer than yours, so the tool could fail on a new copy. Merge or rebase, and number your migrations last',
      unless: 'If your tool accepts the parent’s history',
    };
  const candidates = own.length > 0 ? own : tables.parent;
  if (allAhead(candidates, 'drizzle', times))
    return {
      why: 'its parent’s migration table has a later time than one of your migrations, so Drizzle would skip that on a new copy. Generate it again',
    };
  const hasOnlyUnknown =
    candidates.some(({ tool, keys }) => tool === 'alembic' && keys.size > 0) && !revisions.some((key) => rows.has(key));
  const isAhead = hasOnlyUnknown || own.some((one) => one.tool === 'alembic' && hasUnknown(one, revisions));
  return revisions.length > 0 && isAhead
    ? {
        why: 'its parent is at an Alembic revision that this commit lacks. Merge or rebase to get it, then apply again',
      }
    : undefined;
}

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

const hasUnknown = ({ tool, gained }: OwnTable, known: readonly string[]): boolean =>
  gained.some((key) => !known.includes(historyKey(tool, key)));

/** Whether each table of the tool lacks one of `numbers` and has a higher one. */
function allAhead(all: readonly TableRows[], tool: TableRows['tool'], numbers: readonly string[]): boolean {
  const tables = all.filter((one) => one.tool === tool);
  const isAhead = ({ keys }: TableRows): boolean => {
    // A Drizzle row gives two keys, its time and its file's hash. Compare only the times.
    const listed = [...keys.keys()].filter((key) => /^\d{1,19}$/.test(key));
    const highest = listed.reduce((max, key) => Math.max(max, Number(key)), 0);
    return numbers.some((one) => !keys.has(one) && Number(one) < highest);
  };
  return tables.length > 0 && tables.every(isAhead);
}
