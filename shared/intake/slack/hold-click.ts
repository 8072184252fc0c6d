import type { HoldClick } from '../../../events/slack-click.ts';
import type { Chat } from '../../ports/chat.ts';
import { showHoldNotice } from '../../reporting/publish/slack/slack-hold.ts';
import type { Ports } from '../../runtime/ports.ts';
import { holdAndAnnounce, voteAndAnnounce } from '../requests/change-holds.ts';
import { answerOf, type HoldResult } from '../requests/hold-command.ts';
import { answerClick, type ClickOrigin } from './environment-click.ts';

/** Sets a hold or records a vote, and answers the user. Safe to repeat, although the answer may be sent twice. */
export const handleHoldClick = (ports: Ports, chat: Chat, click: HoldClick): Promise<void> =>
  answerClick(ports, chat, click, async (origin, reader) => ({
    texts: answerOf(await act(ports, origin, click), reader).texts,
  }));

async function act(ports: Ports, { repository, policy, person }: ClickOrigin, click: HoldClick): Promise<HoldResult> {
  const { id, hold: asked, receivedAt: at } = click;
  const { environment } = asked;
  const place = { repository, policy, environment };
  if (asked.verb === 'hold')
    return holdAndAnnounce(ports, place, {
      person,
      start: id,
      plan: asked.plan,
      commit: asked.commit,
      reason: 'held from Slack',
    });
  const result = await voteAndAnnounce(ports, place, { person, at, covers: (one) => one.id === asked.hold });
  // The message may have missed its last edit.
  if (result.holds.length === 0) await showHoldNotice(ports, repository, { environment, id: asked.hold });
  return result;
}
