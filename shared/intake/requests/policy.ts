import { type Problem, problemOf } from '../../errors/error.ts';
import type { Policy } from '../../model/config/policy.ts';
import { policyOf } from '../../policy/policy.ts';
import type { Repository } from '../../ports/code-host.ts';
import { renderInvalidPolicy, renderValidPolicy } from '../../render/github/policy-check.ts';
import type { OutboxPorts } from '../../reporting/publish/outbox/outbox.ts';
import { completedCheck, postCheck } from '../../reporting/publish/outbox/outbox-check.ts';
import { maskProblem } from '../../runtime/line-call.ts';
import type { Ports } from '../../runtime/ports.ts';
import { loadPolicy } from '../../store/repositories/load-policy.ts';

/** The default branch's policy, or its first validation error. `details.problems` lists all errors. */
export type PolicyResult =
  { readonly policy: Policy; readonly broken?: never } | { readonly policy?: never; readonly broken: Problem };

/** Returns validation errors as a result. Code host errors are thrown. */
export async function findPolicy(
  ports: Pick<Ports, 'codeHost' | 'timing'>,
  repository: Repository,
): Promise<PolicyResult> {
  try {
    return { policy: await loadPolicy(ports, repository) };
  } catch (error) {
    const broken = problemOf(error);
    if (broken.code !== 'POLICY_INVALID') throw error;
    return { broken };
  }
}

/**
 * Returns the defaults if the policy is invalid or unreadable. Used for work that must continue regardless: cleanup of closed pull requests and
 * deployment events.
 */
export async function policyOrDefaults(
  ports: Pick<Ports, 'codeHost' | 'timing'>,
  repository: Repository,
): Promise<Policy> {
  try {
    return await loadPolicy(ports, repository);
  } catch (error) {
    if (!['POLICY_INVALID', 'CODE_HOST'].includes(problemOf(error).code)) throw error;
    return policyOf();
  }
}

const externalId = (commit: string): string => `policy-${commit}`;
/** Whether the id belongs to this commit's invalid-policy check. */
export const isPolicyCheck = (id: string, commit: string): boolean => id === externalId(commit);

/** Publishes a failed check with every policy error and its location. An invalid policy never falls back to the defaults. */
export async function showBrokenPolicy(
  ports: OutboxPorts,
  repository: Repository,
  commit: string,
  broken: Problem,
): Promise<void> {
  ports.log.warn('no run started: the policy is invalid', { repository: repository.id, commit, code: broken.code });
  const check = renderInvalidPolicy(maskProblem(ports, broken));
  await postCheck(ports, repository, completedCheck(check, commit, externalId(commit)));
}

/** Updates the invalid-policy check when it is re-run after the policy was fixed. */
export async function showFixedPolicy(ports: OutboxPorts, repository: Repository, commit: string): Promise<void> {
  await postCheck(ports, repository, completedCheck(renderValidPolicy(), commit, externalId(commit)));
}
