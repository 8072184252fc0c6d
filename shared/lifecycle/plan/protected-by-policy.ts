import type { Policy } from '../../model/config/policy.ts';
import type { RunSettings } from '../../model/run/run-settings.ts';
import { alwaysProtected, environmentsIn, isProtected } from '../../policy/policy.ts';

/** Tells the line jobs, which cannot read the policy, which environments it protects. */
export function protectedByPolicy(policy: Policy): RunSettings {
  const names = environmentsIn(policy).filter((name) => name !== alwaysProtected && isProtected(policy, name));
  return names.length === 0 ? {} : { protectedEnvironments: names };
}
