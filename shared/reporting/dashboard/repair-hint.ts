import type { Problem } from '../../errors/error.ts';
import { findEffects } from '../../model/approval/effects-document.ts';
import type { Run } from '../../model/run/run.ts';
import type { Objects } from '../../ports/objects.ts';
import { commentFlags } from '../../render/text/comment-flags.ts';

const maxCommands = 3;

/** A checkbox acts on the row's commit. A line comment acts on the environment's own, so it can repair while that one soaks. */
export async function withRepairComment(objects: Objects, run: Run, problem: Problem): Promise<Problem> {
  const { purpose } = run.request;
  if (purpose.name !== 'dashboard-repair' || problem.code !== 'PROMOTION_PENDING') return problem;
  const lines = await findEffects(objects, purpose.request.digest);
  const flags = commentFlags({ environment: run.environment, plan: run.plan.path, amongPlans: true });
  const comments = lines.slice(0, maxCommands).map(({ id }) => `\`/lockkeeper reconcile ${id}${flags}\``);
  const more = lines.length > maxCommands ? ', and likewise for the other lines' : '';
  const now = `To repair the commit that ${run.environment} has now, comment ${comments.join(', then ')} on a merged pull request${more}.`;
  return { ...problem, hint: `${now} ${problem.hint?.replace(/^Select/, 'Otherwise, select') ?? ''}`.trim() };
}
