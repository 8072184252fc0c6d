import type { SlackClick } from '../../../events/slack-click.ts';
import { type Problem, problemOf } from '../../errors/error.ts';
import type { Chat } from '../../ports/chat.ts';
import type { Repository } from '../../ports/code-host.ts';
import { slackPageLink } from '../../render/slack/console-links.ts';
import { consolePage, inConsole } from '../../render/text/console-page.ts';
import type { Ports } from '../../runtime/ports.ts';

/**
 * The reply is only feedback. The click counts without it.
 * @param run the run that the click was about or started, if any.
 */
export async function replyToClick(
  ports: Pick<Ports, 'log' | 'consoleUrl'>,
  chat: Chat,
  { id, channel, user, repository }: Pick<SlackClick, 'id' | 'channel' | 'user' | 'repository'>,
  text: string,
  run: string | undefined,
): Promise<void> {
  const link = slackPageLink(consolePage(inConsole(ports, repository), run), '\n');
  try {
    await chat.postEphemeral(channel, user, text + link);
  } catch (error) {
    ports.log.warn('could not reply to a Slack click', { delivery: id, code: problemOf(error).code });
  }
}

export const otherWorkspace: Problem = {
  code: 'APPROVER_NOT_A_PERSON',
  message: 'Your account is not in the Slack workspace connected to this installation.',
};

export const unlinkedAccount = (member: string, { defaultBranch }: Repository): Problem => ({
  code: 'APPROVER_NOT_A_PERSON',
  message: `Your Slack account is not linked to an approver. Add \`slack: ${member}\` to your approver entry in lockkeeper.yaml on ${defaultBranch}.`,
});
