import type { Step } from '../../errors/advice.ts';
import { adviceOf, type Problem, withAdvice } from '../../errors/error.ts';
import { findEffects } from '../../model/approval/effects-document.ts';
import type { Run } from '../../model/run/run.ts';
import type { Objects } from '../../ports/objects.ts';

const maxCommands = 3;

/** A checkbox acts on the row's commit. A line comment acts on the environment's own, so it can repair while that one soaks. */
export async function withRepairComment(objects: Objects, run: Run, problem: Problem): Promise<Problem> {
  const { purpose } = run.request;
  if (purpose.name !== 'dashboard-repair' || problem.code !== 'PROMOTION_PENDING') return problem;
  const lines = await findEffects(objects, purpose.request.digest);
  const steps = lines.slice(0, maxCommands).map(
    ({ id }): Step => ({
      verb: 'reconcile',
      line: id,
      to: `repair ${id} from the commit that ${run.environment} has now`,
    }),
  );
  const more = lines.length > maxCommands && 'The other lines can be repaired like these.';
  return withAdvice(problem, ...adviceOf(problem), more, ...steps);
}
