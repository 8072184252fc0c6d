import type { HoldAnswer, HoldRequest } from '../../../../events/hold-command.ts';
import { codedError } from '../../../../shared/errors/error.ts';
import { defaultPlanPath } from '../../../../shared/model/config/plan.ts';
import type { Remote } from '../../checkout/remote.ts';
import type { Store } from '../../model/session.ts';
import type { PollOptions } from '../../runs/poll-run.ts';
import type { HoldChange } from '../backend.ts';
import { type CommandRequest, waitForCommand } from './command.ts';

/** Every request has a plan, a branch and a commit. A hold ignores them, so it works from any checkout. */
const unused = { path: defaultPlanPath, branch: 'HEAD', commit: '0'.repeat(40), reconcile: false } as const;

export const holdCommandRequest = (
  { owner, name }: Pick<Remote, 'owner' | 'name'>,
  intent: HoldChange['verb'],
  environment: string,
  hold: HoldRequest,
): CommandRequest => ({ ...unused, owner, name, intent, environment, hold });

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
