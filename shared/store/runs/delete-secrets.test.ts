import { expect, test } from 'vitest';
import type { Queued } from '../../../test/support/ports/memory-queues.ts';
import { writeAnswer } from '../../../test/support/ports/people.ts';
import { openWorkbench } from '../../../test/support/ports/workbench.ts';
import { deleteRunSecrets } from './delete-secrets.ts';

test('a delayed step does not delete the secrets of a run approved meanwhile (P1, R1.31)', async () => {
  const bench = openWorkbench();
  bench.secrets.set('DATABASE_URL', 'hunter2-and-more');
  bench.pull(7, 'one', [{ id: 'a', things: { a: { secret: 'env://DATABASE_URL' } } }]);
  const id = await bench.command({ commit: 'one', environment: 'production', scope: 'main' });
  await bench.quiet();
  const parking = await bench.run(id);
  await writeAnswer(bench, parking, 'approve');
  await bench.queues.queues.control({ format: 1, run: id, group: parking.repository.id });
  while ((await bench.run(id)).phase !== 'applying') await bench.deliver(bench.queues.takeAt(0) as Queued);
  await deleteRunSecrets(bench.world(), parking, 'plan');
  await bench.quiet();
  expect((await bench.run(id)).outcome).toBe('complete');
  expect(bench.provider.find('a')?.value).toBe('hunter2-and-more');
  expect(bench.memory.items().some((item) => item.sk === 'SEALED')).toBe(false);
});
