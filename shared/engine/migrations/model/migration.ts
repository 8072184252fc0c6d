/** The `Migration` type, and functions that locate and read a migration's file. */

import { posix } from 'node:path';
import { resolvePath, type SourceTree } from '../../../iac/checkout/tree.ts';
import { foreignText } from '../../../text/quoted.ts';
import { type RecordedMigration, shortDigest } from './record.ts';

export interface Migration extends RecordedMigration {
  readonly name: string;
  /** Sorts as text within a folder. Empty if migrations name their predecessors. */
  readonly position: string;
  /** What its tool does with it on a database that has run a newer one. Plain SQL does not tell the tool. */
  readonly ifLate: 'runs' | 'skipped' | 'unknown';
  /** Its tool sorts names as text. `position` follows that only for dates, so that a `10` after a `9` deletes no data. */
  readonly sortsAsText?: true;
  /** The files that have to run after it, as path suffixes such as `/shop/migrations/0002_a.py`. */
  readonly precedes?: readonly string[];
  /** The digest with its down section, which older records have. */
  readonly wholeDigest?: string;
}

export const scriptFile: RegExp = /\.[cm]?[jt]s$/;
export const codeFile: RegExp = /\.(?:sql|[cm]?[jt]s|py|rb|go|php|exs|java|kt|cs|rs|sh|xml|ya?ml)$/i;

export const isSql = (path: string): boolean => /\.sql$/i.test(path);
const neverApplied = /(?:^|\.)(?:down|undo|rollback)\.\w+$|\.d\.[cm]?ts$|_test\.go$/;

export const fileOf = ({ folder, name }: Pick<Migration, 'folder' | 'name'>): string => posix.join(folder, name);

/** Its position is a time from a journal, and its tool skips a file that is older than one that has run. */
export const isTimed = ({ knownBy }: RecordedMigration): boolean => knownBy === 'time';

export const timeOf = ({ position }: Migration): string => String(Number(position));

/** The path with its links resolved. */
export const targetOf = (tree: SourceTree, path: string): string => resolvePath(tree, '.', path) ?? path;

/** The file's bytes, read as Latin-1. */
export const bytesOf = (tree: SourceTree, path: string): string =>
  Buffer.from(tree.files.get(targetOf(tree, path))?.body ?? []).toString('latin1');

/** The bytes without what an editor or `core.autocrlf` adds. */
export const contentOf = (tree: SourceTree, path: string): string =>
  bytesOf(tree, path)
    .replace(/^\xEF\xBB\xBF/, '')
    .replaceAll('\r\n', '\n')
    .trimEnd();

export const textOf = (tree: SourceTree, file: Migration): string => contentOf(tree, fileOf(file));

export const mayBeApplied = (tree: SourceTree, path: string): boolean =>
  !neverApplied.test(posix.basename(path)) && !isDownOfPair(tree, path);

/** Without its `up` file, a name such as `3_scale_down.sql` is a migration. */
function isDownOfPair(tree: SourceTree, path: string): boolean {
  const up = path.replace(/(?<=[-_])down(?=\.\w+$)/, 'up');
  return up !== path && tree.files.has(up);
}

export const digestOf = (tree: SourceTree, path: string, time = ''): string =>
  shortDigest(`${time}\n${contentOf(tree, path)}`);

/** For example `3_c.sql and 2 more`. @param paths oldest first. */
export function newestPaths(paths: readonly string[], maxShown: number = 1): string {
  const shown = paths.slice(-maxShown).map((path) => foreignText(path));
  const more = paths.length > maxShown ? ` and ${paths.length - maxShown} more` : '';
  return `${shown.join(', ')}${more}`;
}

export const pathOf = ({ folder, name }: RecordedMigration): string =>
  foreignText(name === undefined ? `a migration in ${folder}` : posix.join(folder, name));

export const pathsOfPair = (files: readonly RecordedMigration[]): string => files.slice(0, 2).map(pathOf).join(' and ');

/** A change to the migrations that a database has run. For `older`, `ran` is the newest that has run in the folder. */
export type Conflict =
  | { readonly is: 'edited' | 'older'; readonly ran: RecordedMigration; readonly now: Migration }
  | { readonly is: 'removed'; readonly ran: RecordedMigration; readonly now?: undefined };

/** A change that may or may not leave the database out of step. */
export type PossibleConflict =
  Conflict | { readonly is: 'moved' | 'added again'; readonly ran: RecordedMigration; readonly now: Migration };

export const removedIn = (conflicts: readonly Conflict[]): RecordedMigration[] =>
  conflicts.flatMap(({ is, ran }) => (is === 'removed' ? ran : []));
