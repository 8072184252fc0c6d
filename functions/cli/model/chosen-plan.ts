import { defaultPlanPath } from '../../../shared/model/config/plan.ts';
import { planSpellings } from '../../../shared/plan/plan-path.ts';
import type { Selector } from './input.ts';

/** `--plan`, for a command that does not assume the default plan. */
export const chosenPlan = ({ plan, planGiven }: Pick<Selector, 'plan' | 'planGiven'>): string | undefined =>
  planGiven || !planSpellings(defaultPlanPath).includes(plan) ? plan : undefined;
