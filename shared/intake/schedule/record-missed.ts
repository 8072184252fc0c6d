import { controlFormat } from '../../../events/control/control-format.ts';
import { sha256 } from '../../json/sha256.ts';
import type { PullRequest, Repository } from '../../ports/code-host.ts';
import { absent } from '../../ports/condition.ts';
import type { BasePorts } from '../../runtime/ports.ts';
import { runKey } from '../../table/keys.ts';
import { write } from '../../table/write.ts';
import { epochSeconds, isoTime } from '../../time/timestamps.ts';
import { recoveredPrefix } from '../requests/handled-state.ts';

const ninetyDays = 90 * 24 * 3600;

/** The push or pull request event that GitHub would have sent. */
export const missedPush = ({ defaultBranch }: Repository, sha: string) =>
  ({ format: 2, event: 'push', push: { branch: defaultBranch, sha } }) as const;
export const missedPullRequest = ({ number, open, head }: PullRequest) =>
  ({
    format: 1,
    event: 'pull_request',
    action: open ? 'synchronize' : 'closed',
    pullRequest: { number, headSha: head.sha, headBranch: head.branch, fork: head.fork },
  }) as const;

export type MissedEvent = ReturnType<typeof missedPush> | ReturnType<typeof missedPullRequest>;

/**
 * Stores and queues an event in place of a lost webhook. Duplicates of one sweep record it once, and a later sweep records it again if it had
 * no effect. After a crash before queuing, the next sweep queues it.
 */
export async function recordMissedEvent(
  ports: BasePorts,
  repository: Repository,
  event: MissedEvent,
  login: string,
): Promise<void> {
  const now = ports.clock.now();
  const deliveryId = `${recoveredPrefix}${repository.id}:${sha256(JSON.stringify(event)).slice(0, 16)}:${Math.floor(now / 60_000)}`;
  const id = sha256(deliveryId).slice(0, 32);
  const receivedAt = isoTime(now);
  const sender = { login, type: login.endsWith('[bot]') ? 'Bot' : 'User' };
  const recorded = { status: 'recorded', receivedAt, since: receivedAt, ttl: epochSeconds(now) + ninetyDays };
  const item = { kind: 'intake', id, source: 'github', deliveryId, repository, sender, ...event, ...recorded };
  await write(ports, runKey(id), { put: item }, absent);
  const pullRequest = 'pullRequest' in event ? { pullRequest: event.pullRequest.number } : {};
  ports.log.info('recorded an event in place of a missed webhook', {
    intake: id,
    repository: repository.id,
    event: event.event,
    ...pullRequest,
  });
  await ports.queues.control({ format: controlFormat.wake, run: id, group: repository.id });
}
