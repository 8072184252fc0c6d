import { detailsOf, lineOfProblem } from '../../errors/details.ts';
import type { Problem } from '../../errors/error.ts';
import type { RunLine } from '../../model/run/lines/run-line.ts';
import { isHeldByDependency } from '../../model/run/on-failure.ts';

/** The id of the line whose failure kept this one from running, or its own id if it failed itself. */
export function failedLineBehind({ spec, result }: RunLine): string {
  if (!result?.problem || !isHeldByDependency(result)) return spec.id;
  return detailsOf(result.problem, 'DEPENDENCY_BLOCKED').failed ?? lineOfProblem(result.problem) ?? spec.id;
}

/** Why a line is skipped in a run that continues after a failure. Names the line to fix, however far away it is. */
export function skippedAfter(dependency: RunLine): Problem {
  const failed = failedLineBehind(dependency);
  const { id, redeploy } = dependency.spec;
  const [line, what] = redeploy ? [redeploy.lines[0] ?? id, 'the deployment of line'] : [id, 'line'];
  const why = failed === id ? 'failed' : `cannot run because line ${failed} failed`;
  const message = `This line depends on ${what} ${line}, which ${why}.`;
  return { code: 'DEPENDENCY_BLOCKED', message, details: { line, failed } };
}
