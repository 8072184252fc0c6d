import type { Policy } from '../../../shared/model/config/policy.ts';
import { planWithPath } from '../../../shared/plan/plan-path.ts';
import { policyPath } from '../../../shared/policy/policy-file.ts';
import { readPolicy } from '../../../shared/policy/read.ts';
import { git } from './git.ts';
import { pathInRepository } from './pushed.ts';

/** Looks up a plan file's name in the policy of the last fetched default branch, then of HEAD. For reads only: writes use the current policy. */
export async function findPlanName(root: string, cwd: string, plan: string): Promise<string> {
  const path = pathInRepository(root, cwd, plan);
  for (const policy of await committedPolicies(root)) {
    const found = planWithPath(policy.plans, path);
    if (found) return found.name;
  }
  return defaultPlanName;
}

/** Returns an empty list if no committed policy is valid. */
export const configuredPlans = async (root: string): Promise<Policy['plans']> => (await committedPolicies(root))[0]?.plans ?? [];

async function committedPolicies(root: string): Promise<Policy[]> {
  const shown = await Promise.all(['refs/remotes/origin/HEAD', 'HEAD'].map((commit) => git(root, 'show', `${commit}:${policyPath}`)));
  return shown.flatMap((one) => (one.ok ? (readPolicy(one.text, policyPath).policy ?? []) : []));
}

/** The plan name used locally, and wherever lockkeeper.yaml gives none. */
export const defaultPlanName = 'main';
