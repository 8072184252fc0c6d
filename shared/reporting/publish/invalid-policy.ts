/** An invalid policy starts no run, so its commit's failed release is reported from the outbox. */

import { together } from '../../async/together.ts';
import type { Problem } from '../../errors/error.ts';
import type { Repository } from '../../ports/code-host.ts';
import { renderInvalidPolicyComment } from '../../render/github/merged-notes.ts';
import { invalidPolicyCard } from '../../render/slack/closed-card.ts';
import { linkedMessage } from '../../render/slack/console-links.ts';
import { consolePage, inConsole } from '../../render/text/console-page.ts';
import { maskProblem } from '../../runtime/line-call.ts';
import type { Ports } from '../../runtime/ports.ts';
import { blockIdOf, cardPurpose, postOnce } from '../../store/runs/post-once.ts';
import { policyOutboxKey } from '../../table/outbox-keys.ts';
import { type OutboxItem, type OutboxPorts, submit } from './outbox/outbox.ts';
import { postComment } from './outbox/outbox-comment.ts';
import { unlessSlackIsOff } from './outbox/published.ts';
import { failureChannel } from './slack/slack-channel.ts';

type PolicyPorts = OutboxPorts & Pick<Ports, 'chat'>;

export interface PolicyItem extends OutboxItem {
  readonly invalid: { readonly commit: string; readonly problem: Problem };
}

/** Tells the merged pull request and Slack that a commit of the default branch was not released. Once per commit. */
export async function reportInvalidPolicy(
  ports: PolicyPorts,
  repository: Repository,
  commit: string,
  problem: Problem,
): Promise<void> {
  if (!ports.codeHost.channels) return;
  const request = { type: 'policy' as const, repository, invalid: { commit, problem: maskProblem(ports, problem) } };
  const requestFor = async (known: PolicyItem | undefined) => (known ? undefined : request);
  await submit(ports, policyOutboxKey(repository.id, commit), requestFor, sendInvalidPolicy);
}

export async function sendInvalidPolicy(ports: PolicyPorts, item: PolicyItem): Promise<Partial<PolicyItem>> {
  await together([comment(ports, item), post(ports, item)]);
  return {};
}

async function comment(ports: PolicyPorts, { repository, invalid: { commit, problem } }: PolicyItem): Promise<void> {
  const pullRequest = await ports.codeHost.mergedPullRequest(repository, commit);
  if (pullRequest !== undefined)
    await postComment(ports, repository, pullRequest, renderInvalidPolicyComment(commit, problem), undefined);
}

async function post(ports: PolicyPorts, { repository, invalid: { commit, problem } }: PolicyItem): Promise<void> {
  const { chat } = ports;
  const channel = chat && (await failureChannel(ports, repository, 'production'));
  if (!chat || channel === undefined) return;
  const owner = { id: `policy-${repository.id}-${commit}` };
  const card = {
    id: blockIdOf(owner, cardPurpose),
    repositoryUrl: ports.codeHost.channels?.repositoryUrl(repository) ?? '',
  };
  const page = consolePage(inConsole(ports, repository));
  const message = linkedMessage(invalidPolicyCard(repository, commit, problem, card), page);
  await unlessSlackIsOff(ports, owner, () => postOnce(ports, chat, owner, cardPurpose, channel, message));
}
