import type { IntakeOf } from '../../events/intake.ts';
import type { Comment, Repository } from '../ports/code-host.ts';
import type { ControlWorld } from '../run/world.ts';

/**
 * Returns the comment from GitHub if its author and command match the event (P6). Call this before acting for the author, because anyone with
 * the webhook secret can forge an event.
 */
export async function asWritten(
  world: ControlWorld,
  { id, sender, comment }: IntakeOf<'issue_comment'>,
  repository: Repository,
  says: (body: string) => boolean,
): Promise<Comment | undefined> {
  const written = comment.id === undefined ? undefined : await world.codeHost.comment(repository, comment.id);
  if (written?.login.toLowerCase() === sender.login.toLowerCase() && says(written.body)) return written;
  world.log.warn('the comment on GitHub does not match the event', { intake: id });
  return undefined;
}
