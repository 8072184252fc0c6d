import type { Policy } from '../../model/config/policy.ts';
import type { RunTarget } from '../../model/run/run.ts';
import { mainScope } from '../../plan/scope.ts';
import { isProtected, policyOf } from '../../policy/policy.ts';
import type { Ports } from '../../runtime/ports.ts';
import { storedPlans } from './stored-plans.ts';

type RunScope = Pick<RunTarget, 'repository' | 'environment' | 'scope'>;

/**
 * Whether a plan from this branch or pull request belongs in the default branch's scope, because the environment is
 * released after the merge. A branch that has applied resources of its own there keeps its scope, except in a protected
 * environment of an installation, whose secrets a plan must not give to unreviewed code.
 * @param plan the plan's name. One that the policy does not list has the default events.
 */
export async function plansDefaultScope(
  store: Pick<Ports, 'table' | 'objects'>,
  policy: Policy,
  { repository, environment, scope }: RunScope,
  plan: string,
  host: 'installation' | 'local',
): Promise<boolean> {
  const events = (policy.plans.find(({ name }) => name === plan) ?? policyOf().plans[0])?.events;
  if (scope === mainScope || events?.pullRequest.includes(environment)) return false;
  const guarded = isProtected(policy, environment);
  if (guarded && host === 'installation') return true;
  if (!guarded && !events?.push.includes(environment)) return false;
  const own = await storedPlans(store, { repository: repository.id, environment, scope });
  return !own.some(({ name, lines }) => name === plan && lines.length > 0);
}

/** The place of such a plan. Its commit stays the branch's. */
export const inDefaultScope = <T extends RunScope & { readonly pullRequest?: number | undefined }>({
  pullRequest: _own,
  ...place
}: T): Omit<T, 'pullRequest'> & Pick<RunTarget, 'scope' | 'branch'> => ({
  ...place,
  scope: mainScope,
  branch: place.repository.defaultBranch,
});
