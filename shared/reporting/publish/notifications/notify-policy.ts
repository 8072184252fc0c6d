import { hasCode } from '../../../errors/error.ts';
import { isPlainMap } from '../../../json/json-value.ts';
import type { Policy } from '../../../model/config/policy.ts';
import { policyFile, policyOf, policyPath } from '../../../policy/policy.ts';
import { notify } from '../../../policy/schema/notify.ts';
import { privateHosts } from '../../../policy/schema/private-hosts.ts';
import type { Repository } from '../../../ports/code-host.ts';
import type { Ports } from '../../../runtime/ports.ts';
import { fetchPolicyText, parsePolicyText } from '../../../store/repositories/load-policy.ts';
import { readYaml } from '../../../yaml/read.ts';

/**
 * The default branch's policy. An invalid one fails every release, which its receivers should hear of, so it gives the defaults with its
 * `notify` and each `private_hosts` that is valid.
 * @throws LockkeeperError the code host's error.
 */
export async function loadNotifyPolicy(
  ports: Pick<Ports, 'codeHost'> & Partial<Pick<Ports, 'timing'>>,
  repository: Repository,
): Promise<Policy> {
  let text: string | undefined;
  try {
    text = await fetchPolicyText(ports, repository);
    return parsePolicyText(ports, text);
  } catch (error) {
    if (!hasCode(error, 'POLICY_INVALID')) throw error;
    const read = readYaml(text ?? '', policyPath, policyFile);
    const root = 'tree' in read ? read.tree.value : undefined;
    const environments = Object.entries(mapOf(mapOf(root)['environments'])).flatMap(([name, block]) => {
      const hosts = privateHosts.safeParse(mapOf(block)['private_hosts']).data;
      return hosts ? [[name, { private_hosts: hosts }] as const] : [];
    });
    return policyOf({
      version: 1,
      notify: notify.safeParse(mapOf(root)['notify']).data,
      environments: Object.fromEntries(environments),
    });
  }
}

const mapOf = (value: unknown): Readonly<Record<string, unknown>> => (isPlainMap(value) ? value : {});
