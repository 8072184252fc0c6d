import { detailsOf } from '../../../errors/details.ts';
import type { Problem } from '../../../errors/error.ts';
import { isStoppedByChecks } from '../../../model/run/check-wait.ts';
import { isWithheld } from '../../../model/run/preview-state.ts';
import { isReadOnly } from '../../../model/run/purpose/purpose.ts';
import { hasHeldBackChanges, type LineReport, type RunReport } from '../../../model/run/report.ts';
import { blockingFreeze, windowTitle } from '../approval/approval-text.ts';
import { plain } from '../escape.ts';
import { count, statusStyles } from '../labels.ts';
import { type ChangeType, countByChangeType, lineChanges, plannedChanges } from '../planned-changes.ts';
import type { ShownReport } from '../shown-report.ts';
import { leftOutCounts } from './left-out.ts';
import { withheldTitle } from './preview-state.ts';
import {
  appliedSummary,
  awaited,
  failureSummary,
  keptText,
  managedCount,
  removedCount,
  tally,
} from './progress-summary.ts';
import { settledPosition } from './promotion.ts';
import { rolledBackTitle } from './rollback-text.ts';

/** A one-line summary of a run. `title` has at most ten words and no user text except line ids. */
export interface Outcome {
  readonly glyph: '✅' | '⏳' | '❌' | '⛔' | '⏭️' | '🗑️' | '🔎';
  readonly title: string;
}

/** Summarizes a run. Says that nothing changed only if no line could have made a change. */
export function outcomeOf(report: ShownReport): Outcome {
  const settled = settledPosition(report);
  if (settled?.is === 'contained') return { glyph: '✅', title: `Released with ${settled.release.slice(0, 7)}` };
  if (settled) return { glyph: '⏭️', title: 'Withdrawn by a force push' };
  const { glyph, title } = report.started ? startedOutcome(report) : outcomeOfStatus(report);
  if (report.promotion?.verifies !== undefined) return { glyph, title: verificationTitle(report) ?? title };
  return { glyph, title: report.selection ? `${title} (partial release)` : title };
}

/** What a finished release did, such as `2 created`. */
export const releasedText = (report: RunReport): string =>
  `${appliedText(report) ?? 'no changes'}${report.selection ? ' (partial release)' : ''}`;

function startedOutcome(report: RunReport): Outcome {
  const removal = labelOf(report);
  const doing = removal ? `${removal} in progress` : report.decisions?.length ? 'Approved, applying' : 'Applying';
  return { glyph: '⏳', title: `${doing}: ${[plannedText(report), ...leftOutCounts(report)].join(', ')}` };
}

/** How a run ended early, without what it had applied by then. */
function earlyEnd(report: RunReport): Outcome | undefined {
  const { status, problem } = report;
  if (status === 'superseded') return { glyph: '⏭️', title: ofKind(report, 'Superseded') };
  if (status === 'stale' && problem?.code === 'TICK_STALE')
    return { glyph: '⏭️', title: 'Dashboard request out of date' };
  if (status === 'stale') {
    const { waiting, live } = detailsOf(problem, 'STALE');
    const title = live ? 'Commit already live' : `Newer commit ${waiting ? 'is waiting' : 'already applied'}`;
    return { glyph: '⏭️', title };
  }
  if (status === 'rejected') return { glyph: '⛔', title: ofKind(report, 'Rejected') };
  if (status === 'cancelled') return { glyph: '⛔', title: ofKind(report, 'Cancelled') };
  if (status === 'expired') return { glyph: '⏭️', title: ofKind(report, expiryTitle(report)) };
  if (isDenied(report)) return { glyph: '⛔', title: ofKind(report, 'Denied by a rule') };
  if (isStoppedByChecks(problem)) return { glyph: '⛔', title: 'Checks did not pass' };
  return isUnapproved(report) ? { glyph: '⛔', title: 'Refused without approval' } : undefined;
}

const isDenied = ({ status, problem }: RunReport): boolean => status === 'failed' && problem?.code === 'RULE_DENIED';

const failedTitle = (report: RunReport): string => `${labelOf(report) ?? 'Apply'} failed${cause(report)}`;

/** A stopped run's title for later readers. It leaves out what the run left behind, which may be gone by now. */
export function endingOf(report: RunReport): string {
  const hasFailed = report.status === 'failed' && report.kind === 'apply' && report.promotion?.verifies === undefined;
  const isHeldBack = report.problem?.code === 'PROMOTION_PENDING';
  return earlyEnd(report)?.title ?? (hasFailed && !isHeldBack ? failedTitle(report) : outcomeOf(report).title);
}

function outcomeOfStatus(report: RunReport): Outcome {
  const { status, kind } = report;
  if (status === 'stale' && kind === 'plan') return { glyph: '⏭️', title: 'No merge result to plan' };
  if (isDenied(report) && kind === 'plan') return { glyph: '⛔', title: `Denied by a rule: ${plannedText(report)}` };
  if (status === 'fenced-out') return { glyph: '❌', title: 'Lease lost, another run took over' };
  if (status === 'awaiting')
    return {
      glyph: '⏳',
      title: `${waitingTitle(report)}: ${[plannedText(report), ...leftOutCounts(report)].join(', ')}`,
    };
  const ended = earlyEnd(report);
  if (ended) return { ...ended, title: `${ended.title}, ${appliedSummary(report)}` };
  if (isWithheld(report.previewState) && (status === 'skipped' || status === 'complete'))
    return {
      glyph: report.previewState.planError ? '❌' : report.previewState.state === 'queued' ? '⏳' : '⏭️',
      title: withheldTitle(report.previewState, report),
    };
  const { upstream, stopped } = detailsOf(report.problem, 'PROMOTION_PENDING');
  if (stopped && upstream) return { glyph: '⛔', title: `Not promoted: did not pass ${plain(upstream, 60)}` };
  if (report.problem?.code === 'PROMOTION_PENDING')
    return { glyph: status === 'skipped' ? '⏳' : '⛔', title: 'Not promoted yet' };
  if (status === 'skipped') return { glyph: '⏭️', title: 'No preview' };
  const byKind = {
    plan: planOutcome,
    apply: applyOutcome,
    destroy: destroyOutcome,
    prune: pruneOutcome,
    drift: scanOutcome,
    recover: recoverOutcome,
  };
  return byKind[kind](report);
}

const waitingTitle = (report: RunReport): string =>
  windowTitle(report) ?? (blockingFreeze(report) ? 'Approved, but frozen' : ofKind(report, 'Waiting for approval'));

function verificationTitle(report: RunReport): string | undefined {
  if (report.status === 'failed') return `Verification failed${cause(report)}`;
  return report.status === 'complete' ? 'Verified' : undefined;
}

function expiryTitle({ problem, decisions = [] }: RunReport): string {
  if (problem?.code === 'FROZEN') return 'Expired during a freeze';
  if (problem?.code === 'EXPIRED') return 'Expired before finishing';
  return `Expired without ${decisions.length > 0 ? 'enough approvals' : 'approval'}`;
}

/** Whether the run failed because it lacked approval. */
export const isUnapproved = (report: RunReport): boolean =>
  report.status === 'failed' && report.problem?.code === 'ENV_NOT_APPROVED';

export const waitsForManualStep = (report: RunReport): boolean =>
  report.status === 'partial' && report.lines.some((line) => line.manual !== undefined);

/** Manual steps can be confirmed only while the run is paused. */
export const acceptsConfirmation = ({ kind, status }: RunReport): boolean => !isReadOnly(kind) && status === 'partial';

/**
 * Failed or blocked lines, excluding those that are only blocked by a dependency. A run can also fail because a line was
 * skipped, as when the build that it waited for failed.
 */
export function failedLines(report: RunReport): readonly LineReport[] {
  const own = report.lines.filter(({ problem }) => problem?.code !== 'DEPENDENCY_BLOCKED');
  const bad = own.filter(({ status }) => statusStyles[status].tone === 'bad');
  if (bad.length > 0 || report.status !== 'failed' || report.problem) return bad;
  return own.filter(({ status, problem }) => status === 'skipped' && problem);
}

export const isProblemOf = ({ problem }: LineReport, { code, message }: Problem): boolean =>
  problem?.code === code && problem.message === message;

/** The label for a run that removes resources, or undefined for other runs. */
export function removalOf(
  report: Pick<RunReport, 'kind' | 'undoes' | 'forgets' | 'movesTo'>,
): 'Undo' | 'Destroy' | 'Prune' | 'Forget' | 'Move' | undefined {
  const { kind, undoes, forgets, movesTo } = report;
  if (forgets || movesTo !== undefined) return forgets ? 'Forget' : 'Move';
  if (undoes !== undefined) return 'Undo';
  if (kind === 'destroy') return 'Destroy';
  return kind === 'prune' ? 'Prune' : undefined;
}

const labelOf = (report: RunReport): string | undefined => (report.rollback ? 'Rollback' : removalOf(report));

/** What the run does to resources, as in `nothing is deleted`. */
export const effectOf = (report: RunReport): string =>
  report.forgets ? 'forgotten' : report.movesTo !== undefined ? 'moved' : removalOf(report) ? 'deleted' : 'applied';

/** Prefixes a title with the kind of removal, as in `Destroy rejected`. */
function ofKind(report: RunReport, words: string): string {
  const removal = labelOf(report);
  return removal === undefined ? words : `${removal} ${words[0]?.toLowerCase()}${words.slice(1)}`;
}

const changeCountLabels: Readonly<Record<ChangeType, (n: number) => string>> = {
  delete: (n) => `${n} to delete`,
  replace: (n) => `${n} to replace`,
  forget: (n) => `${n} to forget`,
  adopt: (n) => `${n} to adopt`,
  import: (n) => `${n} to import`,
  update: (n) => `${n} to update`,
  move: (n) => `${n} to move`,
  create: (n) => `${n} to create`,
  run: (n) => `${n} to run`,
  todo: (n) => count(n, 'manual step'),
};

/** Counts the planned changes by resource, since one line can change several. */
export function plannedText(report: RunReport): string {
  const counts = countByChangeType(plannedChanges(report)).map(([type, n]) => changeCountLabels[type](n));
  return [...counts, ...pendingLinesText(report)].join(', ') || 'no changes';
}

/** Counts the lines whose changes are not known yet. */
function pendingLinesText({ lines }: RunReport): string[] {
  const n = lines.filter((line) => line.status === 'pending' && lineChanges(line).length === 0).length;
  return n > 0 ? [`${count(n, 'line')} pending`] : [];
}

function unchangedTitle({ lines }: RunReport): string {
  const held = lines.filter(hasHeldBackChanges).length;
  if (held > 0) return `Accepted drift holds back the changes of ${count(held, 'line')}`;
  return lines.length === 0
    ? 'Nothing to change: no line applies to this environment'
    : `Nothing to change in ${count(lines.length, 'line')}`;
}

const incompleteText = (report: RunReport): string =>
  [
    ...countByChangeType(plannedChanges(report)).map(([type, n]) => changeCountLabels[type](n)),
    `${count(report.incomplete?.length ?? 0, 'line')} not fully known`,
  ].join(', ');

function planOutcome(report: RunReport): Outcome {
  const plan = report.rollback ? 'Dry run' : 'Plan';
  if (report.status === 'failed') return { glyph: '❌', title: `${plan} failed${cause(report)}` };
  if (report.incomplete) return { glyph: '⏳', title: `Incomplete plan: ${incompleteText(report)}` };
  const hasChanges = report.lines.some((line) => line.status !== 'unchanged');
  if (!hasChanges) return { glyph: '🔎', title: unchangedTitle(report) };
  const left = report.lines.flatMap(({ changes }) => changes).filter(({ kind }) => kind === 'unchanged').length;
  const would = [
    ...countByChangeType(plannedChanges(report)).map(([type, n]) => changeCountLabels[type](n)),
    ...(left > 0 ? [`${left} unchanged`] : []),
  ];
  const open = pendingLinesText(report);
  return {
    glyph: '🔎',
    title:
      would.length === 0 ? open.join('') || 'Nothing to change' : [`${plan}: ${would.join(', ')}`, ...open].join(', '),
  };
}

/** An incomplete scan is reported as failed, regardless of what it found. */
function scanOutcome(report: RunReport): Outcome {
  if (report.status === 'failed') return { glyph: '❌', title: `Drift scan failed${cause(report)}` };
  const drifted = report.drift.filter(
    ({ kind, accepted }) => (kind === 'changed' || kind === 'missing') && !accepted,
  ).length;
  return {
    glyph: '🔎',
    title:
      drifted === 0 ? `No drift in ${count(report.lines.length, 'line')}` : `${count(drifted, 'resource')} drifted`,
  };
}

function applyOutcome(report: RunReport): Outcome {
  const applied = tally(report, 'applied');
  if (report.status === 'failed') return { glyph: '❌', title: `${failedTitle(report)}, ${failureSummary(report)}` };
  if (report.status === 'partial')
    return {
      glyph: '⏳',
      title: `${applied === 0 ? 'Nothing new applied' : `Applied: ${appliedText(report)}`}, ${[awaited(report), ...leftOutCounts(report)].join(', ')}`,
    };
  const done = appliedText(report);
  if (report.rollback) return { glyph: '✅', title: rolledBackTitle(report, done) };
  return { glyph: '✅', title: done === undefined ? unchangedTitle(report) : `Applied: ${done}` };
}

const appliedWords: Readonly<Record<ChangeType, string>> = {
  delete: 'deleted',
  replace: 'replaced',
  forget: 'forgotten',
  adopt: 'adopted',
  import: 'imported',
  update: 'updated',
  move: 'moved',
  create: 'created',
  run: 'run',
  todo: 'confirmed',
};

/** Counts by resource, since one line can change many. Undefined if no line was applied. */
function appliedText({ lines }: RunReport): string | undefined {
  const applied = lines.filter(({ status }) => status === 'applied');
  const earlier = lines.flatMap((line) => line.earlier ?? []).length;
  // Such as a manual step, or a write that a crashed worker had finished.
  const others = applied.filter((line) => lineChanges(line).length === 0).length;
  const counts = [
    ...countByChangeType(plannedChanges({ lines: applied })).map(([type, n]) => `${n} ${appliedWords[type]}`),
    ...(others > 0 ? [`${count(others, 'line')} done`] : []),
    ...(earlier > 0 ? [`${earlier} earlier in this run`] : []),
  ];
  return counts.join(', ') || undefined;
}

function destroyOutcome(report: RunReport): Outcome {
  const left = `${managedCount(report)} still managed`;
  if (report.status === 'failed') return { glyph: '❌', title: `Removal failed${cause(report)}, ${left}` };
  if (report.status === 'partial') return { glyph: '⏳', title: `Removal not finished, ${left}` };
  const removed = removedCount(report);
  if (!removed && report.warnings.some(({ code }) => code === 'STATE_MISSING'))
    return { glyph: '⏭️', title: 'No state found' };
  if (!removed && report.kept.length === 0) return { glyph: '🗑️', title: 'Nothing to remove' };
  const alone = report.kept.length > 0 ? `, ${keptText(report)}` : '';
  return { glyph: '🗑️', title: `${removed ? `Removed ${removed}` : 'Nothing removed'}${alone}` };
}

function unfinishedRemoval(report: RunReport): Outcome {
  const waiting = tally(report, 'waiting') > 0 ? `, ${awaited(report)}` : '';
  return { glyph: '⏳', title: `${removalOf(report)} not finished${waiting}` };
}

function undoOutcome(report: RunReport): Outcome {
  if (report.status === 'failed') return { glyph: '❌', title: `Undo failed${cause(report)}` };
  if (report.status === 'partial') return unfinishedRemoval(report);
  if (report.restores) return restoreOutcome(report);
  const undone = removedCount(report);
  const left = report.notUndone.length;
  if (!undone && left === 0) return { glyph: '🗑️', title: 'Nothing to undo' };
  const removed = undone ? `Undo removed ${undone}` : 'Nothing removed';
  return { glyph: '🗑️', title: left === 0 ? removed : `${removed}, ${count(left, 'update')} not undone` };
}

function restoreOutcome(report: RunReport): Outcome {
  const { lines, notUndone } = report;
  const restored = lines.filter(({ notes }) => notes?.['restored'] !== undefined).length;
  const removed = removedCount(report);
  const parts = [
    restored === 0 ? 'Nothing restored' : `Restored values in ${count(restored, 'line')}`,
    ...(removed ? [`removed ${removed}`] : []),
    ...(notUndone.length > 0 ? [`${count(notUndone.length, 'update')} not undone`] : []),
  ];
  return { glyph: '✅', title: parts.join(', ') };
}

function pruneOutcome(report: RunReport): Outcome {
  if (report.undoes !== undefined) return undoOutcome(report);
  if (report.status === 'failed') return { glyph: '❌', title: `${removalOf(report)} failed${cause(report)}` };
  if (report.status === 'partial') return unfinishedRemoval(report);
  if (report.forgets || report.movesTo !== undefined) return handoverOutcome(report);
  const pruned = removedCount(report);
  if (report.lines.length === 0 && report.drift.length > 0)
    return { glyph: '🔎', title: `Would remove ${count(report.drift.length, 'orphan')}` };
  if (!pruned && report.kept.length > 0)
    return { glyph: '🗑️', title: 'Orphans dropped from the ledger; nothing was deleted' };
  return { glyph: '🗑️', title: pruned ? `Pruned ${pruned}` : 'No orphans to remove' };
}

function handoverOutcome(report: RunReport): Outcome {
  if (report.movesTo === report.plan.name && report.lines.length === 0)
    return { glyph: '✅', title: 'Resources moved here from another plan' };
  const lines = tally(report, 'destroyed');
  const where = report.movesTo === undefined ? '' : ` to plan ${plain(report.movesTo, 60)}`;
  return {
    glyph: '✅',
    title:
      lines === 0
        ? `Nothing ${effectOf(report)}`
        : `${count(lines, 'line')} ${effectOf(report)}${where}, nothing deleted`,
  };
}

function recoverOutcome(report: RunReport): Outcome {
  if (report.status === 'failed' || !report.recovery)
    return { glyph: '❌', title: `Recovery failed${cause(report)}, ledger may be incomplete` };
  const { dry, lines } = report.recovery;
  const restored = lines.filter(({ does }) => does === 'restore').length;
  if (restored === 0 && report.recovery.head === 'keep') {
    const damaged = [report.recovery.lease && 'lease', report.recovery.skipped.length > 0 && 'receipt']
      .filter(Boolean)
      .join(' and ');
    if (damaged === '') return { glyph: '✅', title: 'Nothing to recover' };
    return { glyph: dry ? '🔎' : '✅', title: `${dry ? 'Would replace' : 'Replaced'} the damaged ${damaged}` };
  }
  const title = `${dry ? 'Would restore' : 'Restored'} ${count(restored, 'line')}, ${dry ? 'keep' : 'kept'} ${lines.length - restored}`;
  return { glyph: dry ? '🔎' : '✅', title };
}

/** Names the failed line, the number of failed lines, or the run's error code. */
function cause(report: RunReport): string {
  const bad = failedLines(report);
  const [first] = bad;
  if (bad.length > 1) return ` in ${bad.length} lines`;
  if (first) return ` at ${plain(first.id, 60)}${first.problem ? ` (${first.problem.code})` : ''}`;
  return report.problem ? `: ${report.problem.code}` : '';
}
