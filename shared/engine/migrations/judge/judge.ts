/** Decides what follows when a commit rewrites the history of its migrations. Pure. */

import type { SourceTree } from '../../../iac/checkout/tree.ts';
import { whyUnpadded } from '../checks/order.ts';
import {
  findConflicts,
  findOlder,
  findPossibleConflicts,
  findRenumbered,
  findSameVersion,
} from '../history/conflicts.ts';
import { markAlternatives, notSharedWith, pairMigrations } from '../history/pairs.ts';
import { type Histories, markParentChanges, type ParentHistory } from '../history/parent-changes.ts';
import { findTwins, ifRunLate } from '../listing/order.ts';
import { type Conflict, type Migration, pathOf, pathsOfPair, removedIn, textOf } from '../model/migration.ts';
import { hasRun, isDefinite, markUnclear, type RecordedMigration } from '../model/record.ts';
import type { MigrationTool, RebuildCase } from '../model/tool.ts';
import { firstAnswer, fromTools } from '../tools/registry.ts';
import type { Judgement, Verdict } from './verdict.ts';

export interface Situation extends Histories {
  readonly tree: SourceTree;
  readonly tools: readonly MigrationTool[];
  /** The text of `run` and its scripts. */
  readonly commands: string;
  readonly isProtected: boolean;
  /** A person has asked to recreate the line, which accepts its files as they are. */
  readonly isAccepted: boolean;
  /** Why this run cannot rebuild the database. */
  readonly obstacle: string | undefined;
  /** Lines that `--only` leaves out, and that would keep the address of a deleted database. */
  readonly stranded: readonly string[];
  /** Lines that would keep that address because their drift is accepted. */
  readonly accepted: readonly string[];
}

interface Verdicts {
  readonly same?: Verdict | undefined;
  readonly fresh?: Verdict | undefined;
  readonly rebuild?: readonly Conflict[];
}

const present = (...verdicts: (Verdict | undefined)[]): Verdict[] => verdicts.flatMap((verdict) => verdict ?? []);

export function judgeHistory(given: Situation): Judgement {
  const marked = markAlternatives({ ...given, ran: markSuperseded(given) });
  const situation = { ...given, ...markParentChanges({ ...given, ...marked }) };
  const { current, ran, parent, isProtected } = situation;
  const version = judgeVersions(situation);
  const { same = version, fresh = version, rebuild } = judgeConflicts(situation);
  const possible = judgePossible(current, ran, !isProtected);
  return {
    onSameDatabase: present(same, possible),
    onNewDatabase: present(fresh, judgePossible(current, parent?.atFork ?? [], false)),
    ifUnapplied: rebuild ? present({ is: 'not applied', action: 'warn', conflicts: rebuild }, version, possible) : [],
    rebuild,
  };
}

/** Returns `ran`, with the removed files marked for which another migration stands in. */
export function markSuperseded({
  tree,
  tools,
  current,
  ran,
}: Pick<Situation, 'tree' | 'tools' | 'current' | 'ran'>): RecordedMigration[] {
  const change = { tree, current, ran, known: pairMigrations(current, ran) };
  return markUnclear(ran, new Set(fromTools(({ checks }) => checks?.superseded?.(change), tools)));
}

function judgePossible(
  current: readonly Migration[],
  earlier: readonly RecordedMigration[],
  mayRebuild: boolean,
): Verdict | undefined {
  const conflicts = findPossibleConflicts(current, earlier);
  // A line without any migration has a warning of its own.
  if (conflicts.length === 0 || ![...current, ...earlier].some(isDefinite)) return undefined;
  const shared = (['skipped', 'unfinished'] as const).find((caveat) =>
    conflicts.every(({ ran }) => ran.caveat === caveat),
  );
  return { is: 'may have run', action: 'warn', conflicts, because: shared ?? 'unclear', mayRebuild };
}

/** Only a warning, because some tools know a migration by its whole name. */
function judgeVersions({ current, ran, parent }: Situation): Verdict | undefined {
  const inherited = parent?.atTip ?? [];
  const known = new Set([ran, inherited].flatMap((list) => [...pairMigrations(current, list).keys()]));
  const added = current.filter((file) => !known.has(file));
  const files = findSameVersion(added, [...known, ...inherited]) ?? findTwins(added.filter(isDefinite))[0];
  return files && { is: 'same version', action: 'warn', files };
}

function judgeConflicts(situation: Situation): Verdicts {
  const { current, ran, parent, obstacle, isAccepted } = situation;
  const conflicts = findConflicts(current, ran);
  const own = parent ? withoutInherited(situation, parent, conflicts) : conflicts;
  const ofParent = parent ? judgeAgainstParent(situation, parent, conflicts) : judgeUnknownParent(own);
  if (own.length === 0) return ofParent;
  // A new copy of the parent would be just as wrong.
  if (ofParent.fresh?.action === 'refuse') return { ...ofParent, same: ofParent.fresh };
  const judged = { ...ofParent, same: judgeRewrite(situation, own) };
  // mutation-point: migrations.only-previews
  if (obstacle !== undefined || isAccepted) return judged;
  const refusal = refuseRebuild(situation, own);
  return refusal ? { ...judged, same: refusal } : { ...judged, rebuild: own };
}

/** A long-lived database is often a copy of production, which may have run the same files. */
const judgeUnknownParent = (conflicts: readonly Conflict[]): Verdicts =>
  conflicts.length > 0 ? { fresh: { is: 'may be inherited', action: 'warn', conflicts } } : {};

function judgeRewrite({ isProtected, isAccepted }: Situation, conflicts: readonly Conflict[]): Verdict {
  // Correcting the migration that failed is the usual way on.
  if (conflicts.every(({ ran }) => ran.isUncertain)) return { is: 'changed after failure', action: 'warn', conflicts };
  return { is: 'rewritten', action: isProtected || isAccepted ? 'warn' : 'refuse', conflicts };
}

function refuseRebuild(situation: Situation, conflicts: readonly Conflict[]): Verdict | undefined {
  const { parent, stranded, accepted } = situation;
  const refusal = { action: 'refuse', conflicts } as const;
  const mistake = whyUnrunnable({ ...situation, ofParent: parent?.atTip ?? [] }, conflicts);
  if (mistake) return { ...refusal, is: 'unrunnable', mistake };
  if (stranded.length > 0) return { ...refusal, is: 'lines left out', lines: stranded };
  return accepted.length > 0 ? { ...refusal, is: 'drift accepted', lines: accepted } : undefined;
}

/** A rebuild cannot put a migration of the preview before those of the parent. */
function withoutInherited({ current, ran }: Situation, parent: ParentHistory, all: readonly Conflict[]): Conflict[] {
  const [inherited, known] = [pairMigrations(current, parent.atTip), pairMigrations(current, ran)];
  const own = current.filter((file) => hasRun(known.get(file)) && !inherited.has(file));
  return all.filter(({ is, now }) => is !== 'older' || inherited.has(now) || findOlder([now], own).length > 0);
}

/** @param sinceLastRun conflicts with what the line last ran. A person has accepted any that it ran with. */
function judgeAgainstParent(situation: Situation, parent: ParentHistory, sinceLastRun: readonly Conflict[]): Verdicts {
  const { current, ran, commands, isAccepted } = situation;
  const [known, own] = [pairMigrations(current, ran), new Set(current.map(({ id }) => id))];
  // A migration cannot need a newer one that its branch lacks, or that it has already run without.
  const isHarmless = ({ is, now, ran: newer }: Conflict): boolean =>
    is === 'older' && ifRunLate(now, commands) === 'runs' && (!own.has(newer.id) || hasRun(known.get(now)));
  const conflicts = parentConflicts(situation, parent).filter((conflict) => !isHarmless(conflict));
  if (conflicts.length === 0) return {};
  const changed = new Set(sinceLastRun.map((conflict) => (conflict.now ?? conflict.ran).id));
  // The last run may have had the parent's file under another name.
  const renamed = pairMigrations(
    removedIn(conflicts),
    sinceLastRun.flatMap((conflict) => (conflict.is === 'older' ? [] : conflict.ran)),
  );
  const isNew = (conflict: Conflict): boolean =>
    ran.length === 0 ||
    renamed.has(conflict.ran) ||
    changed.has((conflict.now ?? conflict.ran).id) ||
    (conflict.is === 'edited' && !known.has(conflict.now));
  const isSkipped = ({ now, ran: newer }: Conflict): boolean =>
    now?.ifLate === 'skipped' ||
    (now?.ifLate === 'unknown' && own.has(newer.id) && ifRunLate(now, commands) !== 'runs');
  const onNew = conflicts.filter((conflict) => (conflict.is === 'older' ? isSkipped(conflict) : isNew(conflict)));
  const verdict = (refused: readonly Conflict[]): Verdict => {
    const shown = refused.length > 0 ? refused : conflicts;
    return {
      is: 'conflicts with parent',
      action: refused.length > 0 && !isAccepted ? 'refuse' : 'warn',
      conflicts: shown,
      branch: parent.branch,
      parentHas: parentState(shown, ran),
    };
  };
  return { same: verdict(onNew.filter(isNew)), fresh: verdict(onNew) };
}

function parentState(conflicts: readonly Conflict[], ran: readonly RecordedMigration[]): 'skipped' | 'newer' | 'these' {
  const files = conflicts.map((conflict) => conflict.ran);
  const recorded = pairMigrations(files, ran);
  if (files.every((file) => recorded.get(file)?.caveat === 'skipped')) return 'skipped';
  return conflicts.every(({ is }) => is === 'older') ? 'newer' : 'these';
}

/** Leaves out what the parent has gained or changed since the fork. */
function parentConflicts({ current, ran }: Situation, { atTip, atFork }: ParentHistory): Conflict[] {
  const [inherited, forked] = [pairMigrations(current, atTip), pairMigrations(current, atFork)];
  const had = new Set<RecordedMigration>([atFork, ran].flatMap((list) => [...pairMigrations(atTip, list).keys()]));
  const rewritten = findConflicts(current, atTip).filter(({ is, now, ran: before }) =>
    is === 'removed' ? had.has(before) : is === 'edited' && forked.get(now)?.digest !== now.digest,
  );
  // The parent database keeps what its branch has since squashed.
  const squashed = findConflicts(current, atFork).filter(({ is, now }) => is === 'edited' && !inherited.has(now));
  const added = current.filter((file) => !inherited.has(file) && !forked.has(file));
  const shared = current.filter((file) => inherited.has(file));
  const older = findOlder(added, shared);
  const others = added.filter((file) => !older.some(({ now }) => now === file));
  const gained = atTip.filter((file) => !had.has(file));
  return [...rewritten, ...squashed, ...findRenumbered(current, ran, gained), ...older, ...findOlder(others, atTip)];
}

type Change = Pick<RebuildCase, 'tree' | 'current' | 'ran' | 'ofParent' | 'commands'> & {
  readonly tools: readonly MigrationTool[];
};

/**
 * Finds mistakes that would leave a new database wrong too, so that a rebuild would delete the data for nothing.
 * Mostly ignores mistakes that involve only the parent's files, because the parent has run those.
 */
export function whyUnrunnable(change: Change, causes: readonly Conflict[]): string | undefined {
  const { tree, tools, current, ran, ofParent, commands } = change;
  const all = current.filter(isDefinite);
  const own = notSharedWith(all, [ofParent]);
  const twins = findTwins(all).find((files) => files.some((file) => own.includes(file)));
  if (twins) return `${pathsOfPair(twins)} have one version`;
  const conflicted = own.find((file) => /^<{7} /m.test(textOf(tree, file)));
  if (conflicted) return `${pathOf(conflicted)} has a merge conflict`;
  const [known, unmerged] = [pairMigrations(current, ran), notSharedWith(current, [ofParent])];
  const rebuild = { ...change, causes, known, own, unmerged };
  return whyUnpadded(own, commands) ?? firstAnswer(({ checks }) => checks?.whyUnrunnable?.(rebuild), tools);
}
