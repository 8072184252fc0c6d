import { expect, it } from 'vitest';
import { memoryTable } from '../../../test/support/ports/memory-table.ts';
import { absent } from '../../ports/table.ts';
import { approvalRequestKey, runKey } from '../../table/keys.ts';
import { oldestApprovalRequestSeconds } from './oldest-request.ts';

const now = Date.parse('2026-03-01T12:00:00Z');
const clock = { now: () => now };

/** Waiting runs whose requests are `ago` seconds old. */
async function parked(
  ...questions: { readonly run: string; readonly ago: number; readonly state?: 'open' | 'closed' }[]
) {
  const { table } = memoryTable();
  for (const { run, ago, state = 'open' } of questions) {
    const question = { q: 1, digest: `digest of ${run}` };
    await table.write(
      runKey(run),
      { put: { id: run, status: 'awaiting', since: '2026-03-02T00:00:00.000Z', question } },
      absent,
    );
    await table.write(
      approvalRequestKey(question.digest, run, 1),
      { put: { ...question, run, state, expiresAt: now, askedAt: new Date(now - ago * 1000).toISOString() } },
      absent,
    );
  }
  return { table, clock };
}

it('returns the age of the oldest request', async () => {
  expect(
    await oldestApprovalRequestSeconds(
      await parked({ run: 'a', ago: 60 }, { run: 'b', ago: 7200 }, { run: 'c', ago: 5 }),
    ),
  ).toBe(7200);
});

it('returns 0 without requests, so that the alarm clears', async () => {
  expect(await oldestApprovalRequestSeconds(await parked())).toBe(0);
});

it('skips closed and unwritten requests', async () => {
  const world = await parked({ run: 'a', ago: 7200, state: 'closed' }, { run: 'b', ago: 10 });
  await world.table.write(
    runKey('c'),
    { put: { id: 'c', status: 'awaiting', since: '2026-03-02T00:00:00.000Z', question: { q: 1, digest: 'none' } } },
    absent,
  );
  expect(await oldestApprovalRequestSeconds(world)).toBe(10);
});

it('skips other item types', async () => {
  const world = await parked({ run: 'a', ago: 10 });
  await world.table.write(
    runKey('intruder'),
    { put: { id: 'intruder', status: 'awaiting', since: '2026-03-02T00:00:00.000Z' } },
    absent,
  );
  expect(await oldestApprovalRequestSeconds(world)).toBe(10);
});
