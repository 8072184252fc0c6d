/** The order of environments that `after` defines. */

import type { Policy, Soak } from '../model/config/policy.ts';
import type { PlannedSoak } from '../model/promotion/promotion.ts';
import { environmentPolicy, isProtected } from './policy.ts';

/** The environments that name this one in `after`. */
export const downstreamOf = ({ environments }: Policy, environment: string): string[] =>
  Object.keys(environments).filter((name) => environments[name]?.after?.environment === environment);

/** Who waits for a plan's soak in an environment. */
export function waitingFor(
  policy: Policy,
  plan: string,
  environment: string,
): Pick<PlannedSoak, 'for' | 'beyond' | 'unpushed' | 'longestFor'> {
  const next = downstreamOf(policy, environment);
  const beyond = next.flatMap((name) => allDownstreamOf(policy, name));
  const unpushed = next.filter((name) => !isPushed(policy, plan, name));
  const soakOf = (name: string): number => environmentPolicy(policy, name).after?.soakMs ?? 0;
  const [longest, ...others] = next.toSorted((one, other) => soakOf(other) - soakOf(one));
  const delaysOthers = longest !== undefined && others.some((name) => soakOf(name) < soakOf(longest));
  return {
    for: next,
    ...(beyond.length > 0 && { beyond }),
    ...(unpushed.length > 0 && { unpushed }),
    ...(delaysOthers && { longestFor: longest }),
  };
}

/** What a commit must pass in an upstream environment: the longest soak and every line that is asked of it. */
export function soakIn(policy: Policy, environment: string): Soak | undefined {
  const asked = downstreamOf(policy, environment).flatMap((name) => environmentPolicy(policy, name).after ?? []);
  if (asked.length === 0) return undefined;
  const verify = [...new Set(asked.flatMap((after) => after.verify))].sort();
  return { soakMs: Math.max(...asked.map(({ soakMs }) => soakMs)), verify };
}

/** Whether the environment has an upstream or a downstream environment. */
export const isInChain = (policy: Policy, environment: string): boolean =>
  environmentPolicy(policy, environment).after !== undefined || downstreamOf(policy, environment).length > 0;

/** Whether a push to the default branch applies the plan to the environment. */
export const isPushed = ({ plans }: Policy, plan: string, environment: string): boolean =>
  plans.some(({ name, events }) => name === plan && events.push.includes(environment));

/** Every environment that comes after this one, however far. */
export const allDownstreamOf = (policy: Policy, environment: string): string[] =>
  downstreamOf(policy, environment).flatMap((name) => [name, ...allDownstreamOf(policy, name)]);

/** The protected ones among an environment and those that come after it. */
export const protectedFrom = (policy: Policy, environment: string): string[] =>
  [environment, ...allDownstreamOf(policy, environment)].filter((name) => isProtected(policy, name));
