/** The CLI's in-process ports, held to the same contracts as the AWS ones. */
import { vi } from 'vitest';
import type { ControlMessage } from '../../events/control/control-message.ts';
import { LockkeeperError } from '../../shared/errors/error.ts';
import { createDatabase, type Database } from '../../shared/platform/sqlite/database.ts';
import { sqliteObjects } from '../../shared/platform/sqlite/objects.ts';
import { sqliteQueues } from '../../shared/platform/sqlite/queues.ts';
import { sqliteTable } from '../../shared/platform/sqlite/table.ts';
import { ResponseLost } from '../../shared/ports/table.ts';
import { manualClock } from '../support/ports/manual-clock.ts';
import { receives } from '../support/ports/redelivery.ts';
import { memoryQueuesUnkept } from './known-differences.ts';
import { objectsContract } from './objects-contract.ts';
import { queuesContract } from './queues-contract.ts';
import { tableContract } from './table-contract.ts';

function faultyDatabase(error: Error = new LockkeeperError({ code: 'STORE_UNREACHABLE', message: 'disk I/O error' })) {
  const real = createDatabase(':memory:');
  const commit = vi.fn(real.commit);
  const loseNext = (effect: 'done' | 'never'): void =>
    void commit.mockImplementationOnce(async (change) => {
      if (effect === 'done') await real.commit(change);
      throw error;
    });
  return { database: { ...real, commit } as Database, loseNext, stop: async () => real.close() };
}

tableContract('SQLite', async () => {
  const { database, loseNext, stop } = faultyDatabase(new ResponseLost());
  return { table: sqliteTable(database), loseNextWrite: loseNext, stop };
});

objectsContract('SQLite', async () => {
  const { database, loseNext, stop } = faultyDatabase();
  return { objects: sqliteObjects(database, Date), loseNextPut: loseNext, afterLoss: 'STORE_UNREACHABLE', stop };
});

queuesContract(
  'SQLite',
  async () => {
    const { database, loseNext, stop } = faultyDatabase();
    const clock = manualClock();
    const queues = sqliteQueues(database, clock);
    return {
      queues,
      receives,
      receive: async (queue, hiddenSeconds) =>
        (await queues.receive(queue, 10, hiddenSeconds)).map((delivery) => {
          const message = JSON.parse(delivery.body) as ControlMessage;
          return {
            message,
            receives: delivery.receives,
            group: message.group,
            requeue: (seconds) => queues.defer(delivery, seconds),
            finish: () => queues.remove(delivery),
          };
        }),
      dead: async () => (await queues.receive('dead', 10, 600)).map(({ body }) => JSON.parse(body)),
      delayed: async (queue) =>
        database.sql('SELECT id FROM messages WHERE queue = ? AND visible_at > ?', queue, clock.now()).length,
      loseNextSend: () => loseNext('done'),
      afterLoss: 'STORE_UNREACHABLE',
      pass: (seconds) => clock.advance(seconds * 1000),
      stop,
    };
  },
  memoryQueuesUnkept,
);
