import { sha256 } from '../../json/sha256.ts';
import type { Repository } from '../../ports/code-host.ts';
import type { Comment } from '../../render/github/comment.ts';
import { commentOutboxKey } from '../../table/outbox-keys.ts';
import { isShown, type OutboxItem, type OutboxPorts, submit } from './outbox.ts';

export interface CommentItem extends OutboxItem {
  readonly issue: number;
  readonly comment: Comment;
}

/** Creates or updates the comment with this marker on a pull request or issue. A refused write is repeated. */
export async function postComment(
  ports: OutboxPorts,
  repository: Repository,
  issue: number,
  { marker, body }: Comment,
): Promise<void> {
  if (!ports.codeHost.channels) return;
  const request = { type: 'comment' as const, repository, issue, comment: { marker, body } };
  const requestFor = async (known: CommentItem | undefined) => (isShown(known, sha256(body)) ? undefined : request);
  await submit<CommentItem>(ports, commentOutboxKey(repository.id, issue, marker), requestFor, (item) =>
    sendComment(ports, item),
  );
}

export async function sendComment(
  { codeHost }: OutboxPorts,
  { repository, issue, comment, hostId: known }: CommentItem,
): Promise<Partial<CommentItem>> {
  const hostId = await codeHost.channels?.upsertComment(repository, issue, comment.marker, comment.body, known);
  return hostId === undefined ? {} : { hostId, sent: sha256(comment.body) };
}
