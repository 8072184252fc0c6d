/** A run that needs approval writes nothing while any line is blocked, so several edited lines must be reconciled in one run. */

import { detailsOf } from '../../errors/details.ts';
import type { Problem } from '../../errors/error.ts';
import { traitsOf } from '../../model/run/purpose-traits.ts';
import type { RunReport } from '../../model/run/report.ts';
import type { Run } from '../../model/run/run.ts';
import { scopeFlagsOf } from '../../model/run/suggested-commands.ts';
import { linesBlockedByDrift } from '../../render/github/check-actions.ts';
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
  const command = `\`lockkeeper apply --reconcile${scopeFlagsOf(run)}\``;
  const advice = `${command}, or Reconcile on an installation’s check. Both overwrite the edits in ${listed(lines, 'and')}, which block each other`;
  const advised = <T extends { readonly problem?: Problem }>(part: T): T => {
    const single = part.problem && detailsOf(part.problem, 'DRIFT_CHANGED').ways?.['reconcile'];
    const hint = single && part.problem?.hint?.replace(`\`${single}\``, () => advice);
    return hint ? { ...part, problem: { ...part.problem, hint } } : part;
  };
  return { ...advised(report), lines: report.lines.map(advised) };
}
