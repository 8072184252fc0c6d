/** Finds the changes that a preview only took over from its parent's branch. They warn instead of deleting its data. */

import { findConflicts, findOlder, hasRun, pairMigrations, sharedWith } from './conflicts.ts';
import type { Migration } from './migration.ts';
import { type RecordedMigration, withDoubt } from './record.ts';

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

/** Gives those files a `doubt`: a new copy differs only if the parent database did not follow its branch. */
export function doubtParentChanges({ current, ran, parent, copied }: Histories): Pick<Histories, 'current' | 'ran'> {
  if (!parent) return { current, ran };
  const conflicts = findConflicts(current, ran);
  const shared = sharedWith(current, [parent.atTip, parent.atFork]);
  const stillInParent = pairMigrations(ran, parent.atTip);
  const inherited = conflicts.filter((one) => one.ran.isInherited);
  const atFork = pairMigrations(ran, parent.atFork);
  // The parent database keeps a migration that its branch has reverted.
  const isReverted = (one: RecordedMigration): boolean => !stillInParent.has(one) && !atFork.has(one);
  const edited = inherited.flatMap((one) =>
    one.is === 'edited' && (shared.has(one.now) || isReverted(one.ran)) ? one.ran : [],
  );
  const removed = inherited.flatMap((one) => (one.is === 'removed' && !stillInParent.has(one.ran) ? one.ran : []));
  const known = pairMigrations(current, ran);
  const own = current.filter((one) => hasRun(known.get(one)) && !known.get(one)?.isInherited);
  const maySquash = ({ folder }: Migration): boolean => removed.some((one) => one.folder === folder);
  const older = conflicts
    .flatMap((one) => (one.is === 'older' && shared.has(one.now) ? one.now : []))
    .filter((one) => maySquash(one) || copied?.includes(one.id) || findOlder([one], own).length === 0);
  return { current: withDoubt(current, new Set(older)), ran: withDoubt(ran, new Set([...edited, ...removed])) };
}
