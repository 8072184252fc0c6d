import { isDeepStrictEqual } from 'node:util';
import { type ParsedComment, parseComment } from '../../../events/comments/comment-commands.ts';
import type { InboundEventOf } from '../../../events/inbound-event.ts';
import type { Repository } from '../../ports/code-host.ts';
import type { Ports } from '../../runtime/ports.ts';

/** A comment as GitHub has it. `at` is when it was written. */
export type VerifiedComment = ParsedComment & { readonly at: string };

/**
 * Returns the comment from GitHub if its author, place and command match the event (P6), or `edited` if its author's command was changed since.
 * Call this before acting for the author, because anyone with the webhook secret can forge an event.
 */
export async function verifyComment(
  ports: Pick<Ports, 'codeHost' | 'log'>,
  { id, sender, comment, receivedAt }: InboundEventOf<'issue_comment'>,
  repository: Repository,
): Promise<VerifiedComment | 'edited' | undefined> {
  const { id: commentId, pullRequest, ...command } = comment;
  // Older versions did not store the comment id of a retry, a prune or a line command.
  if (commentId === undefined && Object.keys(command).every((key) => key === 'lineCommand' || key === 'prune'))
    return { command, at: receivedAt };
  const posted = commentId === undefined ? undefined : await ports.codeHost.comment(repository, commentId);
  if (posted?.login.toLowerCase() === sender.login.toLowerCase() && (posted.issue ?? pullRequest) === pullRequest) {
    const parsed = parseComment(posted.body);
    if (parsed && command.unclear?.why === 'issue') return { command, at: posted.at };
    if (parsed && isDeepStrictEqual(parsed.command, command)) return { ...parsed, at: posted.at };
    if (posted.edited) return 'edited';
  }
  ports.log.warn('the comment on GitHub does not match the event', { intake: id });
  return undefined;
}
