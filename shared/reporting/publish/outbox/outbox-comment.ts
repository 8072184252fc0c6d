import { sha256 } from '../../../json/sha256.ts';
import type { Repository } from '../../../ports/code-host.ts';
import type { Comment } from '../../../render/github/comment.ts';
import { linkedComment } from '../../../render/github/console-links.ts';
import { inConsole } from '../../../render/text/console-page.ts';
import { commentOutboxKey } from '../../../table/outbox-keys.ts';
import { isShown, type OutboxItem, type OutboxPorts, submit } from './outbox.ts';

export interface CommentItem extends OutboxItem {
  readonly issue: number;
  readonly comment: Comment;
}

/**
 * Creates or updates the comment with this marker on a pull request or issue. A refused write is repeated.
 * @param run the run that it is about, if any.
 */
export async function postComment(
  ports: OutboxPorts,
  repository: Repository,
  issue: number,
  { marker, body: text }: Comment,
  run: string | undefined,
): Promise<void> {
  if (!ports.codeHost.channels) return;
  const body = linkedComment(text, inConsole(ports, repository), run);
  const request = { type: 'comment' as const, repository, issue, comment: { marker, body } };
  const requestFor = async (known: CommentItem | undefined) => (isShown(known, sha256(body)) ? undefined : request);
  await submit(ports, commentOutboxKey(repository.id, issue, marker), requestFor, sendComment);
}

export async function sendComment(
  { codeHost }: OutboxPorts,
  { repository, issue, comment, hostId: known }: CommentItem,
): Promise<Partial<CommentItem>> {
  const hostId = await codeHost.channels?.upsertComment(repository, issue, comment.marker, comment.body, known);
  return hostId === undefined ? {} : { hostId, sent: sha256(comment.body) };
}
