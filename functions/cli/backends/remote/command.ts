import { setTimeout } from 'node:timers/promises';
import type { z } from 'zod';
import type { OutputsRequest, RunRequest } from '../../../../events/cli-request.ts';
import { type CommandRecord, commandRecord } from '../../../../events/command-record.ts';
import type { HoldAnswer, HoldRequest } from '../../../../events/hold-command.ts';
import { codedError } from '../../../../shared/errors/error.ts';
import { defaultPlanPath } from '../../../../shared/model/config/plan.ts';
import { commandCodec } from '../../../../shared/model/event/codec.ts';
import { commandIdOf, commandKey } from '../../../../shared/table/keys.ts';
import { Interrupted } from '../../../queries/interrupted.ts';
import type { Store } from '../../../queries/reader.ts';
import type { Remote } from '../../checkout/git/remote.ts';
import type { PollOptions } from '../../runs/poll-run.ts';
import type { HoldChange } from '../backend.ts';
import { installationError } from './api.ts';
import type { Installation } from './installation.ts';

export type CommandRequest = Omit<RunRequest, 'requestId'> & Partial<Pick<OutputsRequest, 'exec'>>;

/** Every request has a plan, a branch and a commit. Holds and rollbacks ignore them, so they work from any checkout. */
export const anyCheckout = { path: defaultPlanPath, branch: 'HEAD', commit: '0'.repeat(40), reconcile: false } as const;

/** Sends a command to the installation, which records it under the caller's AWS principal. Returns the command's id. */
export async function sendCommand({ api, store }: Installation, { exec, ...request }: CommandRequest): Promise<string> {
  const requestId = store.ids.fresh();
  const { intent: _intent, reconcile: _reconcile, ...scope } = request;
  await (exec ? api.exec({ ...scope, exec, requestId }) : api.run({ ...request, requestId }));
  return commandIdOf(requestId);
}

const pollIntervalMs = 300;

/** Like `waitForCommand`, and returns the id of the command's run. */
export async function waitForRunId(store: Pick<Store, 'table'>, id: string, polling: PollOptions): Promise<string> {
  const { run } = await waitForCommand(store, id, polling);
  if (run === undefined) throw codedError('INTERNAL', `The installation processed command ${id} but started no run.`);
  return run;
}

/** Waits until the controller has processed a command. @throws LockkeeperError if it refused the command; Interrupted, which leaves the command queued. */
export const waitForCommand = (store: Pick<Store, 'table'>, id: string, polling: PollOptions): Promise<CommandRecord> =>
  waitForRecord(store, id, commandRecord.transform(commandCodec.decode), polling);

/** Like `waitForCommand`, for a command with any schema. */
export async function waitForRecord<T extends Pick<CommandRecord, 'status' | 'problem'>>(
  { table }: Pick<Store, 'table'>,
  id: string,
  schema: z.ZodType<T>,
  { progress, signal }: PollOptions,
): Promise<T> {
  for (;;) {
    progress.show('Waiting for the installation', `command ${id}`);
    const command = schema.parse(await readCommand(table, id));
    if (command.problem) throw installationError(command.problem);
    if (command.status !== 'recorded') return command;
    if (signal.aborted)
      throw new Interrupted(undefined, `Command ${id} was already sent.`, { verb: 'list-runs', to: 'find its run' });
    await setTimeout(pollIntervalMs);
  }
}

async function readCommand(table: Store['table'], id: string): Promise<unknown> {
  const item = await table.get(commandKey(id));
  if (!item) throw codedError('NOT_FOUND', `The installation no longer has a record of command ${id}.`);
  const { pk: _pk, sk: _sk, ...attributes } = item;
  return attributes;
}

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
