/** Marks a run whose result has yet to reach GitHub or Slack (P12). The mark is an item of its own, because the run may be listed for a timer. */
import type { Run } from '../../model/run/run.ts';
import { always, equal, type Key, type Table } from '../../ports/table.ts';
import type { BasePorts } from '../../runtime/ports.ts';
import { runPartition } from '../../table/keys.ts';
import { type Writer, write } from '../../table/write.ts';
import { isoTime } from '../../time/timestamps.ts';
import { runTtl } from './run-log.ts';

interface Unpublished extends Key {
  /** When the run was marked (ISO 8601). */
  readonly since: string;
  readonly writeId: string;
}

const keyOf = (run: string): Key => ({ pk: runPartition(run), sk: 'UNPUBLISHED' });

/** Makes every sweep wake the run. */
export async function markUnpublished(
  ports: Writer & Pick<BasePorts, 'clock'>,
  { id, repository }: Run,
): Promise<void> {
  const now = ports.clock.now();
  const listed = { status: 'untold', since: isoTime(now) };
  await write(ports, keyOf(id), { put: { format: 1, id, repository, ...listed, ttl: runTtl(now) } }, always);
}

export const readUnpublished = async (table: Table, run: string): Promise<Unpublished | undefined> =>
  (await table.get(keyOf(run))) as Unpublished | undefined;

/** A mark that was renewed meanwhile stays. */
export async function clearUnpublished(ports: Writer, { pk, sk, writeId }: Unpublished): Promise<void> {
  await write(ports, { pk, sk }, { delete: true }, equal('writeId', writeId));
}
