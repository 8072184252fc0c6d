import { adviceOf, type Problem, withAdvice } from '../../errors/error.ts';
import { isHeldBack } from '../../model/promotion/promotion.ts';
import { runScope } from '../../model/run/run.ts';
import { mainScope } from '../../plan/scope.ts';
import type { Table } from '../../ports/table.ts';
import { holdStep } from '../../render/text/approval/hold-commands.ts';
import { recentRuns } from '../../store/runs/latest-runs.ts';

/** Suggests a hold if a rejection found no request. The user may mean an expired one, or a commit that is still waiting for promotion. */
export async function withHoldHint(table: Table, repository: string, problem: Problem): Promise<Problem> {
  if (problem.code !== 'QUESTION_UNKNOWN') return problem;
  const releases = (await recentRuns(table, repository)).filter(
    ({ scope, request }) => scope === mainScope && (request.intent === 'follow' || request.intent === 'apply'),
  );
  const newest = [...Map.groupBy(releases, runScope).values()].flatMap((runs) => runs.slice(0, 1));
  const waiting = [
    ...new Set(
      newest.filter((run) => isHeldBack(run) || run.outcome === 'expired').map(({ environment }) => environment),
    ),
  ].sort();
  if (waiting.length === 0) return problem;
  return withAdvice(problem, ...adviceOf(problem), ...waiting.map(holdStep));
}
