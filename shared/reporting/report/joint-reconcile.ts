/** A run that needs approval writes nothing while any line is blocked, so several edited lines must be reconciled in one run. */

import type { Step } from '../../errors/advice.ts';
import type { Problem } from '../../errors/error.ts';
import { traitsOf } from '../../model/run/purpose/purpose-traits.ts';
import type { RunReport } from '../../model/run/report.ts';
import type { Run } from '../../model/run/run.ts';
import { linesBlockedByDrift } from '../../render/github/check.ts';
import { listed } from '../../text/quoted.ts';

/** The lines that drift has blocked, and those that the run was asked to reconcile but has not applied. */
export function linesToReconcile(run: Run, report: RunReport): string[] {
  const blocked = linesBlockedByDrift(report);
  const { reconcile } = run.request.options;
  if (blocked.length === 0 || !Array.isArray(reconcile)) return blocked;
  const isLeft = ({ id, status }: RunReport['lines'][number]): boolean =>
    blocked.includes(id) || (reconcile.includes(id) && status !== 'applied' && status !== 'unchanged');
  return report.lines.filter(isLeft).map(({ id }) => id);
}

/** Replaces the advice to reconcile one line, where another line would block that run. */
export function withJointReconcile(report: RunReport, run: Run): RunReport {
  // After a rollback, an apply would release the faulty commit.
  if (!run.settings.protects?.length || traitsOf(run).appliesReleased) return report;
  const lines = linesToReconcile(run, report);
  if (lines.length < 2) return report;
  const to = `overwrite the edits in ${listed(lines, 'and')}, which block each other`;
  const joint = (step: Step): Step =>
    step.verb === 'reconcile' ? { verb: 'reconcile-all', scope: step.scope, to } : step;
  const rewritten = <T extends { readonly problem?: Problem }>(part: T): T =>
    part.problem?.code === 'DRIFT_CHANGED' && part.problem.next
      ? { ...part, problem: { ...part.problem, next: part.problem.next.map(joint) } }
      : part;
  return { ...rewritten(report), lines: report.lines.map(rewritten) };
}
