import { expect, onTestFinished, test, vi } from 'vitest';
import { systemClock } from '../../../../../shared/platform/clock.ts';
import { createDatabase } from '../../../../../shared/platform/sqlite/database.ts';
import { sqliteQueues } from '../../../../../shared/platform/sqlite/queues.ts';
import { timingOf } from '../../../../runtime/settings.ts';
import { consume } from './consumer.ts';
import { withTimeLimit } from './workers.ts';

test('a stuck job frees the only slot, and its message stays queued', async () => {
  const database = createDatabase(':memory:');
  const queues = sqliteQueues(database, systemClock);
  for (const run of ['stuck', 'next']) await queues.control({ format: 1, run, group: '1' });
  const job = vi.fn(async () => ({ batchItemFailures: [] })).mockReturnValueOnce(new Promise(() => undefined));
  const log = { info: vi.fn(), warn: vi.fn(), error: vi.fn() };
  const handler = () => withTimeLimit(job, { timing: { ...timingOf({}), functionTimeout: 1 }, log });
  const consumer = consume(queues, {
    queue: 'control',
    concurrency: 1,
    visibilitySeconds: 600,
    handler,
    onError: log.error,
  });
  onTestFinished(() => {
    consumer.stop();
    database.close();
  });
  await consumer.idle();
  expect(job).toHaveBeenCalledTimes(2);
  expect(log.warn).toHaveBeenCalledOnce();
  expect(database.sql('SELECT body FROM messages')).toEqual([{ body: expect.stringContaining('stuck') }]);
});
