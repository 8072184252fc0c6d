import { type PlanLocation, readPlanLines } from '../../engine/plan-file/plan-lines.ts';
import { type Problem, problemOf } from '../../errors/error.ts';
import { endsTheRun, type LoadedPlan } from '../../lifecycle/plan/load-plan.ts';
import type { Policy } from '../../model/config/policy.ts';
import { isPushed } from '../../policy/promotion.ts';
import { verifyLineProblems } from '../../policy/verify-rules.ts';
import type { Ports } from '../../runtime/ports.ts';

/** Why the plan cannot run its environment's `verify` lines. Reads other plans only if it has to. */
export async function verifyProblems(ports: Ports, run: PlanLocation, loaded: LoadedPlan): Promise<Problem[]> {
  const own = { name: run.environment, lines: [...loaded.lines, ...(loaded.leftOut ?? [])] };
  if (verifyLineProblems(ports, loaded.policy, own, () => false).length === 0) return [];
  const others = await linesOfOtherPlans(ports, run, loaded.policy);
  return verifyLineProblems(ports, loaded.policy, own, (id) => others.includes(id));
}

async function linesOfOtherPlans(ports: Ports, run: PlanLocation, policy: Policy): Promise<string[]> {
  const ids: string[] = [];
  for (const { name, path } of policy.plans) {
    if (name === run.plan.name || !isPushed(policy, name, run.environment)) continue;
    try {
      ids.push(...(await readPlanLines(ports, { ...run, plan: { name, path } })).lines.map(({ id }) => id));
    } catch (error) {
      // A missing or invalid plan has no lines. Its own run reports that.
      if (!endsTheRun(problemOf(error))) throw error;
    }
  }
  return ids;
}
