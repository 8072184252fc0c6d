import { detailsOf } from '../../errors/details.ts';
import { adviceOf, type Problem, withAdvice } from '../../errors/error.ts';
import { type Run, runScope } from '../../model/run/run.ts';
import { scopeOwner } from '../../plan/scope.ts';
import { scopeAddress } from '../../table/keys.ts';

/** Names the scope of a damaged item that is not the run's own. A step that names none would act on the run's. */
export function withScopeToRecover(run: Run, problem: Problem): Problem {
  const key = detailsOf(problem, 'RECEIPT_CORRUPT').scope;
  if (key === undefined || key === runScope(run)) return problem;
  const { repository, plan, environment, scope } = scopeAddress(key);
  const found = scopeOwner(scope);
  const owner = typeof found === 'object' ? found : { branch: run.repository.defaultBranch };
  const own = { environment, ...owner, plan: plan === run.plan.name ? undefined : plan };
  const how = repository === run.repository.id ? undefined : `in the repository with the id ${repository}`;
  const advice = adviceOf(problem).map((part) =>
    typeof part !== 'string' && part.verb === 'recover' ? { ...part, scope: own, how } : part,
  );
  return withAdvice(problem, ...advice);
}
