import { LockkeeperError, problemOf } from '../../errors/error.ts';
import type { Policy } from '../../model/config/policy.ts';
import { misspelledPolicyPath, policyFile, policyPath } from '../../policy/policy.ts';
import { defaultMinLeaseMs } from '../../policy/read/number-rules.ts';
import { policyFrom } from '../../policy/read/read.ts';
import type { Repository } from '../../ports/code-host.ts';
import type { Ports } from '../../runtime/ports.ts';
import { recentReads } from '../../yaml/recent-reads.ts';
import { fileText } from '../../yaml/text.ts';

/**
 * Loads `lockkeeper.yaml` from the tip of the default branch, never from a pull request. Defaults apply only if the file is absent, not if it
 * is invalid or unreadable.
 * @throws LockkeeperError POLICY_INVALID (`details.problems` lists all errors), or the code host's error.
 */
export async function loadPolicy(ports: PolicyPorts, repository: Repository): Promise<Policy> {
  return parsePolicyText(ports, await fetchPolicyText(ports, repository));
}

/** Like {@link loadPolicy}, but undefined if the file is invalid. */
export async function policyIfValid(ports: PolicyPorts, repository: Repository): Promise<Policy | undefined> {
  try {
    return await loadPolicy(ports, repository);
  } catch (error) {
    if (problemOf(error).code !== 'POLICY_INVALID') throw error;
    return undefined;
  }
}

type PolicyPorts = Pick<Ports, 'codeHost'> & Partial<Pick<Ports, 'timing'>>;

/** @throws LockkeeperError POLICY_INVALID. */
export function parsePolicyText({ timing }: Pick<PolicyPorts, 'timing'>, text: string | undefined): Policy {
  const limits = timing ? { leastLeaseMs: timing.leastLeaseTtl ?? Math.min(defaultMinLeaseMs, timing.leaseTtl) } : {};
  return recentPolicies(text ?? '', JSON.stringify([text === undefined, limits]), () => policyFrom(text, limits));
}

const recentPolicies = recentReads<Policy>();

/** Returns undefined if the default branch has no policy file. */
export async function fetchPolicyText({ codeHost }: PolicyPorts, repository: Repository): Promise<string | undefined> {
  const tip = await codeHost.defaultTip(repository);
  if (tip === undefined) return undefined;
  const file = await codeHost.file(repository, policyPath, tip);
  if (file === 'not-a-file')
    throw invalid(
      `${policyPath} on ${repository.defaultBranch} must be a regular file, not a folder, link or submodule`,
    );
  if (file === undefined && (await codeHost.file(repository, misspelledPolicyPath, tip)) !== undefined) {
    throw invalid(
      `The policy file on ${repository.defaultBranch} is named ${misspelledPolicyPath}. Rename it to ${policyPath}`,
    );
  }
  if (file === undefined) return undefined;
  // Checked as bytes, because decoding would replace the invalid ones.
  const checked = fileText(file, policyPath, policyFile);
  if ('problem' in checked) throw new LockkeeperError(checked.problem);
  return Buffer.from(file).toString('utf8');
}

const invalid = (message: string): LockkeeperError =>
  new LockkeeperError({ code: 'POLICY_INVALID', message: `${message}.` });
