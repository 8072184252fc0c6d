import { everyProblem } from '../../../shared/errors/details.ts';
import type { Position, Problem } from '../../../shared/errors/error.ts';
import { orUndefined } from '../../../shared/errors/or-undefined.ts';
import type { RunReport } from '../../../shared/model/run/report.ts';
import { failedLines, isProblemOf } from '../../../shared/render/text/run/outcome.ts';
import type { CommandResult } from '../../queries/result.ts';
import { readPlanFile } from '../checkout/project/plan-file.ts';
import type { Findings } from '../output/markdown.ts';

/** Lists each problem of a result once. A failed line's problem gets the line's position in the plan file under `root`. */
export function collectFindings({ problem, document, report }: CommandResult, root: string): Findings {
  const { problems = problem ? everyProblem(problem) : [], warnings = [] } = document as Partial<
    Record<'problems' | 'warnings', readonly Problem[]>
  >;
  const failed = report ? failedLines(report) : [];
  if (!report || failed.length === 0) return { errors: problems, warnings };
  const positions = linePositions(root, report.plan);
  const ofLines = failed.flatMap((line) => {
    const at = positions.get(line.id);
    return line.problem
      ? [{ ...(at && { at }), ...line.problem, message: `Line ${line.id}: ${line.problem.message}` }]
      : [];
  });
  const general = problems.filter((each) => !failed.some((line) => isProblemOf(line, each)));
  return { errors: [...general, ...ofLines], warnings };
}

/** Empty unless the checkout has the very file that was run. A merge commit's may differ, or be invalid. */
function linePositions(root: string, { path, hash }: RunReport['plan']): ReadonlyMap<string, Position> {
  const plan = orUndefined(() => readPlanFile(root, path).plan);
  return new Map(plan?.hash === hash ? plan?.lines.map(({ id, at }) => [id, at]) : []);
}
