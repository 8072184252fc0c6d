/** Finds mistakes that make a tool fail on a new database too, so that a rebuild would delete the data for nothing. */
import type { SourceTree } from '../../iac/checkout/tree.ts';
import { findLostRevision } from './alembic.ts';
import { type Conflict, pathOf, sharedWith } from './conflicts.ts';
import { findDependant } from './django.ts';
import { contentOf, fileOf, isOnlyInJournal, type Migration } from './list.ts';
import { isDefinite } from './record.ts';

/** @param ofParent these have run, so what looks like a mistake in them is none. */
export function whyUnrunnable(
  tree: SourceTree,
  current: readonly Migration[],
  causes: readonly Conflict[],
  ofParent: readonly Migration[] = [],
): string | undefined {
  const all = current.filter(isDefinite);
  const shared = sharedWith(all, [ofParent]);
  const own = all.filter((one) => !shared.has(one));
  const twins = findTwins(all).find((some) => some.some((one) => !shared.has(one)));
  if (twins) return `${twins.slice(0, 2).map(pathOf).join(' and ')} have one version`;
  const unmerged = own.find((one) => /^<{7} /m.test(contentOf(tree, fileOf(one))));
  if (unmerged) return `${pathOf(unmerged)} has a merge conflict`;
  const removed = causes.flatMap(({ is, ran }) => (is === 'removed' ? ran : []));
  const listed = removed.find((one) => isOnlyInJournal(tree, one));
  if (listed) return `Drizzle’s journal still lists ${pathOf(listed)}`;
  const orphan = findDependant(tree, all, removed) ?? findLostRevision(tree, own);
  return orphan && `${pathOf(orphan)} depends on a migration that the commit lacks`;
}

/** Tools that record only the version refuse a second file with it. Other tools would run a stray copy twice. */
function findTwins(all: readonly Migration[]): Migration[][] {
  const numbered = all.filter(
    ({ name, position, knownBy }) => /^\d/.test(name) && position !== '' && knownBy !== 'time',
  );
  const groups = Map.groupBy(numbered, (one) => {
    const [digits = ''] = /^\d+/.exec(one.name) ?? [];
    const hasOnlyVersion = one.knownBy || /\.rb$|(?:^|\/)supabase\/migrations\//.test(fileOf(one));
    return `${one.folder} ${one.knownBy === 'number' ? BigInt(digits) : digits} ${hasOnlyVersion ? '' : one.digest}`;
  });
  return [...groups.values()].filter((some) => some.length > 1);
}
