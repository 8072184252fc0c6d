/** What the handlers of comment commands share. Each returns the text of its reply, if it needs one, or throws the reason for a refusal. */

import type { InboundEventOf } from '../../../../events/inbound-event.ts';
import type { Topic } from '../../../advice/reader.ts';
import type { Problem } from '../../../errors/error.ts';
import type { Repository } from '../../../ports/code-host.ts';
import { commandName } from '../../../render/github/comment-reply.ts';
import { refusedCommandText } from '../../../render/github/refused-command.ts';
import type { InConsole } from '../../../render/text/console-page.ts';
import { maskProblem } from '../../../runtime/line-call.ts';
import type { Ports } from '../../../runtime/ports.ts';
import { isoTime } from '../../../time/timestamps.ts';
import { unlessTransient } from '../../requests/transient.ts';
import type { VerifiedComment } from '../../requests/verify-comment.ts';

export type CommentEvent = InboundEventOf<'issue_comment'>;

/** A comment command that GitHub has confirmed. */
export interface CommentRequest extends InConsole {
  readonly event: CommentEvent;
  readonly repository: Repository;
  readonly posted: VerifiedComment;
  /** Whether the author has write access. */
  readonly canPush: boolean;
}

export const commenterOf = ({ sender }: CommentEvent) =>
  ({ name: sender.login, through: 'github', via: 'comment' }) as const;

/** The latest time at which the comment can have been written. GitHub's times are whole seconds, and it may deliver much later. */
export const writtenAt = ({ event, posted }: Pick<CommentRequest, 'event' | 'posted'>): string =>
  isoTime(Math.min(Date.parse(posted.at) + 999, Date.parse(event.receivedAt)));

/** Returns the reason if the action is refused. Rethrows transient errors, so that the event is retried. */
export async function attempt(action: () => Promise<unknown>): Promise<Problem | undefined> {
  try {
    return void (await action());
  } catch (error) {
    return unlessTransient(error);
  }
}

/** @param place the plan and environment that refused, if others accepted. */
export function refusal(
  ports: Ports,
  { event }: CommentRequest,
  problem: Problem,
  about: Topic = {},
  place?: { readonly plan: { readonly path: string }; readonly environment: string },
): string {
  ports.log.info('refused a comment command', { intake: event.id, code: problem.code });
  const asked = ports.redactor.mask(commandName(event.comment));
  return refusedCommandText(
    {
      author: event.sender.login,
      asked,
      problem: maskProblem(ports, problem),
      installation: ports.installation,
      about,
      place,
    },
    true,
  );
}
