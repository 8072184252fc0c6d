import type { Policy } from '../model/config/policy.ts';
import { environmentPolicy } from './policy.ts';

/** Whether a plan that writes to these environments gets a ruling. */
export const hasRules = (policy: Policy, environments: readonly string[]): boolean =>
  environments.map((one) => environmentPolicy(policy, one)).some(({ rules, conftest }) => rules ?? conftest);

/** Whether one of these environments has a rule with `schema`. */
export const hasLossRule = (policy: Policy, environments: readonly string[]): boolean =>
  environments.some((one) => environmentPolicy(policy, one).rules?.some(({ match }) => match.schema));
