/** The part of a run's title that says how far the run got. */

import { isRemoval } from '../../../model/run/purpose/purpose.ts';
import type { LineReport, RunReport } from '../../../model/run/report.ts';
import { plain } from '../escape.ts';
import { count, deletedResources } from '../labels.ts';
import { isToolLine } from '../values-hint.ts';
import { leftOutCounts } from './left-out.ts';

/** The ledger has one entry for a whole stack. @param lines those whose entries are counted. */
function entryCount(entries: number, lines: readonly LineReport[]): string {
  const stacks = lines.filter(isToolLine).length;
  if (stacks === 0 || entries === 0) return count(entries, 'resource');
  return stacks === lines.length
    ? count(entries, 'stack')
    : count(entries, 'stack or resource', 'stacks and resources');
}

export const managedCount = ({ managed, lines }: RunReport): string => entryCount(managed, lines);

/** What a removal deleted. Undefined if nothing. Reports of 0.3.0 and earlier can only count lines. */
export function removedCount({ lines }: RunReport): string | undefined {
  const emptied = lines.filter(deletedResources);
  if (emptied.length === 0) return undefined;
  if (emptied.some(({ removed }) => removed === undefined)) return `the resources of ${count(emptied.length, 'line')}`;
  return entryCount(
    emptied.reduce((sum, { removed = 0 }) => sum + removed, 0),
    emptied,
  );
}

export const keptText = (report: RunReport): string => `${count(report.kept.length, 'resource')} kept`;

/** What a failed apply left behind. */
export function failureSummary(report: RunReport): string {
  if (report.lines.some(isHalfReplaced)) return 'deleted but not recreated';
  if (tally(report, 'rollback_failed') > 0) return 'rollback incomplete';
  if (report.onFailure === 'continue' || report.rollback) return continuedSummary(report);
  if (report.notUndone.length > 0) return notUndoneSummary(report);
  const applied = tally(report, 'applied');
  if (applied > 0) return `${count(applied, 'line')} still applied`;
  if (report.kept.length > 0) return keptText(report);
  const undone = tally(report, 'rolled_back');
  if (undone > 0) return `${count(undone, 'line')} rolled back`;
  return nothingApplied(report);
}

/** `notUndone` has one entry for a whole stack or command, so the summary gives no number if one of those ran. */
function notUndoneSummary({ lines, notUndone }: RunReport): string {
  const ran = lines.filter(({ status, earlier }) => status === 'applied' || status === 'failed' || earlier);
  const hasTool = ran.some((line) => isToolLine(line) || line.adapter === 'command');
  return `${hasTool ? 'changes' : count(notUndone.length, 'update')} not undone`;
}

/** A line that failed may have written a part of its changes. */
const nothingApplied = (report: RunReport): string =>
  tally(report, 'failed') > 0 ? 'nothing else applied' : 'no changes made';

/** With `on_failure: continue` and in a rollback, finished lines are meant to stay. */
function continuedSummary(report: RunReport): string {
  const applied = report.lines.filter(({ status, earlier }) => status === 'applied' || earlier).length;
  const done = applied === 0 ? nothingApplied(report) : `${count(applied, 'line')} applied`;
  return [done, ...leftOutCounts(report).slice(1)].join(', ');
}

/** Whether a replacement deleted the old resource but failed to create the new one. */
export const isHalfReplaced = ({ status, notes }: LineReport): boolean =>
  (status === 'failed' || status === 'rollback_failed') && notes?.['deleted'] !== undefined;

/** Summarizes what a run had applied before it ended early. */
export function appliedSummary(report: RunReport): string {
  const { stays = [] } = report;
  // An earlier round may have removed resources that this report does not list.
  if (isRemoval(report.kind) && report.stops !== undefined) return `${managedCount(report)} still managed`;
  if (stays.length > 0) return `${count(stays.length, 'resource')} already applied`;
  const written = report.lines.filter((line) =>
    ['applied', 'failed', 'rolled_back', 'rollback_failed', 'destroyed', 'destroy_failed', 'waiting'].includes(
      line.status,
    ),
  );
  if (written.length === 0) return 'no changes made';
  const applied = tally(report, 'applied');
  return applied > 0 ? `${count(applied, 'line')} already applied` : 'see line results';
}

/** Leaves out the lines that only wait for a manual step of another. */
export function waitingLines({ lines }: RunReport): LineReport[] {
  return lines.filter(
    ({ status, waitingFor, waitingOn }) => status === 'waiting' && !(waitingFor === 'confirmation' && waitingOn),
  );
}

/** Counts the waiting lines and names the event if they all wait for the same one. */
export function awaited(report: RunReport): string {
  const waiting = waitingLines(report);
  const events = new Set(waiting.map((line) => line.waitingFor));
  const [event] = events;
  const open = `${waiting.length} waiting`;
  if (waiting.length === 0) return 'not finished';
  return events.size === 1 && event !== undefined ? `${open} for ${plain(event, 40)}` : open;
}

export const tally = (report: RunReport, status: LineReport['status']): number =>
  report.lines.filter((line) => line.status === status).length;
