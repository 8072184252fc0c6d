import { shellQuote } from '../../text/shell-quote.ts';
import { defaultPlanPath } from '../config/plan.ts';
import type { Run } from './run.ts';
import { scopeFlagsOf } from './suggested-commands.ts';

/** A line of a plan, by the plan's name. */
export interface PlanLineRef {
  readonly plan: string;
  readonly line: string;
}

/** The command that transfers a line's resources between two plans of the run's environment and scope. */
export function moveCommand(
  from: PlanLineRef,
  to: PlanLineRef,
  run: Pick<Run, 'environment' | 'pullRequest' | 'branch' | 'plan'>,
): string {
  const renamed = to.line === from.line ? '' : ` --as ${shellQuote(to.line)}`;
  return `lockkeeper resource move ${shellQuote(from.line)} --to ${shellQuote(to.plan)}${renamed}${flagsForPlan(run, from.plan)}`;
}

/** The flags that select another plan, by name or path, in the run's environment and scope. */
export const flagsForPlan = (run: Pick<Run, 'environment' | 'pullRequest' | 'branch'>, plan: string): string =>
  `${scopeFlagsOf({ ...run, plan: { name: 'main', path: defaultPlanPath } })} --plan ${shellQuote(plan)}`;
