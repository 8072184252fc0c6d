import type { HoldAnswer, HoldRequest } from '../../../../events/hold-command.ts';
import { codedError } from '../../../../shared/errors/error.ts';
import type { Store } from '../../../queries/view.ts';
import type { Remote } from '../../checkout/git/remote.ts';
import type { PollOptions } from '../../runs/poll-run.ts';
import type { HoldChange } from '../backend.ts';
import { anyCheckout, type CommandRequest, waitForCommand } from './command.ts';

export const holdCommandRequest = (
  { owner, name }: Pick<Remote, 'owner' | 'name'>,
  intent: HoldChange['verb'],
  environment: string,
  hold: HoldRequest,
): CommandRequest => ({ ...anyCheckout, owner, name, intent, environment, hold });

/** @throws LockkeeperError if the installation refused the command. */
export async function waitForHoldAnswer(
  store: Pick<Store, 'table'>,
  id: string,
  polling: PollOptions,
): Promise<HoldAnswer> {
  const { held } = await waitForCommand(store, id, polling);
  if (!held) throw codedError('INTERNAL', `The installation processed command ${id} but gave no answer.`);
  return held;
}
