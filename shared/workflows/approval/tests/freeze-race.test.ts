import { describe, expect, test } from 'vitest';
import { problemOfReport } from '../../../../functions/cli/output/exit-code.ts';
import { putPolicy, runAwaitingApproval, wake, writeDecision } from '../../../../test/support/harness/approvals.ts';
import { comesFrom, deliverUntil } from '../../../../test/support/harness/deliver-until.ts';
import { createHarness, type Harness, maintainer, repository } from '../../../../test/support/harness/harness.ts';
import { deployedTo } from '../../../../test/support/harness/rounds.ts';
import { consistencyViolations } from '../../../../test/support/invariants/consistency.ts';
import { withdrawDecisionByDigest } from '../../../approvals/decisions/submit-decision.ts';
import { outcomeOf } from '../../../render/text/run/outcome.ts';
import { freeze, unfreeze } from '../../../store/freezes/freeze.ts';

const one = [{ id: 'a', things: { x: '1' } }];
const isWrite = (name: string): boolean => name === 'table.write';
const rechecked = JSON.stringify({ version: 1, environments: { production: { recheck: true } } });

const writer = (harness: Harness) => ({ ...harness.world(), table: harness.memory.table });
let words = 0;
const origin = (harness: Harness) => ({
  by: { name: 'ada', through: 'github' } as const,
  start: `word ${++words}`,
  at: new Date(harness.clock.now()).toISOString(),
});
const startFreeze = (harness: Harness) =>
  freeze(writer(harness), repository.id, 'production', origin(harness), '2h', 'year end');
async function endFreeze(harness: Harness): Promise<void> {
  harness.clock.advance(1000);
  await unfreeze(writer(harness), repository.id, 'production', origin(harness));
}

const openRequests = (harness: Harness) =>
  harness.memory.items().filter((item) => item.sk.startsWith('QUESTION#') && item['state'] === 'open');

/** Crashes the approval check at its nth write, then freezes production. Undefined if it has fewer writes. */
async function frozenAt(
  nth: number,
  policy?: string,
): Promise<{ harness: Harness; id: string; began: boolean } | undefined> {
  const harness = createHarness();
  if (policy) putPolicy(harness, policy);
  const run = await runAwaitingApproval(harness, one);
  await writeDecision(harness, run, 'approve');
  await wake(harness, run);
  const message = await deliverUntil(harness, (next) => comesFrom(next, 'guard'));
  if (!message) throw new Error('no guard');
  harness.fates.plan(nth, 'before', isWrite);
  await harness.deliver(harness.queues.takeAt(harness.queues.waiting().indexOf(message)) ?? message);
  if (harness.fates.met() === undefined) return undefined;
  const began = (await harness.run(run.id)).phase === 'applying';
  await startFreeze(harness);
  await harness.quiet();
  for (let times = 0; times < 4; times += 1) await harness.sweep();
  return { harness, id: run.id, began };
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
      const { harness, id, began } = stood;
      if (began) continue;
      parked.push(nth);
      const run = await harness.run(id);
      expect([nth, run.phase, run.approval.request?.q, run.approval.consumed, harness.provider.writes.length]).toEqual([
        nth,
        'awaiting',
        1,
        undefined,
        0,
      ]);
      expect([nth, ...openRequests(harness).map((item) => [item['run'], item['repo']])]).toEqual([
        nth,
        [id, repository.id],
      ]);
      await endFreeze(harness);
      await harness.sweep();
      expect([nth, (await harness.run(id)).outcome, (await harness.report(id)).decisions?.length]).toEqual([
        nth,
        'complete',
        1,
      ]);
      expect([nth, openRequests(harness), consistencyViolations(harness), [...harness.states.open]]).toEqual([
        nth,
        [],
        [],
        [],
      ]);
    }
    // Covers the claim, consuming the decision and closing the request.
    expect(parked.length).toBeGreaterThan(5);
  });

  test('the approver can withdraw during the freeze', async () => {
    for (let nth = 0; ; nth += 1) {
      const stood = await frozenAt(nth, policy);
      if (stood === undefined) break;
      const { harness, id, began } = stood;
      if (began) continue;
      const run = await harness.run(id);
      await withdrawDecisionByDigest(
        { ...harness.world(), table: harness.memory.table },
        repository.id,
        run.approval.request?.digest.slice(0, 12) ?? '',
        maintainer,
      );
      await endFreeze(harness);
      await harness.sweep();
      expect([nth, (await harness.run(id)).phase, harness.provider.writes.length]).toEqual([nth, 'awaiting', 0]);
    }
  });
});

test('a started release resumes during a freeze, despite a crash at any write (P7)', async () => {
  for (let nth = 0; ; nth += 1) {
    const harness = createHarness();
    const asked = await runAwaitingApproval(harness, [
      { id: 'a', things: { x: '1' } },
      { id: 'b', things: { y: { from: 'a.url' } } },
    ]);
    await writeDecision(harness, asked, 'approve');
    await wake(harness, asked);
    await harness.quiet();
    expect((await harness.run(asked.id)).phase).toBe('waiting');
    await startFreeze(harness);
    harness.fates.plan(nth, 'before', isWrite);
    await deployedTo(harness, asked, 'one').catch(() => undefined);
    const met = harness.fates.met();
    for (let times = 0; times < 4 && (await harness.run(asked.id)).phase !== 'done'; times += 1) {
      await harness.sweep();
      // A resumed run ignores the duplicate event.
      await deployedTo(harness, asked, 'one');
    }
    expect([nth, met, (await harness.run(asked.id)).outcome]).toEqual([nth, met, 'complete']);
    if (met === undefined) break;
  }
});

test('a request that expires during a freeze reports the freeze as the cause', async () => {
  const harness = createHarness();
  putPolicy(harness, JSON.stringify({ version: 1, environments: { production: { expires: '1h' } } }));
  const asked = await runAwaitingApproval(harness, one);
  await startFreeze(harness);
  await writeDecision(harness, asked, 'approve');
  await wake(harness, asked);
  await harness.quiet();
  harness.clock.advance(61 * 60_000);
  await harness.sweep();
  expect(await harness.run(asked.id)).toMatchObject({ outcome: 'expired', progress: { problem: { code: 'FROZEN' } } });
  const report = await harness.report(asked.id);
  expect(outcomeOf(report).title).toBe('Expired during a freeze, no changes made');
  expect(problemOfReport(report)).toMatchObject({
    code: 'EXPIRED',
    message: expect.stringMatching(/^Plan \w{12} was approved, but expired during a freeze: production is frozen/),
  });
});
