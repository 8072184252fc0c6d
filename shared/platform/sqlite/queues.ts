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

/** Whether a message was sent through this connection or another. */
export type Sender = 'this' | 'other';

type Admission = (run: string, sender: Sender) => Promise<boolean>;

interface Restriction {
  readonly admits: Admission;
  /** The id of the last message that was queued before the restriction. */
  readonly backlog: number;
  /** The id of the last message that `admits` has seen. */
  reviewed: number;
  readonly sentHere: Set<number>;
  readonly runs: Set<string>;
}

const runOfMessage = "CASE WHEN json_valid(body) THEN json_extract(body, '$.run') END";

/** Both ends of the queues, with the delivery rules of SQS. */
export interface SqliteQueues extends Queues {
  /** Emits a queue's name after each send through this connection. */
  readonly sent: EventEmitter<Record<QueueName, []>>;
  /** Takes up to `limit` visible messages and hides them. */
  receive(queue: QueueName, limit: number, hiddenSeconds: number): Promise<Delivery[]>;
  /**
   * Makes `receive` pass over the messages that are queued now, and over later ones that name a run. Once `admits` accepts a later
   * message, all those of its run are delivered. Undefined lifts the restriction.
   */
  admitOnly(admits: Admission | undefined): void;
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
  let restriction: Restriction | undefined;
  const lastId = (): number => sql<{ id: number | null }>('SELECT max(id) AS id FROM messages')[0]?.id ?? 0;
  const admitted = `AND coalesce(${runOfMessage} IN (SELECT value FROM json_each(?)), id > ?)`;
  const firstVisible = (queue: QueueName): Delivery | undefined =>
    sql<Delivery>(
      `SELECT id, body, receives + 1 AS receives FROM messages WHERE queue = ? AND visible_at <= ? ${restriction ? admitted : ''} ORDER BY visible_at, id LIMIT 1`,
      queue,
      after(0),
      // In an empty list, SQL finds even NULL to be absent.
      ...(restriction ? [JSON.stringify(['', ...restriction.runs]), restriction.backlog] : []),
    )[0];
  const remove = ({ id }: Delivery): void => void sql('DELETE FROM messages WHERE id = ?', id);

  async function send(queue: QueueName, messages: readonly object[], delaySeconds = 0): Promise<void> {
    const visibleAt = after(Math.min(900, delaySeconds));
    await commit(() => {
      for (const message of messages) {
        putMessage(database, { queue, body: JSON.stringify(message), visibleAt, receives: 0 });
        restriction?.sentHere.add(lastId());
      }
    });
    sent.emit(queue);
  }

  async function review(current: Restriction): Promise<void> {
    const query = `SELECT id, ${runOfMessage} AS run FROM messages WHERE id > ? ORDER BY id`;
    const added = sql<{ id: number; run: unknown }>(query, current.reviewed);
    current.reviewed = added.at(-1)?.id ?? current.reviewed;
    for (const { id, run } of added) {
      const sender = current.sentHere.delete(id) ? 'this' : 'other';
      if (typeof run === 'string' && !current.runs.has(run) && (await current.admits(run, sender)))
        current.runs.add(run);
    }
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
    async receive(queue, limit, hiddenSeconds) {
      if (restriction) await review(restriction);
      // Reading first keeps an idle poll from taking the write lock.
      return firstVisible(queue) ? commit(() => take(queue, limit, hiddenSeconds)) : [];
    },
    admitOnly(admits) {
      const backlog = lastId();
      restriction = admits && { admits, backlog, reviewed: backlog, sentHere: new Set(), runs: new Set() };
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
