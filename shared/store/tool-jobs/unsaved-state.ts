import type { Step } from '../../errors/advice.ts';
import type { ToolJobResult } from '../../iac/jobs/stop-job.ts';
import { type ObjectStorePorts, storeUserReadableObject } from '../../iac/jobs/stored-object.ts';
import type { ToolRecord } from '../../model/iac/tool-record.ts';
import type { EncryptedObjectRef } from '../../model/iac/tool-work.ts';
import type { Clock } from '../../ports/clock.ts';
import { absent, type Table } from '../../ports/table.ts';
import { runPartition, unsavedStateKey, unsavedStatePrefix } from '../../table/keys.ts';
import { type Writer, write } from '../../table/write.ts';
import { logEvent, runTtl } from '../runs/run-log.ts';

export const unsavedStateStep = (run: string, line: string): Step => ({
  verb: 'unsaved',
  run,
  line,
  flags: { output: 'errored.tfstate' },
  to: 'retrieve the state',
  note: 'Push it to the backend before you apply again.',
});

/**
 * Copies a state that the tool could not save out of the job's short-lived outcome. Idempotent; call it before recording the job as ended.
 * States have their own bucket prefix because, unlike tool output, they are unmasked.
 * @throws LockkeeperError STORE_UNREACHABLE.
 */
export async function storeUnsavedState(
  ports: ObjectStorePorts & Writer & { readonly clock: Clock },
  line: string,
  { run, round, token, started }: ToolRecord,
  ended: ToolJobResult,
): Promise<void> {
  const packed = 'outcome' in ended && ended.outcome.did === 'failed' ? ended.outcome.unsavedState : undefined;
  const key = unsavedStateKey(run, line, token);
  if (packed === undefined || (await ports.table.get(key))) return;
  const sealed = await storeUserReadableObject(
    ports,
    `unsaved-state/${run}/${line}/`,
    ports.ids.fresh(),
    Buffer.from(packed, 'base64'),
  );
  await logEvent(ports, { id: run, round }, 'state not saved', {
    detail: `Lockkeeper kept an encrypted copy of the state of line ${line}.`,
  });
  await write(ports, key, { put: { format: 1, sealed, started, ttl: runTtl(ports.clock.now()) } }, absent);
}

/** Returns a reference to the newest unsaved state of a line in a run. The content is gzipped. */
export async function findUnsavedState(
  table: Table,
  run: string,
  line: string,
): Promise<EncryptedObjectRef | undefined> {
  const items = await table.query(runPartition(run), unsavedStatePrefix(line));
  return items.toSorted((one, other) => Number(other['started']) - Number(one['started']))[0]?.['sealed'] as
    | EncryptedObjectRef
    | undefined;
}
