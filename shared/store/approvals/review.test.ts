import { expect, test } from 'vitest';
import { runAwaitingApproval } from '../../../test/support/harness/approvals.ts';
import { createHarness } from '../../../test/support/harness/harness.ts';
import { RetryLater } from '../../errors/error.ts';
import { absent } from '../../ports/table.ts';
import { runKey } from '../../table/keys.ts';
import { registerRequest } from './review.ts';

test('of two runs that register a request at once, the second repeats its step and then finds the first', async () => {
  const harness = createHarness();
  const asked = await runAwaitingApproval(harness, [{ id: 'a', things: { x: '1' } }]);
  const later = { ...asked, id: 'later' };
  const { table, ids, clock } = createHarness().world();
  const ports = { table, ids, clock };
  const [first, second] = await Promise.allSettled([registerRequest(ports, asked), registerRequest(ports, later)]);
  expect([first.status, second]).toEqual(['fulfilled', { status: 'rejected', reason: expect.any(RetryLater) }]);
  await table.write(runKey(asked.id), { put: { ...(await harness.memory.table.get(runKey(asked.id))) } }, absent);
  expect((await registerRequest(ports, later))?.id).toBe(asked.id);
});
