import type { HoldClick } from '../../../events/slack-click.ts';
import { codedError, LockkeeperError } from '../../errors/error.ts';
import { completeCommands } from '../../model/run/complete-commands.ts';
import { loginForSlackMember } from '../../policy/policy.ts';
import type { Chat } from '../../ports/chat.ts';
import { holdRecordedText, refusalText } from '../../render/slack/replies.ts';
import { showHoldNotice } from '../../reporting/publish/slack-hold.ts';
import { maskProblem } from '../../runtime/line-call.ts';
import type { Ports } from '../../runtime/ports.ts';
import { assertNotMoved } from '../../store/moves/move-mark.ts';
import { recordedNames } from '../../store/repositories/known-repository.ts';
import { loadPolicy } from '../../store/repositories/load-policy.ts';
import { holdAndAnnounce, voteAndAnnounce } from '../requests/change-holds.ts';
import { findOnCodeHost } from '../requests/find-repository.ts';
import { answerOf, type HoldResult } from '../requests/hold-command.ts';
import { isServed } from '../requests/is-served.ts';
import { unlessTransient } from '../requests/transient.ts';
import { otherWorkspace, replyToClick, unlinkedAccount } from './click-reply.ts';

/** Sets a hold or records a vote, and answers the user. Safe to repeat, although the answer may be sent twice. */
export async function handleHoldClick(ports: Ports, chat: Chat, click: HoldClick): Promise<void> {
  const { installation } = ports;
  const text = await act(ports, chat, click).then(
    (result) => holdRecordedText(answerOf(result).texts.map((one) => completeCommands(one, { installation }))),
    (error: unknown) => {
      const problem = maskProblem(ports, unlessTransient(error));
      ports.log.info('refused a Slack click', { delivery: click.id, code: problem.code });
      return refusalText(problem.message);
    },
  );
  await replyToClick(ports, chat, click, text);
}

async function act(ports: Ports, chat: Chat, click: HoldClick): Promise<HoldResult> {
  const { id, user, hold: asked, receivedAt: at } = click;
  if ((await chat.team()) !== click.team) throw new LockkeeperError(otherWorkspace);
  const [known] = await recordedNames(ports.table, click.repository.id);
  const repository = known && (await findOnCodeHost(ports, known));
  if (!repository || !(await isServed(ports, repository)))
    throw codedError('NOT_FOUND', 'This installation no longer serves the repository.');
  await assertNotMoved(ports.table, repository.id);
  const policy = await loadPolicy(ports, repository);
  const name = loginForSlackMember(policy, user);
  if (name === undefined) throw new LockkeeperError(unlinkedAccount(user, repository));
  const person = { name, through: 'slack', principal: user } as const;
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
