import { type Problem, problemOf } from '../../../../shared/errors/error.ts';
import type { Policy } from '../../../../shared/model/config/policy.ts';
import { gitCodeHost } from '../../../../shared/platform/git/code-host.ts';
import { policyOf } from '../../../../shared/policy/policy.ts';
import type { Repository } from '../../../../shared/ports/code-host.ts';
import { fetchPolicyText, parsePolicyText } from '../../../../shared/store/repositories/load-policy.ts';
import { committedPolicies } from './plan-name.ts';
import { repositoryRoot } from './project-folder.ts';

/**
 * The default branch's policy as this clone has it, for display only. Falls back to that of HEAD, as in a shallow
 * clone of another branch, and then to the defaults. Needs no network and never throws.
 */
export async function knownPolicy(cwd: string, repository: Repository): Promise<Policy> {
  const root = repositoryRoot(cwd);
  const policy = await fetchPolicyText({ codeHost: gitCodeHost(root) }, repository)
    .then((text) => (text === undefined ? undefined : parsePolicyText({}, text)))
    .catch(() => undefined);
  return policy ?? (await committedPolicies(root))[0] ?? policyOf();
}

/** Why that policy is invalid, which blocks every apply. Empty if it is valid or this clone cannot read it. */
export async function knownPolicyProblems(cwd: string, repository: Repository): Promise<Problem[]> {
  try {
    parsePolicyText({}, await fetchPolicyText({ codeHost: gitCodeHost(repositoryRoot(cwd)) }, repository));
    return [];
  } catch (error) {
    return [problemOf(error)].filter(({ code }) => code === 'POLICY_INVALID');
  }
}
