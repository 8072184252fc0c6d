import type { RollbackClick } from '../../../events/slack-click.ts';
import { isProtected } from '../../policy/policy.ts';
import type { Chat } from '../../ports/chat.ts';
import type { Ports } from '../../runtime/ports.ts';
import { placeName } from '../requests/hold-command.ts';
import { startRollback } from '../requests/start-rollback.ts';
import { answerClick } from './environment-click.ts';

/** Starts a rollback and answers the user. The click is not an approval. Safe to repeat, although the answer may be sent twice. */
export function handleRollbackClick(ports: Ports, chat: Chat, click: RollbackClick): Promise<void> {
  const { environment, ...flags } = click.rollback;
  return answerClick(ports, chat, click, async ({ repository, policy, person }) => {
    const { id, run } = await startRollback(
      ports,
      { repository, policy, environment },
      { person, start: click.id },
      flags,
    );
    const texts = [
      `The rollback of ${placeName(policy, [{ plan: flags.plan, environment }])} to commit ${run.commit.slice(0, 7)} has started.`,
      ...(isProtected(policy, environment) ? ['Nothing goes back until its plan is approved.'] : []),
      `To follow it, run \`lockkeeper run log ${id.slice(0, 12)}\`.`,
    ];
    return { texts, run: id };
  });
}
