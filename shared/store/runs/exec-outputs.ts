/**
 * What a run of `exec` leaves in the table: a permanent log entry, and for a short time the encrypted
 * values.
 */

import type { ExecRequest } from '../../../events/exec-request.ts';
import { codedError } from '../../errors/error.ts';
import type { Run } from '../../model/run/run.ts';
import { absent, type Item, type Key, type Table } from '../../ports/table.ts';
import type { BasePorts } from '../../runtime/ports.ts';
import { type EncryptedMessage, encryptTo, type OneTimeKey } from '../../secrets/one-time-key.ts';
import { runPartition } from '../../table/keys.ts';
import { write } from '../../table/write.ts';
import { epochSeconds, isoNow } from '../../time/timestamps.ts';

/** Records that a user received outputs. `user` is a GitHub login, or in a local run the operating system's user. */
export interface ExecLogEntry extends Pick<ExecRequest, 'variables' | 'program'> {
  readonly at: string;
  readonly run: string;
  readonly user: string;
  /** The AWS principal that API Gateway verified. Absent in a local run. */
  readonly principal?: string;
  readonly plan: string;
  readonly environment: string;
  readonly scope: string;
  readonly commit: string;
}

/** Values by variable name. */
export type ExecValues = Readonly<Record<string, string>>;

const logKey = (run: string): Key => ({ pk: `EXEC#${run}`, sk: 'EXEC' });
const valuesKey = (run: string): Key => ({ pk: runPartition(run), sk: 'EXEC' });
const orderPrefix = 'exec#';
const valuesLifetimeSeconds = 3600;

/** Logs the request, and only then stores the values. Safe to repeat: the first write of each item wins. */
export async function releaseValues(
  ports: Pick<BasePorts, 'table' | 'ids' | 'clock'>,
  { id, repository, plan, environment, scope, commit, request }: Run,
  { variables, program, publicKey, principal }: ExecRequest & { readonly principal?: string },
  values: ExecValues,
): Promise<void> {
  const message = encryptTo(publicKey, JSON.stringify(values), id);
  const at = isoNow(ports.clock);
  const user = request.triggeredBy ?? request.options.localUser ?? 'unknown';
  const where = { run: id, plan: plan.name, environment, scope, commit };
  const entry: ExecLogEntry = { at, user, ...(principal && { principal }), ...where, program, variables };
  const listed = { repo: repository.id, order: `${orderPrefix}${at}#${id}` };
  // mutation-point: exec.log-first
  await write(ports, logKey(id), { put: { entry: { ...entry }, ...listed } }, absent);
  const ttl = epochSeconds(ports.clock.now()) + valuesLifetimeSeconds;
  await write(ports, valuesKey(id), { put: { ...message, ttl } }, absent);
}

export const hasReleasedValues = async (table: Table, run: string): Promise<boolean> =>
  (await table.get(valuesKey(run))) !== undefined;

/** @throws LockkeeperError NOT_FOUND once the values have expired; SEAL_UNREADABLE with another key. */
export async function readValues(table: Table, run: string, key: OneTimeKey): Promise<ExecValues> {
  const item = await table.get(valuesKey(run));
  if (!item) throw codedError('NOT_FOUND', `The values of run ${run} have expired.`, 'Run the command again.');
  return JSON.parse(key.decrypt(item as Item & EncryptedMessage, run)) as ExecValues;
}

/** A repository's entries, oldest first, from an index that may lag. */
export async function readExecLog(table: Table, repository: string): Promise<ExecLogEntry[]> {
  const items = await table.list({ index: 'repo', partition: repository, prefix: orderPrefix });
  return items.map(({ entry }) => entry as unknown as ExecLogEntry);
}
