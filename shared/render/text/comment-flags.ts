import { defaultPlanPath } from '../../model/config/plan.ts';
import { shellQuote } from '../../text/shell-quote.ts';

/** What a suggested comment is about. */
export interface CommentScope {
  /** Left out if the comment can reach only one. */
  readonly environment?: string | undefined;
  /** The plan's path. */
  readonly plan?: string | undefined;
  /** False only if the repository is known to have one plan. */
  readonly amongPlans: boolean;
}

/** A comment that names a line, or prunes, acts on every plan and environment that it can reach. These flags keep it to one. */
export function commentFlags({ environment, plan, amongPlans }: CommentScope): string {
  const namesPlan = plan !== undefined && (amongPlans || plan !== defaultPlanPath);
  return `${environment === undefined ? '' : ` --env ${shellQuote(environment)}`}${namesPlan ? ` --plan ${shellQuote(plan)}` : ''}`;
}
