/** Compares the files outside a line's `migrations` with those that its database has seen. */

import type { SourceTree } from '../../../iac/checkout/tree.ts';
import { type HistoryFinding, migrationsChanged } from '../../../model/ledger/migration-record.ts';
import { fileOf, newestPaths } from '../model/migration.ts';
import { isDefinite, type RecordedMigration, shortDigest, slotOf } from '../model/record.ts';
import type { OutsideFile } from './outside-files.ts';

export interface OutsideChange {
  readonly is: 'added' | 'edited' | 'removed';
  readonly folder: string;
  /** Only the folder, if the record no longer has a removed file's name. */
  readonly path: string;
}

interface Commit {
  readonly tree: SourceTree;
  readonly current: readonly RecordedMigration[];
  readonly outside: readonly OutsideFile[];
}

const changeOf = (is: OutsideChange['is'], { folder, name = '' }: RecordedMigration): OutsideChange => ({
  is,
  folder,
  path: fileOf({ folder, name }),
});

/** An edit counts even beside a new migration, because no text shows that the migration makes all of it. */
export function compareOutside(
  { tree, current, outside }: Commit,
  earlier: readonly RecordedMigration[],
): OutsideChange[] {
  const before = new Map(earlier.map((file) => [slotOf(file), file.digest]));
  const changed = outside.filter((file) => before.get(slotOf(file)) !== file.digest);
  const [slots, ownIds] = [new Set(outside.map(slotOf)), new Set(current.map(({ id }) => id))];
  const isPresent = (file: RecordedMigration): boolean =>
    slots.has(slotOf(file)) || [...(tree.folders.get(file.folder) ?? [])].map(shortDigest).includes(file.id);
  const hasMoved = (file: RecordedMigration): boolean =>
    changed.some(({ id, digest }) => digest === file.digest && (id === file.id || !isDefinite(file)));
  // A file that has joined `migrations` is compared there.
  const gone = earlier.filter((file) => !isPresent(file) && !ownIds.has(file.id) && !hasMoved(file));
  return [
    ...changed.map((file) => changeOf(before.has(slotOf(file)) ? 'edited' : 'added', file)),
    ...gone.map((file) => changeOf('removed', file)),
  ];
}

const maxShown = 3;

/** A repeated path keeps its last place, so that this run's changes are the ones shown. */
function pathsOf(changes: readonly OutsideChange[]): string {
  return newestPaths([...new Set(changes.map(({ path }) => path).reverse())].reverse(), maxShown);
}

export const outsideNote = (changes: readonly OutsideChange[]): string | undefined =>
  changes.length > 0
    ? `the command may not apply ${pathsOf(changes)}, which \`migrations\` and \`when_changed\` leave out`
    : undefined;

export function warnOfOutside(line: string, changes: readonly OutsideChange[]): HistoryFinding | undefined {
  const rewritten = changes.filter(({ is }) => is !== 'added');
  if (rewritten.length === 0) return undefined;
  const message = `Line ${line} may not apply the change to ${pathsOf(rewritten)}, which \`migrations\` and \`when_changed\` leave out.`;
  const hint =
    'If the database needs this change, make sure that a new migration has it. If the command runs such files once, add their folder to `migrations`. To end this warning for files that every run applies, or that need no check, add it to `when_changed`.';
  return migrationsChanged('warn', message, hint);
}
