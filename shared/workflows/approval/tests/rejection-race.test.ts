import { expect, test } from 'vitest';
import { runAwaitingApproval, wake, writeDecision } from '../../../../test/support/harness/approvals.ts';
import { comesFrom, deliverUntil } from '../../../../test/support/harness/deliver-until.ts';
import { createHarness } from '../../../../test/support/harness/harness.ts';

const changes = [{ id: 'a', things: { x: '1' } }];
const isWrite = (name: string): boolean => name === 'table.write';

/** Pauses the approval check before its nth write while another user rejects. Undefined if it has fewer writes. */
async function rejectedAt(nth: number, policy?: object): Promise<{ outcome: string; written: number; honoured: boolean } | undefined> {
  const bench = createHarness();
  if (policy) bench.code.commit('tip', 'lockkeeper.yaml', JSON.stringify(policy));
  if (policy) bench.code.tips.set('main', 'tip');
  const run = await runAwaitingApproval(bench, changes);
  await writeDecision(bench, run, 'approve');
  await wake(bench, run);
  const message = await deliverUntil(bench, (next) => comesFrom(next, 'guard'));
  if (!message) throw new Error('no guard');
  bench.fates.plan(nth, 'frozen', isWrite);
  const still = bench.fates.frozen().then(() => true);
  const guarding = bench.deliver(bench.queues.takeAt(bench.queues.waiting().indexOf(message)) ?? message).then(() => false);
  if (!(await Promise.race([still, guarding]))) return undefined;
  const honoured = (await bench.run(run.id)).honoured !== undefined;
  await writeDecision(bench, run, 'reject', { name: 'lee', through: 'machine' });
  await wake(bench, run);
  bench.fates.thaw();
  await guarding;
  await bench.quiet();
  return { outcome: String((await bench.run(run.id)).outcome), written: bench.provider.names().length, honoured };
}

test.each([
  ['', undefined],
  [', and lines are looked at again', { version: 1, environments: { production: { recheck: true } } }],
])('a rejection during the approval check wins unless the approval is already consumed%s (I7)', async (_more, policy) => {
  const ends: string[] = [];
  for (let nth = 0; ; nth += 1) {
    const end = await rejectedAt(nth, policy);
    if (end === undefined) break;
    if (!end.honoured) expect([nth, end.outcome, end.written]).toEqual([nth, 'rejected', 0]);
    ends.push(`${end.outcome} ${end.honoured}`);
  }
  expect(ends).toContain('rejected false');
  expect(ends).toContain(policy ? 'rejected true' : 'complete true');
});
