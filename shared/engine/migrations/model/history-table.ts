/** The table in which a tool records what it has run. A tool can skip a file and still exit with 0. */

import type { SourceTree } from '../../../iac/checkout/tree.ts';
import { historyKey, type ParentQuery } from '../../../model/ledger/migration-record.ts';
import type { TableRows, TableShape } from '../../../ports/migration-history.ts';
import { type Migration, textOf } from './migration.ts';

export interface HistoryTable {
  readonly shape: TableShape;
  /** The file has run if the table has one of these. */
  keysOf(tree: SourceTree, file: Migration): string[];
  /** Those of a folder's files that the table should have. Default: all if it has any, or else it is another tool's. */
  expected?(tree: SourceTree, folder: readonly Migration[], isRecorded: IsRecorded): readonly Migration[];
  /**
   * Which tables the job also reads before the command, to tell the rows that it wrote: all if this one has no times, or
   * only the `other` ones. Default: none.
   */
  readonly firstRead?: 'all' | 'other';
  /** Whether the file's row is older than the command, if the keys alone show that. */
  ranEarlier?(tree: SourceTree, file: Migration, keys: TableRows['keys']): boolean | undefined;
  /** The one of its keys that stands for the file's text. */
  textKey?(tree: SourceTree, file: Migration): string;
  /** A row has only a number, which another file or another app's table can have too. */
  readonly listsOnlyVersions?: true;
  /** `01` and `1` are one version. */
  readonly ignoresZeros?: true;
  /** It has more keys than the app has migrations. */
  readonly hasExtraKeys?: true;
  /** The table of each tenant's schema lists the migrations of every folder. */
  readonly listsEveryFolder?: true;
  /** If the table lists only the latest migrations, the way to the others. */
  readonly ancestry?: Ancestry;
  /** How a command chooses the table's name. */
  readonly naming?: { readonly program: RegExp; readonly variable: string; readonly usual: string };
  /** The tool fails on a row whose file the commit lacks. `if ordered`: only when `refusesOlder` applies. */
  readonly refusesUnknown?: 'always' | 'if ordered';
  /** The tool fails if an older file has yet to run. `by number`: also after a row that no known file explains. */
  readonly refusesOlder?: 'by file' | 'by number';
  /** Why the tool would go wrong on a new copy of the parent. */
  checkCopy?(copy: ParentTables): CopyFault | undefined;
}

type IsRecorded = (file: Migration) => boolean;

interface Ancestry {
  /** Those of `all` that the listed `heads` do not lead to. Undefined if that is unknown. */
  skipped(tree: SourceTree, all: readonly Migration[], heads: Iterable<string>): Migration[] | undefined;
  /** Those that they lead to. Empty if that is unknown. */
  applied(tree: SourceTree, all: readonly Migration[], heads: Iterable<string>): Migration[];
  /** The keys of `files`, and of those among `all` that descend from them. */
  keysFrom(tree: SourceTree, all: readonly Migration[], files: readonly Migration[]): string[];
  /** Whether the file computes its key or its predecessors, which hides what precedes it. */
  isComputed(tree: SourceTree, file: Migration): boolean;
  /** Ends "Skipped migrations are not detected, because". */
  readonly whyUnknown: string;
}

/** One of the line's tables in the parent. */
export interface OwnTable extends TableRows {
  /** The keys that the preview's copy lacks. The tool has already coped with the others. */
  readonly gained: readonly string[];
}

/** The parent's tables of one tool. */
interface ParentTables {
  readonly query: ParentQuery;
  readonly own: readonly OwnTable[];
  /** `own`, or all of them if no table is known to be the line's. */
  readonly candidates: readonly TableRows[];
  /** Whether any of the parent's tables has this `historyKey`. */
  hasRow(key: string): boolean;
}

export interface CopyFault {
  /** Quotes no row. */
  readonly why: string;
  /** The condition under which a rebuild is right anyway. */
  readonly unless?: string;
}

export const stemOf = ({ name }: Migration): string => name.replace(/(\.up)?\.\w+$/, '');

/** Without the extension, because a tool may run compiled files. */
export const keysByName: HistoryTable['keysOf'] = (_, file) => [stemOf(file), `${stemOf(file)}.up`];

/** A file's version as its name has it, then without leading zeros. */
export const versionsIn = (name: string): string[] => [
  ...new Set(/^(0*(\d+))[^/]*\.(?:sql|go|rb)$/.exec(name)?.slice(1)),
];

export const keysByVersion: HistoryTable['keysOf'] = (_, { name }) => versionsIn(name);

/** Files with a tool's marker belong in its table, even if it has skipped them all. */
export const expectedIfMarked =
  (marker: RegExp): NonNullable<HistoryTable['expected']> =>
  (tree, folder, isRecorded) =>
    folder.some(isRecorded) ? folder : folder.filter((file) => marker.test(textOf(tree, file)));

export const hasUnknownRow = ({ tool, gained }: OwnTable, known: readonly string[]): boolean =>
  gained.some((key) => !known.includes(historyKey(tool, key)));

/** Whether there are tables, and each lacks one of `numbers` and has a higher one. */
export function areAllAhead(tables: readonly TableRows[], numbers: readonly string[] = []): boolean {
  const isAhead = ({ keys }: TableRows): boolean => {
    const numeric = [...keys.keys()].filter((key) => /^\d{1,19}$/.test(key));
    const highest = numeric.reduce((max, key) => Math.max(max, Number(key)), 0);
    return numbers.some((number) => !keys.has(number) && Number(number) < highest);
  };
  return tables.length > 0 && tables.every(isAhead);
}
