import { parseDocument } from 'yaml';
import { problemOf } from '../../../errors/error.ts';
import type { Policy } from '../../../model/config/policy.ts';
import { hasPurpose } from '../../../model/run/purpose/purpose.ts';
import { policyPath, slackOf } from '../../../policy/policy.ts';
import type { Repository } from '../../../ports/code-host.ts';
import type { Ports } from '../../../runtime/ports.ts';
import { fetchPolicyText, parsePolicyText } from '../../../store/repositories/load-policy.ts';
import { latestRuns } from '../../../store/runs/latest-runs.ts';

type ChannelPorts = Pick<Ports, 'codeHost' | 'table' | 'timing'>;

/**
 * The channel for an environment's failed releases: its own, or else production's. If the policy is invalid, the policy of an earlier release
 * decides, and then whatever the invalid file says.
 */
export async function failureChannel(
  ports: ChannelPorts,
  repository: Repository,
  environment: string,
): Promise<string | undefined> {
  const environments = [environment, 'production'];
  const text = await unlessInvalid(async () => fetchPolicyText(ports, repository).then((found) => ({ found })));
  const current = text && (await unlessInvalid(async () => parsePolicyText(ports, text.found)));
  if (current) return slackOf(current, environments)?.channel;
  const earlier = await earlierPolicy(ports, repository);
  const own = earlier && slackOf(earlier, [...environments, ...Object.keys(earlier.environments)])?.channel;
  return own ?? channelInText(text?.found ?? '', environments);
}

const maxCommitsRead = 3;

/** Only commits of the default branch count: a pull request must not choose the channel. */
async function earlierPolicy(ports: ChannelPorts, repository: Repository): Promise<Policy | undefined> {
  const runs = (await latestRuns(ports, repository.id)).filter(
    (run) => run.request.intent === 'follow' && run.pullRequest === undefined && !hasPurpose(run, 'clean-up'),
  );
  for (const commit of [...new Set(runs.map((run) => run.commit))].slice(0, maxCommitsRead)) {
    const file = await ports.codeHost.file(repository, policyPath, commit);
    const policy =
      file instanceof Uint8Array &&
      (await unlessInvalid(async () => parsePolicyText(ports, Buffer.from(file).toString('utf8'))));
    if (policy) return policy;
  }
  return undefined;
}

const maxInvalidPolicyLength = 64_000;

/** The YAML parser returns what it could read of a broken file. */
function channelInText(text: string, environments: readonly string[]): string | undefined {
  const document = parseDocument(text.slice(0, maxInvalidPolicyLength));
  const channels = environments.map((name) => document.getIn(['environments', name, 'slack', 'channel']));
  return channels.find(
    (channel): channel is string => typeof channel === 'string' && /^[CG][A-Z0-9]{2,30}$/.test(channel),
  );
}

async function unlessInvalid<T>(read: () => Promise<T>): Promise<T | undefined> {
  try {
    return await read();
  } catch (error) {
    if (problemOf(error).code !== 'POLICY_INVALID') throw error;
    return undefined;
  }
}
