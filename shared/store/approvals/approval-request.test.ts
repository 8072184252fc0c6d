import { expect, test } from 'vitest';
import { countingIds } from '../../../test/support/ports/counting-ids.ts';
import { manualClock } from '../../../test/support/ports/manual-clock.ts';
import { memoryTable } from '../../../test/support/ports/memory-table.ts';
import {
  type ApprovalRequest,
  closeApprovalRequest,
  findOpenApprovalRequests,
  openApprovalRequest,
  readApprovalRequest,
  storeToken,
} from './approval-request.ts';

const question: ApprovalRequest = {
  run: 'run',
  q: 1,
  digest: 'd'.repeat(64),
  state: 'open',
  askedAt: '2026-01-01T00:00:00.000Z',
  expiresAt: 1,
};

async function opened() {
  const memory = memoryTable();
  const writer = { table: memory.table, ids: countingIds(), clock: manualClock() };
  await openApprovalRequest(writer, question, { repository: '7', environment: 'production', scope: 'main' });
  return { memory, writer };
}

test('an earlier task token never replaces a later one (P7) [MUT-15]', async () => {
  const { writer } = await opened();
  const at = (second: number, retry: number) => `2026-01-01T00:00:0${second}.000Z#${retry}`;
  await storeToken(writer, question, 'later', at(2, 0));
  expect(await storeToken(writer, question, 'earlier', at(1, 3))).toMatchObject({ token: 'later' });
  expect(await storeToken(writer, question, 'retried', at(2, 1))).toMatchObject({ token: 'retried' });
});

test('a delayed step cannot reopen a closed request', async () => {
  const { memory, writer } = await opened();
  await closeApprovalRequest(writer, question);
  await openApprovalRequest(writer, question, { repository: '7', environment: 'production', scope: 'main' });
  expect(await readApprovalRequest(memory.table, question.digest, 'run', 1)).toMatchObject({ state: 'closed' });
  expect(await findOpenApprovalRequests(memory.table, '7', 'dddd')).toEqual([]);
});
