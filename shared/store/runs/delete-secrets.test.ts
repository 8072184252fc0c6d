import { expect, test } from 'vitest';
import { writeDecision } from '../../../test/support/harness/approvals.ts';
import { createHarness } from '../../../test/support/harness/harness.ts';
import type { Queued } from '../../../test/support/ports/memory-queues.ts';
import { deleteRunSecrets } from './delete-secrets.ts';

test('a delayed step does not delete the secrets of a run approved meanwhile (P1)', async () => {
  const harness = createHarness();
  harness.secrets.set('DATABASE_URL', 'hunter2-and-more');
  harness.pull(7, 'one', [{ id: 'a', things: { a: { secret: 'env://DATABASE_URL' } } }]);
  const id = await harness.command({ commit: 'one', environment: 'production', scope: 'main' });
  await harness.quiet();
  const parking = await harness.run(id);
  await writeDecision(harness, parking, 'approve');
  await harness.queues.queues.control({ format: 1, run: id, group: parking.repository.id });
  while ((await harness.run(id)).phase !== 'applying') await harness.deliver(harness.queues.takeAt(0) as Queued);
  await deleteRunSecrets(harness.world(), parking, 'plan');
  await harness.quiet();
  expect((await harness.run(id)).outcome).toBe('complete');
  expect(harness.provider.find('a')?.value).toBe('hunter2-and-more');
  expect(harness.memory.items().some((item) => item.sk === 'SEALED')).toBe(false);
});
