/** Finds mistakes that would leave a new database wrong too, so that a rebuild would delete the data for nothing. */

import { alembicLinks, findLostRevision, hasComputedRevision } from './alembic.ts';
import { type Conflict, hasLostJournal, pathOf, sharedWith } from './conflicts.ts';
import { djangoLinks, findDependant, findMissingNode, linksAcrossApps } from './django.ts';
import { findCircular, findRivalHeads } from './heads.ts';
import { journalFaults } from './journal.ts';
import { whyMalformed } from './malformed.ts';
import { contentOf, fileOf, type Migration } from './migration.ts';
import { lacksPackage } from './misplaced.ts';
import type { Sources } from './parent-keys.ts';
import { isDefinite, type RecordedMigration } from './record.ts';
import { whySquashHides } from './squashes.ts';
import { findTwins } from './tables.ts';
import { whyUnpadded } from './unclear-order.ts';

/** Alembic accepts several heads with `heads` or a label. */
const wantsOneHead = /\bupgrade head(?![\w@])|\bdb upgrade *(?:$|[;&|])/m;

interface Change extends Omit<Sources, 'recorded'> {
  readonly ran: readonly RecordedMigration[];
}

/** Mostly ignores mistakes that involve only the parent's files, because the parent has run those. */
export function whyUnrunnable(change: Change, causes: readonly Conflict[]): string | undefined {
  const { tree, current, ofParent } = change;
  const all = current.filter(isDefinite);
  const shared = sharedWith(all, [ofParent]);
  const own = all.filter((one) => !shared.has(one));
  const twins = findTwins(all).find((some) => some.some((one) => own.includes(one)));
  if (twins) return `${twins.slice(0, 2).map(pathOf).join(' and ')} have one version`;
  const unmerged = own.find((one) => /^<{7} /m.test(contentOf(tree, fileOf(one))));
  if (unmerged) return `${pathOf(unmerged)} has a merge conflict`;
  const unseen = own.find((one) => lacksPackage(tree, one));
  if (unseen) return `Django ignores ${pathOf(unseen)} without an \`__init__.py\` in its folder`;
  return (
    whyUnpadded(own, change.commands) ??
    whyMalformed(change, change.ran) ??
    whySquashHides(change, causes, ofParent) ??
    whyUnlinked(change, causes, own)
  );
}

/** Mistakes in how the migrations name each other. */
function whyUnlinked(
  { tree, current, commands }: Change,
  causes: readonly Conflict[],
  own: readonly Migration[],
): string | undefined {
  const all = current.filter(isDefinite);
  const hasAllIds = !all.some((one) => hasComputedRevision(tree, one));
  const removed = causes.flatMap((one) => (one.is === 'removed' ? one.ran : []));
  const fault = journalFaults(tree, [...own, ...removed]).find(({ is }) => is !== 'misplaced');
  if (fault) return fault.text;
  if (causes.some(hasLostJournal)) return 'Drizzle’s journal is missing or empty';
  const apps = linksAcrossApps(tree, current);
  const orphan =
    findDependant(tree, all, removed) ??
    findMissingNode(tree, apps, own) ??
    findLostRevision(tree, hasAllIds ? own : []);
  if (orphan) return `${pathOf(orphan)} depends on a migration that the commit lacks`;
  const [django, alembic] = [djangoLinks(tree, all), alembicLinks(tree, current)];
  const circular = findCircular([...django, ...[...apps, ...alembic].filter(({ file }) => isDefinite(file))]);
  if (circular) return `the predecessors of ${pathOf(circular)} form a cycle`;
  const links = hasAllIds && wantsOneHead.test(commands) ? [...django, ...alembic] : django;
  const heads = findRivalHeads(links).find((some) => some.some((one) => own.includes(one)));
  return (
    heads && `neither of ${heads.slice(0, 2).map(pathOf).join(' and ')} follows the other, and no migration merges them`
  );
}
