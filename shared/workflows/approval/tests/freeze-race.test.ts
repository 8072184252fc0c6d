import { describe, expect, test } from 'vitest';
import { problemOfReport } from '../../../../functions/cli/output/exit-code.ts';
import { localUser, putPolicy, runAwaitingApproval, wake, writeDecision } from '../../../../test/support/harness/approvals.ts';
import { comesFrom, deliverUntil } from '../../../../test/support/harness/deliver-until.ts';
import { createHarness, type Harness, repository } from '../../../../test/support/harness/harness.ts';
import { deployedTo } from '../../../../test/support/harness/rounds.ts';
import { consistencyViolations } from '../../../../test/support/invariants/consistency.ts';
import { withdrawDecisionByDigest } from '../../../approvals/withdraw-decision.ts';
import { outcomeOf } from '../../../render/text/outcome.ts';
import { freeze, unfreeze } from '../../../store/freezes/freeze.ts';

const one = [{ id: 'a', things: { x: '1' } }];
const isWrite = (name: string): boolean => name === 'table.write';
const rechecked = JSON.stringify({ version: 1, environments: { production: { recheck: true } } });

const writer = (bench: Harness) => ({ table: bench.memory.table, ids: bench.world().ids });
let words = 0;
const origin = (bench: Harness) => ({
  by: { name: 'ada', through: 'github' } as const,
  start: `word ${++words}`,
  at: new Date(bench.clock.now()).toISOString(),
});
const startFreeze = (bench: Harness) => freeze(writer(bench), repository.id, 'production', origin(bench), '2h', 'year end');
async function endFreeze(bench: Harness): Promise<void> {
  bench.clock.advance(1000);
  await unfreeze(writer(bench), repository.id, 'production', origin(bench));
}

const openRequests = (bench: Harness) => bench.memory.items().filter((item) => item.sk.startsWith('QUESTION#') && item['state'] === 'open');

/** Crashes the approval check at its nth write, then freezes production. Undefined if it has fewer writes. */
async function frozenAt(nth: number, policy?: string): Promise<{ bench: Harness; id: string; began: boolean } | undefined> {
  const bench = createHarness();
  if (policy) putPolicy(bench, policy);
  const run = await runAwaitingApproval(bench, one);
  await writeDecision(bench, run, 'approve');
  await wake(bench, run);
  const message = await deliverUntil(bench, (next) => comesFrom(next, 'guard'));
  if (!message) throw new Error('no guard');
  bench.fates.plan(nth, 'before', isWrite);
  await bench.deliver(bench.queues.takeAt(bench.queues.waiting().indexOf(message)) ?? message);
  if (bench.fates.met() === undefined) return undefined;
  const began = (await bench.run(run.id)).phase === 'applying';
  await startFreeze(bench);
  await bench.quiet();
  for (let times = 0; times < 4; times += 1) await bench.sweep();
  return { bench, id: run.id, began };
}

describe.each([
  ['', undefined],
  [', before a recheck or in it', rechecked],
])('the approval check crashes%s, and the environment is frozen', (_more, policy) => {
  test('the request stays open and its approval applies after the freeze (P7, I7) [MUT-9]', async () => {
    const parked: number[] = [];
    for (let nth = 0; ; nth += 1) {
      const stood = await frozenAt(nth, policy);
      if (stood === undefined) break;
      const { bench, id, began } = stood;
      if (began) continue;
      parked.push(nth);
      const run = await bench.run(id);
      expect([nth, run.phase, run.question?.q, run.honoured, bench.provider.writes.length]).toEqual([nth, 'awaiting', 1, undefined, 0]);
      expect([nth, ...openRequests(bench).map((item) => [item['run'], item['repo']])]).toEqual([nth, [id, repository.id]]);
      await endFreeze(bench);
      await bench.sweep();
      expect([nth, (await bench.run(id)).outcome, (await bench.report(id)).decisions?.length]).toEqual([nth, 'complete', 1]);
      expect([nth, openRequests(bench), consistencyViolations(bench), [...bench.states.open]]).toEqual([nth, [], [], []]);
    }
    // Covers the claim, consuming the decision and closing the request.
    expect(parked.length).toBeGreaterThan(5);
  });

  test('the approver can withdraw during the freeze', async () => {
    for (let nth = 0; ; nth += 1) {
      const stood = await frozenAt(nth, policy);
      if (stood === undefined) break;
      const { bench, id, began } = stood;
      if (began) continue;
      const run = await bench.run(id);
      await withdrawDecisionByDigest({ ...bench.world(), table: bench.memory.table }, repository.id, run.question?.digest.slice(0, 12) ?? '', localUser);
      await endFreeze(bench);
      await bench.sweep();
      expect([nth, (await bench.run(id)).phase, bench.provider.writes.length]).toEqual([nth, 'awaiting', 0]);
    }
  });
});

test('a started release resumes during a freeze, despite a crash at any write (P7)', async () => {
  for (let nth = 0; ; nth += 1) {
    const bench = createHarness();
    const asked = await runAwaitingApproval(bench, [
      { id: 'a', things: { x: '1' } },
      { id: 'b', things: { y: { from: 'a.url' } } },
    ]);
    await writeDecision(bench, asked, 'approve');
    await wake(bench, asked);
    await bench.quiet();
    expect((await bench.run(asked.id)).phase).toBe('waiting');
    await startFreeze(bench);
    bench.fates.plan(nth, 'before', isWrite);
    await deployedTo(bench, asked, 'one').catch(() => undefined);
    const met = bench.fates.met();
    for (let times = 0; times < 4 && (await bench.run(asked.id)).phase !== 'done'; times += 1) {
      await bench.sweep();
      // A resumed run ignores the duplicate event.
      await deployedTo(bench, asked, 'one');
    }
    expect([nth, met, (await bench.run(asked.id)).outcome]).toEqual([nth, met, 'complete']);
    if (met === undefined) break;
  }
});

test('a request that expires during a freeze reports the freeze as the cause', async () => {
  const bench = createHarness();
  putPolicy(bench, JSON.stringify({ version: 1, environments: { production: { expires: '1h' } } }));
  const asked = await runAwaitingApproval(bench, one);
  await startFreeze(bench);
  await writeDecision(bench, asked, 'approve');
  await wake(bench, asked);
  await bench.quiet();
  bench.clock.advance(61 * 60_000);
  await bench.sweep();
  expect(await bench.run(asked.id)).toMatchObject({ outcome: 'expired', problem: { code: 'FROZEN' } });
  const report = await bench.report(asked.id);
  expect(outcomeOf(report).title).toBe('Expired during a freeze, no changes made');
  expect(problemOfReport(report)).toMatchObject({
    code: 'EXPIRED',
    message: expect.stringMatching(/^Plan \w{12} was approved, but expired during a freeze: production is frozen/),
  });
});
