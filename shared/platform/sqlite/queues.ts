import { EventEmitter } from 'node:events';
import type { Clock } from '../../ports/clock.ts';
import type { Queues } from '../../ports/queue.ts';
import type { Database } from './database.ts';

export type QueueName = 'control' | 'lines' | 'dead';

/** After this many receives a message moves to the dead-letter queue, or is dropped from it. */
const maxReceives: Readonly<Record<QueueName, number>> = { control: 10, lines: 5, dead: 100 };

export interface MessageRow {
  readonly queue: QueueName;
  readonly body: string;
  readonly visibleAt: number;
  readonly receives: number;
}

/** One delivery of a message. `receives` includes it. */
export interface Delivery extends Pick<MessageRow, 'body' | 'receives'> {
  readonly id: number;
}

/** Both ends of the queues, with the delivery rules of SQS. */
export interface SqliteQueues extends Queues {
  /** Emits a queue's name after each send through this connection. */
  readonly sent: EventEmitter<Record<QueueName, []>>;
  /** Takes up to `limit` visible messages and hides them. */
  receive(queue: QueueName, limit: number, hiddenSeconds: number): Promise<Delivery[]>;
  /** Makes `receive` pass over the messages that are queued now, for as long as `condition` holds. */
  skipBacklogWhile(condition: () => boolean): void;
  /** Makes every message that an earlier consumer took visible again in at most `seconds`. */
  reclaim(seconds: number): Promise<void>;
  /** Does nothing if the message has been delivered again meanwhile. */
  defer(delivery: Delivery, seconds: number): Promise<void>;
  remove(delivery: Delivery): Promise<void>;
}

export function sqliteQueues(database: Database, clock: Pick<Clock, 'now'>): SqliteQueues {
  const { sql, commit } = database;
  const sent: SqliteQueues['sent'] = new EventEmitter();
  const after = (seconds: number): number => Math.ceil(clock.now() + seconds * 1000);
  let lastSkipped = (): number => 0;
  const firstVisible = (queue: QueueName): Delivery | undefined =>
    sql<Delivery>(
      'SELECT id, body, receives + 1 AS receives FROM messages WHERE queue = ? AND visible_at <= ? AND id > ? ORDER BY visible_at, id LIMIT 1',
      queue,
      after(0),
      lastSkipped(),
    )[0];
  const remove = ({ id }: Delivery): void => void sql('DELETE FROM messages WHERE id = ?', id);

  async function send(queue: QueueName, messages: readonly object[], delaySeconds = 0): Promise<void> {
    const visibleAt = after(Math.min(900, delaySeconds));
    await commit(() => {
      for (const message of messages)
        putMessage(database, { queue, body: JSON.stringify(message), visibleAt, receives: 0 });
    });
    sent.emit(queue);
  }

  function take(queue: QueueName, limit: number, hiddenSeconds: number): Delivery[] {
    const taken: Delivery[] = [];
    while (taken.length < limit) {
      const next = firstVisible(queue);
      if (!next) break;
      if (next.receives <= maxReceives[queue]) {
        sql(
          'UPDATE messages SET receives = ?, visible_at = ? WHERE id = ?',
          next.receives,
          after(hiddenSeconds),
          next.id,
        );
        taken.push(next);
        continue;
      }
      remove(next);
      if (queue !== 'dead') putMessage(database, { queue: 'dead', body: next.body, visibleAt: after(0), receives: 0 });
    }
    return taken;
  }

  return {
    sent,
    control: (message, delaySeconds) => send('control', [message], delaySeconds),
    lines: (messages, delaySeconds) => send('lines', messages, delaySeconds),
    // Reading first keeps an idle poll from taking the write lock.
    receive: async (queue, limit, hiddenSeconds) =>
      firstVisible(queue) ? commit(() => take(queue, limit, hiddenSeconds)) : [],
    skipBacklogWhile(condition) {
      const last = sql<{ id: number | null }>('SELECT max(id) AS id FROM messages')[0]?.id ?? 0;
      lastSkipped = () => (condition() ? last : 0);
    },
    async reclaim(seconds) {
      const hidden = 'receives > 0 AND visible_at > ?';
      if (sql(`SELECT 1 FROM messages WHERE ${hidden} LIMIT 1`, after(seconds)).length > 0)
        await commit(() => sql(`UPDATE messages SET visible_at = ? WHERE ${hidden}`, after(seconds), after(seconds)));
    },
    defer: ({ id, receives }, seconds) =>
      commit(
        () =>
          void sql('UPDATE messages SET visible_at = ? WHERE id = ? AND receives = ?', after(seconds), id, receives),
      ),
    remove: (delivery) => commit(() => remove(delivery)),
  };
}

/** Call inside `commit`. */
export function putMessage({ sql }: Database, { queue, body, visibleAt, receives }: MessageRow): void {
  sql('INSERT INTO messages (queue, body, visible_at, receives) VALUES (?, ?, ?, ?)', queue, body, visibleAt, receives);
}
