/** Finds the changes that a preview only took over from its parent's branch. They warn instead of deleting its data. */

import { type Migration, removedIn } from '../model/migration.ts';
import { hasRun, markUnclear, type RecordedMigration } from '../model/record.ts';
import { findConflicts, findOlder } from './conflicts.ts';
import { pairMigrations, sharedWith } from './pairs.ts';

/** The git branch whose migrations a preview's database starts with. */
export interface ParentHistory {
  readonly branch: string;
  /** Its latest commit. */
  readonly tip?: string;
  readonly atTip: readonly Migration[];
  /** At the commit where the preview's branch left it. */
  readonly atFork: readonly Migration[];
}

export interface Histories {
  readonly current: readonly Migration[];
  readonly ran: readonly RecordedMigration[];
  readonly parent: ParentHistory | undefined;
  /** The record's `copied`. */
  readonly copied?: readonly string[] | undefined;
}

/** Marks those files as unclear. A new copy would differ only if the parent database did not follow its branch. */
export function markParentChanges({ current, ran, parent, copied }: Histories): Pick<Histories, 'current' | 'ran'> {
  if (!parent) return { current, ran };
  const conflicts = findConflicts(current, ran);
  const shared = sharedWith(current, [parent.atTip, parent.atFork]);
  const stillInParent = pairMigrations(ran, parent.atTip);
  const inherited = conflicts.filter((conflict) => conflict.ran.isInherited);
  const atFork = pairMigrations(ran, parent.atFork);
  // The parent database keeps a migration that its branch has reverted.
  const isReverted = (file: RecordedMigration): boolean => !stillInParent.has(file) && !atFork.has(file);
  const edited = inherited.flatMap(({ is, now, ran: before }) =>
    is === 'edited' && (shared.has(now) || isReverted(before)) ? before : [],
  );
  const removed = removedIn(inherited).filter((file) => !stillInParent.has(file));
  const known = pairMigrations(current, ran);
  const own = current.filter((file) => hasRun(known.get(file)) && !known.get(file)?.isInherited);
  const maySquash = ({ folder }: Migration): boolean => removed.some((file) => file.folder === folder);
  const older = conflicts
    .flatMap(({ is, now }) => (is === 'older' && shared.has(now) ? now : []))
    .filter((file) => maySquash(file) || copied?.includes(file.id) || findOlder([file], own).length === 0);
  return { current: markUnclear(current, new Set(older)), ran: markUnclear(ran, new Set([...edited, ...removed])) };
}
