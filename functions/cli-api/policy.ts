import { codedError } from '../../shared/errors/error.ts';
import type { Policy } from '../../shared/model/config/policy.ts';
import type { Run } from '../../shared/model/run/run.ts';
import { policyFrom } from '../../shared/policy/read/read.ts';
import { fetchPolicyText } from '../../shared/store/repositories/load-policy.ts';
import { readHostSnapshot } from '../../shared/store/runs/host-snapshot.ts';
import type { CliApiPorts } from './ports.ts';

/** Leaves time to record the decision within API Gateway's 30 seconds when GitHub hangs. */
export const githubDeadlineMs = 10_000;

/**
 * Loads the policy that maps a caller to a user: the default branch's, or the copy stored with the run if GitHub fails. Break-glass approval
 * needs that fallback. The approval check verifies the mapping again.
 * @throws LockkeeperError POLICY_INVALID, or GitHub's error if the run has no stored copy.
 */
export async function policyOfRun(ports: CliApiPorts, run: Run): Promise<Policy> {
  const text = await withinDeadline(fetchPolicyText(ports, run.repository)).catch(async (error: unknown) => {
    const stored = await readHostSnapshot(ports, run);
    if (!stored) throw error;
    ports.log.warn('cannot read the policy from GitHub; using the copy stored with the run', { run: run.id });
    return stored.policy;
  });
  // The controller validates lease durations.
  return policyFrom(text, { leastLeaseMs: 0 });
}

function withinDeadline<T>(read: Promise<T>): Promise<T> {
  return new Promise((resolve, reject) => {
    const expire = () => reject(codedError('CODE_HOST', 'GitHub did not return the policy in time.'));
    const timer = setTimeout(expire, githubDeadlineMs);
    read.then(resolve, reject).finally(() => clearTimeout(timer));
  });
}
