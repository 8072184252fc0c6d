import type { InboundEventOf } from '../../../events/inbound-event.ts';
import type { Comment, Repository } from '../../ports/code-host.ts';
import type { Ports } from '../../runtime/ports.ts';

/**
 * Returns the comment from GitHub if its author and command match the event (P6). Call this before acting for the author, because anyone with
 * the webhook secret can forge an event.
 */
export async function verifyComment(
  ports: Pick<Ports, 'codeHost' | 'log'>,
  { id, sender, comment }: InboundEventOf<'issue_comment'>,
  repository: Repository,
  matchesCommand: (body: string) => boolean,
): Promise<Comment | undefined> {
  const posted = comment.id === undefined ? undefined : await ports.codeHost.comment(repository, comment.id);
  if (posted?.login.toLowerCase() === sender.login.toLowerCase() && matchesCommand(posted.body)) return posted;
  ports.log.warn('the comment on GitHub does not match the event', { intake: id });
  return undefined;
}
