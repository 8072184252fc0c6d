import type { Clock } from '../../shared/ports/clock.ts';
import type { Ids } from '../../shared/ports/ids.ts';
import type { Queues } from '../../shared/ports/queue.ts';
import { absent, type Key, ResponseLost, type Table } from '../../shared/ports/table.ts';

/** Ports of the HTTP functions that only store and queue an event. */
export interface RecordPorts {
  readonly table: Pick<Table, 'write'>;
  readonly queues: Pick<Queues, 'control'>;
  readonly clock: Pick<Clock, 'now'>;
  readonly ids: Ids;
}

/**
 * Creates an item if it is absent, and retries once after a lost response.
 * @returns false if the item already existed. After a lost response this is unknown, so the result is true.
 * @throws ResponseLost if both responses are lost.
 */
export async function putOnce(table: Pick<Table, 'write'>, key: Key, item: object): Promise<boolean> {
  const put = () => table.write(key, { put: { ...item } }, absent);
  try {
    return (await put()).applied;
  } catch (error) {
    if (!(error instanceof ResponseLost)) throw error;
    await put();
    return true;
  }
}
