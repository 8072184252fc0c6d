/** What counts as a failed line, and whether the rest of its run goes on. See docs/guides/rollback.md#choose-what-a-failed-run-does. */

import type { Code } from '../../errors/codes.ts';
import type { Problem } from '../../errors/error.ts';
import { appliesPlan } from './purpose/purpose.ts';
import type { LineReport, LineStatus, RunReport } from './report.ts';
import type { Run } from './run.ts';

interface LineOutcome {
  readonly status: LineStatus;
  readonly problem?: Problem;
}

/** Whether the run is an apply of a plan with `on_failure: continue`. */
export const continuesOnFailure = ({ kind, settings }: Pick<Run, 'kind' | 'settings'>): boolean =>
  settings.onFailure === 'continue' && appliesPlan(kind);

const failing: ReadonlySet<LineStatus> = new Set(['failed', 'blocked', 'error', 'rollback_failed', 'destroy_failed']);

const failuresWithoutRollback: ReadonlySet<Code> = new Set(['EXTERNAL_FAILED', 'REDEPLOY_FAILED', 'WAIT_TIMEOUT']);

export const hasFailed = ({ status, problem }: LineOutcome): boolean =>
  failing.has(status) || (problem !== undefined && failuresWithoutRollback.has(problem.code));

/** The line did not run, because a line that it depends on failed. */
export const isHeldByDependency = ({ status, problem }: LineOutcome): boolean =>
  problem?.code === 'DEPENDENCY_BLOCKED' && (status === 'skipped' || status === 'blocked');

/** The line failed or depends on one that did. */
export const isLeftOut = (line: LineOutcome): boolean => hasFailed(line) || isHeldByDependency(line);

/** The lines that a run with `on_failure: continue` goes on without. Both lists are empty for any other run. */
export function leftOutLines({ onFailure, lines }: Pick<RunReport, 'onFailure' | 'lines'>): {
  readonly failed: readonly LineReport[];
  readonly held: readonly LineReport[];
} {
  const all = onFailure === 'continue' ? lines.filter(isLeftOut) : [];
  return { failed: all.filter((line) => !isHeldByDependency(line)), held: all.filter(isHeldByDependency) };
}

/** A line has failed, and the run waits so that others can finish. It will end as failed. */
export const hasFailedButWaits = (report: Pick<RunReport, 'status' | 'onFailure' | 'lines'>): boolean =>
  report.status === 'partial' && leftOutLines(report).failed.some(({ problem }) => problem !== undefined);

/** The first line with a problem of its own, or else the first that a dependency blocked. */
export const firstCause = <T>(lines: readonly T[], problemOf: (line: T) => Problem | undefined): T | undefined =>
  lines.filter(problemOf).find((line) => problemOf(line)?.code !== 'DEPENDENCY_BLOCKED') ?? lines.find(problemOf);
