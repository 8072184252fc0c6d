import type { RetireRequest } from '../../../../events/cli-request.ts';
import { retireCommand } from '../../../../events/retire-command.ts';
import { codedError } from '../../../../shared/errors/error.ts';
import { commandIdOf } from '../../../../shared/table/keys.ts';
import type { PollOptions } from '../../runs/poll-run.ts';
import type { Retirement } from '../backend.ts';
import { waitForRecord } from './command.ts';
import { type Installation, waitForRemoteRun } from './installation.ts';

/** Returns the command's id. */
export async function sendRetirement(
  { api, store }: Installation,
  repository: string,
  action: RetireRequest['action'],
): Promise<string> {
  const requestId = store.ids.fresh();
  await api.retire({ requestId, repository, action });
  return commandIdOf(requestId);
}

/** Waits for the command, then until each of its runs pauses or finishes. */
export async function awaitRetirement(
  installation: Installation,
  id: string,
  polling: PollOptions,
): Promise<Retirement> {
  const { retired } = await waitForRecord(installation.store, id, retireCommand, polling);
  if (!retired) throw codedError('INTERNAL', `The installation processed command ${id} but named no repository.`);
  const { runs: ids, ...repository } = retired;
  const runs = [];
  for (const run of ids) runs.push(await waitForRemoteRun(installation, run, polling));
  return { repository, runs };
}
