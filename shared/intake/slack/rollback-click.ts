import type { RollbackClick } from '../../../events/slack-click.ts';
import { say } from '../../advice/sentences.ts';
import type { Chat } from '../../ports/chat.ts';
import type { Ports } from '../../runtime/ports.ts';
import { rollbackStartedTexts, startRollback } from '../requests/start-rollback.ts';
import { answerClick } from './environment-click.ts';

/** Starts a rollback and answers the user. The click is not an approval. Safe to repeat, although the answer may be sent twice. */
export function handleRollbackClick(ports: Ports, chat: Chat, click: RollbackClick): Promise<void> {
  const { environment, ...flags } = click.rollback;
  return answerClick(ports, chat, click, async ({ repository, policy, person }, reader) => {
    const place = { repository, policy, environment };
    const { id, run } = await startRollback(ports, place, { person, start: click.id }, flags);
    const texts = [
      ...rollbackStartedTexts(place, flags.plan, run.commit),
      say(reader, { verb: 'log', run: id, to: 'follow it' }),
    ];
    return { texts, run: id };
  });
}
