/** Compares the files outside a line's `migrations` with those that its database has seen. */

import type { SourceTree } from '../../iac/checkout/tree.ts';
import { type HistoryFinding, migrationsChanged } from '../../model/ledger/migration-record.ts';
import { hasRun, pairMigrations } from './conflicts.ts';
import { captured, sourceOf } from './imports.ts';
import { fileOf, type Migration } from './migration.ts';
import type { OutsideFile } from './outside-files.ts';
import { newestPaths } from './path-list.ts';
import { isDefinite, type RecordedMigration, shortDigest } from './record.ts';

export interface OutsideChange {
  /** `mirrored`: edited SQL whose objects a pending migration names, as with a declarative schema. */
  readonly is: 'added' | 'edited' | 'mirrored' | 'removed';
  readonly folder: string;
  /** Only the folder, if the record no longer has a removed file's name. */
  readonly path: string;
}

interface Commit {
  readonly tree: SourceTree;
  readonly current: readonly Migration[];
  readonly outside: readonly OutsideFile[];
}

interface Earlier {
  readonly ran: readonly RecordedMigration[];
  readonly outside: readonly RecordedMigration[];
}

const slotOf = ({ id, folder }: RecordedMigration): string => id + folder;

/** Recording an edit together with its migration makes it an edit again if that migration goes. */
const digestWith = ({ digest }: RecordedMigration, { id }: Migration): string => shortDigest(digest + id);

const kinds = 'table|view|function|procedure|trigger|type|domain|index|sequence|policy|schema|extension|role';
const statement = String.raw`^[ \t]*(?:(?:create|alter|drop)\s+(?:\w+\s+){0,3}?(?:${kinds})|insert\s+into)\s+`;
const objectName = new RegExp(
  String.raw`${statement}(?:(?:concurrently|if|not|exists|only|on)\s+)*(?:["\w]+\.)?"?(\w+)`,
  'gm',
);

function findMaker(tree: SourceTree, sql: OutsideFile, pending: readonly Migration[]): Migration | undefined {
  const names = captured(sourceOf(tree, fileOf(sql)).toLowerCase(), objectName);
  return pending.find((one) => {
    const words = new Set(sourceOf(tree, fileOf(one)).toLowerCase().split(/\W+/));
    return names.some((name) => words.has(name));
  });
}

/** Also returns the commit's files as they are to be recorded. A file that has joined `migrations` was not removed. */
export function compareOutside(
  { tree, current, outside }: Commit,
  earlier: Earlier,
): { readonly changes: OutsideChange[]; readonly recorded: OutsideFile[] } {
  const digests = new Map(earlier.outside.map((one) => [slotOf(one), one.digest]));
  const known = pairMigrations(current, earlier.ran);
  const pending = current.filter((one) => isDefinite(one) && (!hasRun(known.get(one)) || known.get(one)?.isUncertain));
  const compared = outside.map((one): { file: OutsideFile; change?: OutsideChange } => {
    const before = digests.get(slotOf(one));
    if (before === one.digest) return { file: one };
    if (before !== undefined && current.some((other) => digestWith(one, other) === before))
      return { file: { ...one, digest: before } };
    const place = { folder: one.folder, path: fileOf(one) };
    if (before === undefined) return { file: one, change: { ...place, is: 'added' } };
    const maker = isDefinite(one) ? undefined : findMaker(tree, one, pending);
    return {
      file: maker ? { ...one, digest: digestWith(one, maker) } : one,
      change: { ...place, is: maker ? 'mirrored' : 'edited' },
    };
  });
  const ids = new Set([...outside, ...current].map(({ id }) => id));
  const idsIn = (folder: string): string[] => [...(tree.folders.get(folder) ?? [])].map(shortDigest);
  const removed = earlier.outside
    .filter((one) => isDefinite(one) && !ids.has(one.id) && !idsIn(one.folder).includes(one.id))
    .map(({ folder, name = '' }): OutsideChange => ({ is: 'removed', folder, path: fileOf({ folder, name }) }));
  return {
    changes: [...compared.flatMap(({ change }) => change ?? []), ...removed],
    recorded: compared.map(({ file }) => file),
  };
}

const maxShown = 3;

function pathsOf(changes: readonly OutsideChange[]): string {
  const paths = changes.map(({ path }) => path);
  return newestPaths(paths, maxShown);
}

export const outsideNote = (changes: readonly OutsideChange[]): string | undefined =>
  changes.length > 0
    ? `the command may not apply ${pathsOf(changes)}, which \`migrations\` and \`when_changed\` leave out`
    : undefined;

export function warnOfOutside(line: string, changes: readonly OutsideChange[]): HistoryFinding | undefined {
  const rewritten = changes.filter(({ is }) => is === 'edited' || is === 'removed');
  if (rewritten.length === 0) return undefined;
  const message = `Line ${line} may not apply the change to ${pathsOf(rewritten)}, which \`migrations\` and \`when_changed\` leave out.`;
  const hint =
    'If the database needs this change, put it in a new migration. If the command runs such files once, add their folder to `migrations`. If it applies them on every run, or they are not for this database, add it to `when_changed`.';
  return migrationsChanged('warn', message, hint);
}
