/** Decides what follows when a commit rewrites the history of its migrations. Pure. */

import type { Step } from '../../errors/advice.ts';
import type { SourceTree } from '../../iac/checkout/tree.ts';
import { definedFields } from '../../json/defined-fields.ts';
import {
  type HistoryCheck,
  type HistoryFinding,
  joinFindings,
  migrationsChanged,
} from '../../model/ledger/migration-record.ts';
import type { Run } from '../../model/run/run.ts';
import { stepScope } from '../../model/run/run-steps.ts';
import { listed } from '../../text/quoted.ts';
import { rebuildStep, recreateStep } from '../inspect/recreate-advice.ts';
import { doubtAlternatives } from './alternatives.ts';
import {
  type Conflict,
  describeConflicts,
  findConflicts,
  findDoubts,
  findOlder,
  findRenumbered,
  findSameVersion,
  hasRun,
  pairMigrations,
  pathOf,
} from './conflicts.ts';
import { doubtParentChanges, type Histories, type ParentHistory } from './parent-changes.ts';
import { isDefinite, type RecordedMigration } from './record.ts';
import { doubtSquashed } from './squashes.ts';
import { allowsAnyOrder, findTwins } from './tables.ts';
import { whyUnrunnable } from './unrunnable.ts';

export interface Situation extends Histories {
  readonly run: Run;
  readonly line: string;
  readonly tree: SourceTree;
  /** The text of `run` and its scripts. */
  readonly commands: string;
  readonly isProtected: boolean;
  /** Why this run cannot rebuild the database. */
  readonly obstacle: string | undefined;
  /** Lines that `--only` leaves out, and that would keep the address of a deleted database. */
  readonly stranded: readonly string[];
  /** Lines that would keep that address because their drift is accepted. */
  readonly accepted: readonly string[];
  /** The line of a long-lived database that a person could recreate. */
  readonly recreatable?: string | undefined;
  /** The line of a database that this scope created. */
  readonly ownDatabase?: string | undefined;
}

export interface Judgement extends Pick<HistoryCheck, 'onSameDatabase' | 'onNewDatabase' | 'ifUnapplied'> {
  /** Why the database should be rebuilt. */
  readonly rebuild?: readonly Conflict[];
}

export function judgeHistory(given: Situation): Judgement {
  const doubted = doubtAlternatives({ ...given, ran: doubtSquashed(given) });
  const situation = { ...given, ...doubtParentChanges({ ...given, ...doubted }) };
  const { run, ran, parent, ownDatabase, isProtected } = situation;
  const versions = judgeVersions(situation);
  const judged = { ...versions, ...judgeConflicts(situation) };
  const rebuild =
    ownDatabase && !isProtected
      ? { ...rebuildStep([ownDatabase], run), when: 'If a new copy of the parent database would be right' }
      : undefined;
  const doubts = doubtFinding(situation, ran, rebuild);
  const onSameDatabase = joinFindings(judged.onSameDatabase, doubts);
  const onNewDatabase = joinFindings(judged.onNewDatabase, doubtFinding(situation, parent?.atFork ?? []));
  const ifUnapplied =
    judged.rebuild &&
    [unappliedFinding(situation, judged.rebuild), versions.onSameDatabase, doubts].reduce(joinFindings);
  return { ...judged, ...definedFields({ onSameDatabase, onNewDatabase, ifUnapplied }) };
}

function unappliedFinding({ line, run, ownDatabase }: Situation, conflicts: readonly Conflict[]): HistoryFinding {
  const message = `Line ${line} changes migrations that an earlier run had: ${describeConflicts(conflicts)}. The database stays, because its migration table does not list them.`;
  return migrationsChanged(
    'warn',
    message,
    'Check the database: a rollback or an interrupted run can leave a part of them, and seeds do not run again.',
    ownDatabase && { ...rebuildStep([ownDatabase], run), to: 'start afresh' },
  );
}

function doubtFinding(
  { line, current }: Situation,
  earlier: readonly RecordedMigration[],
  rebuild?: Step,
): HistoryFinding | undefined {
  const doubts = findDoubts(current, earlier);
  // A line without any migration has a warning of its own.
  if (doubts.length === 0 || ![...current, ...earlier].some(isDefinite)) return undefined;
  if (doubts.every(({ ran }) => ran.doubt === 'skipped'))
    return migrationsChanged(
      'warn',
      `Line ${line} changes migrations that its last run left out: ${describeConflicts(doubts)}.`,
      'If that run hid a failure, or someone has run these files since, check the schema. Otherwise nothing else is needed.',
    );
  const message = `Line ${line} changes files that may have run already: ${describeConflicts(doubts)}.`;
  const hint = doubts.every(({ ran }) => ran.doubt === 'unfinished')
    ? 'Check what the failed run left. Anything that it committed stays, and runs twice if the file still has it.'
    : 'If the database needs this change, put it in a new migration.';
  return migrationsChanged('warn', message, hint, rebuild);
}

/** Only a warning, because some tools know a migration by its whole name. */
function judgeVersions({ line, current, ran, parent }: Situation): Judgement {
  const inherited = parent?.atTip ?? [];
  const known = new Set([ran, inherited].flatMap((some) => [...pairMigrations(current, some).keys()]));
  const added = current.filter((one) => !known.has(one));
  const twins = findSameVersion(added, [...known, ...inherited]) ?? findTwins(added.filter(isDefinite))[0]?.slice(0, 2);
  if (!twins) return {};
  const message = `Line ${line} has two migrations with one version: ${twins.map(pathOf).join(' and ')}.`;
  const hint = 'The migration tool may skip the new one. Give it a later number or time.';
  const finding = migrationsChanged('warn', message, hint);
  return { onSameDatabase: finding, onNewDatabase: finding };
}

function judgeConflicts(situation: Situation): Judgement {
  const { current, ran, parent, obstacle } = situation;
  const conflicts = findConflicts(current, ran);
  const own = parent ? withoutInherited(situation, parent, conflicts) : conflicts;
  const ofParent = parent ? judgeAgainstParent(situation, parent, conflicts) : judgeUnknownParent(situation, own);
  if (own.length === 0) return ofParent;
  // A new copy of the parent would be just as wrong.
  if (ofParent.onNewDatabase?.do === 'refuse') return { ...ofParent, onSameDatabase: ofParent.onNewDatabase };
  const judged = { ...ofParent, onSameDatabase: ownFinding(situation, own) };
  // mutation-point: migrations.only-previews
  if (obstacle !== undefined || isRequested(situation)) return judged;
  const mistake = whyUnrunnable({ ...situation, ofParent: parent?.atTip ?? [] }, own);
  if (mistake) return { ...judged, onSameDatabase: needsCorrecting(situation, own, mistake) };
  if (situation.stranded.length > 0) return { ...judged, onSameDatabase: needsAllLines(situation, own) };
  const refusal = needsReconciling(situation, own);
  return refusal ? { ...judged, onSameDatabase: refusal } : { ...judged, rebuild: own };
}

/** A long-lived database is often a copy of production, which may have run the same files. */
function judgeUnknownParent({ line }: Situation, conflicts: readonly Conflict[]): Judgement {
  if (conflicts.length === 0) return {};
  const message = `Line ${line} changes migrations that its new database may have inherited: ${describeConflicts(conflicts)}.`;
  const hint =
    'If it is a copy of a database that ran the earlier files, the migration tool may skip the change. Check the schema, and put any missing change in a new migration.';
  return { onNewDatabase: migrationsChanged('warn', message, hint) };
}

function needsCorrecting(
  { line, run, ownDatabase }: Situation,
  conflicts: readonly Conflict[],
  mistake: string,
): HistoryFinding {
  const message = `Line ${line} changes its history: ${describeConflicts(conflicts)}. The database is not rebuilt, because ${mistake}.`;
  return migrationsChanged(
    'refuse',
    message,
    'Correct the files first, or a new database may be wrong too.',
    ownDatabase && { ...rebuildStep([ownDatabase], run), when: 'If they are right' },
  );
}

function needsAllLines({ line, run, stranded }: Situation, conflicts: readonly Conflict[]): HistoryFinding {
  const message = `Line ${line} needs a rebuilt database: ${describeConflicts(conflicts)}. That affects ${listed(stranded, 'and')}, which --only leaves out.`;
  return migrationsChanged('refuse', message, {
    verb: 'apply',
    scope: stepScope(run),
    to: 'apply every line',
    note: 'The rebuild deletes the database’s data.',
  });
}

function needsReconciling(
  { line, run, accepted, ownDatabase }: Situation,
  conflicts: readonly Conflict[],
): HistoryFinding | undefined {
  if (accepted.length === 0) return undefined;
  const message = `Line ${line} needs a rebuilt database: ${describeConflicts(conflicts)}. Accepted drift would leave ${listed(accepted, 'and')} pointing to the deleted one.`;
  // A comment reconciles one line at a time, and the others would stop that run here again.
  const first = accepted.length > 1 && ownDatabase ? [recreateStep([ownDatabase], run)] : [];
  const steps = [
    ...first,
    ...accepted.map(
      (id): Step => ({ verb: 'reconcile', line: id, scope: stepScope(run), to: `overwrite the drift of ${id}` }),
    ),
  ];
  return migrationsChanged(
    'refuse',
    message,
    'To keep the drift and the data, restore the files and put the change in a new migration.',
    ...steps.map((step, at) =>
      at === 0
        ? { ...step, when: 'Otherwise', note: 'That deletes the database’s data.' }
        : { ...step, when: 'After that' },
    ),
  );
}

/** `recreate <line>` accepts the files as they are. */
const isRequested = ({ run, line }: Situation): boolean => run.request.options.recreate?.includes(line) === true;

/** A rebuild cannot put a migration of the preview before those of the parent. */
function withoutInherited({ current, ran }: Situation, parent: ParentHistory, all: readonly Conflict[]): Conflict[] {
  const [inherited, known] = [pairMigrations(current, parent.atTip), pairMigrations(current, ran)];
  const own = current.filter((one) => hasRun(known.get(one)) && !inherited.has(one));
  return all.filter(({ is, now }) => is !== 'older' || inherited.has(now) || findOlder([now], own).length > 0);
}

function ownFinding(situation: Situation, conflicts: readonly Conflict[]): HistoryFinding {
  const { line, isProtected, obstacle } = situation;
  // Correcting the migration that failed is the usual way on.
  const isUncertain = conflicts.every(({ ran }) => ran.isUncertain);
  const applied = conflicts.some(({ ran }) => ran.isUncertain)
    ? 'of which some have already run'
    : 'that have already run';
  const what = isUncertain ? 'that an unsuccessful run may have applied' : applied;
  const kept = obstacle === undefined ? '' : ` The database is not rebuilt, because ${obstacle}.`;
  const message = `Line ${line} changes migrations ${what}: ${describeConflicts(conflicts)}.${kept}`;
  if (isUncertain) {
    const hint =
      'Check what that run left in the database. If the tool rolled these files back, nothing else is needed. Otherwise correct the schema in a new migration.';
    return migrationsChanged('warn', message, hint);
  }
  return findingOf(situation, isProtected ? 'warn' : 'refuse', message, conflicts);
}

/** @param sinceLastRun conflicts with what the line last ran. A person has accepted any that it ran with. */
function judgeAgainstParent(situation: Situation, parent: ParentHistory, sinceLastRun: readonly Conflict[]): Judgement {
  const { line, current, ran } = situation;
  const conflicts = parentConflicts(situation, parent);
  if (conflicts.length === 0) return {};
  const [known, own] = [pairMigrations(current, ran), new Set(current.map(({ id }) => id))];
  const changed = new Set(sinceLastRun.map((one) => (one.now ?? one.ran).id));
  // The last run may have had the parent's file under another name.
  const renamed = pairMigrations(
    conflicts.flatMap((one) => (one.is === 'removed' ? one.ran : [])),
    sinceLastRun.flatMap((one) => (one.is === 'older' ? [] : one.ran)),
  );
  const isNew = (one: Conflict): boolean =>
    ran.length === 0 ||
    renamed.has(one.ran) ||
    changed.has((one.now ?? one.ran).id) ||
    (one.is === 'edited' && !known.has(one.now));
  const isSkipped = (one: Conflict): boolean =>
    one.now?.ifLate === 'skipped' ||
    (one.now?.ifLate === 'unknown' && own.has(one.ran.id) && !allowsAnyOrder(situation.commands));
  const onNew = conflicts.filter((one) => (one.is === 'older' ? isSkipped(one) : isNew(one)));
  const finding = (refused: readonly Conflict[]): HistoryFinding => {
    const shown = refused.length > 0 ? refused : conflicts;
    const message = `Line ${line} conflicts with the migrations of ${parent.branch}: ${describeConflicts(shown)}. ${parentState(shown, ran)}`;
    return findingOf(situation, refused.length > 0 ? 'refuse' : 'warn', message, shown, ifParentIsBehind(situation));
  };
  return { onSameDatabase: finding(onNew.filter(isNew)), onNewDatabase: finding(onNew) };
}

/** A merged migration has not reached the parent while its release is held, awaits approval or has failed. */
function ifParentIsBehind({ line, run, ownDatabase, ran }: Situation): Step | string | false {
  const when = 'If the parent has not run them yet';
  if (ownDatabase) return { ...recreateStep([ownDatabase, line], run), when, note: 'That deletes the preview’s data.' };
  return ran.length === 0 && `${when}, a new copy already fits these files.`;
}

function parentState(conflicts: readonly Conflict[], ran: readonly RecordedMigration[]): string {
  const recorded = pairMigrations(
    conflicts.map((one) => one.ran),
    ran,
  );
  if (conflicts.every((one) => recorded.get(one.ran)?.doubt === 'skipped'))
    return 'The parent database may have skipped the same files as this one.';
  return conflicts.every(({ is }) => is === 'older')
    ? 'The parent database is assumed to have run the newer one first.'
    : 'The parent database is assumed to have run those too, so a rebuild would not help.';
}

/** Leaves out what the parent has gained or changed since the fork. */
function parentConflicts({ current, ran }: Situation, { atTip, atFork }: ParentHistory): Conflict[] {
  const [inherited, forked] = [pairMigrations(current, atTip), pairMigrations(current, atFork)];
  const had = new Set<RecordedMigration>([atFork, ran].flatMap((some) => [...pairMigrations(atTip, some).keys()]));
  const rewritten = findConflicts(current, atTip).filter((one) =>
    one.is === 'removed' ? had.has(one.ran) : one.is === 'edited' && forked.get(one.now)?.digest !== one.now.digest,
  );
  // The parent database keeps what its branch has since squashed.
  const squashed = findConflicts(current, atFork).filter((one) => one.is === 'edited' && !inherited.has(one.now));
  const added = current.filter((one) => !inherited.has(one) && !forked.has(one));
  const shared = current.filter((one) => inherited.has(one));
  const older = findOlder(added, shared);
  const others = added.filter((one) => !older.some(({ now }) => now === one));
  const renumbered = findRenumbered(
    current,
    ran,
    atTip.filter((one) => !had.has(one)),
  );
  return [...rewritten, ...squashed, ...renumbered, ...older, ...findOlder(others, atTip)];
}

function remedyFor(conflicts: readonly Conflict[]): string {
  if (conflicts.some(({ is }) => is !== 'older')) return 'Restore the files, and put the change in a new migration.';
  if (conflicts.some(({ now }) => now?.precedes?.length))
    return 'Remove its `run_before`, and make it depend on the last migration.';
  const isTimed = conflicts.some(({ now }) => now?.knownBy === 'time');
  return `${isTimed ? 'Raise its `when` in the journal' : 'Rename'} or generate the migration again, so that it comes last.`;
}

function findingOf(
  situation: Situation,
  action: HistoryFinding['do'],
  message: string,
  conflicts: readonly Conflict[],
  alternative?: Step | string | false,
): HistoryFinding {
  const remedy = remedyFor(conflicts);
  if (action === 'warn' || isRequested(situation)) {
    const hint = `The migration tool may skip the change and leave the schema as it is.${repeatRisk(conflicts)} ${adviceIfRun(situation, remedy, conflicts)}`;
    return migrationsChanged('warn', message, hint);
  }
  const { line, recreatable, run } = situation;
  return migrationsChanged(
    'refuse',
    message,
    remedy,
    recreatable && {
      ...recreateStep([recreatable], run),
      to: 'delete the database with its data and start afresh',
      note: 'That helps only if its parent has not run these migrations.',
    },
    { ...recreateStep([line], run), when: 'Once you have made the database fit these files', to: 'accept them' },
    alternative,
  );
}

function repeatRisk(conflicts: readonly Conflict[]): string {
  if (conflicts.some(({ is }) => is === 'removed')) return ' If you renamed a file, the tool may run it again.';
  const isTimed = conflicts.some(({ is, ran }) => is === 'edited' && ran.knownBy === 'time');
  return isTimed ? ' A new `when` in the journal counts as an edit too, and a later one may run the file again.' : '';
}

/** Accepted files become the history, so `remedy` would then be another rewrite. */
function adviceIfRun(situation: Situation, remedy: string, conflicts: readonly Conflict[]): string {
  const exception = conflicts.some(({ is }) => is === 'removed')
    ? ' But first restore a removed file that the tool’s table still lists, or the tool may run nothing.'
    : '';
  const forward = `keep the files as they are, and put any missing change in a new migration.${exception}`;
  if (situation.isProtected) return `${remedy} If this run has already started the command, ${forward}`;
  if (!isRequested(situation)) return remedy;
  const risk = situation.obstacle === undefined ? ' Restoring them can rebuild the database and delete its data.' : '';
  return `After this run, ${forward}${risk}`;
}
