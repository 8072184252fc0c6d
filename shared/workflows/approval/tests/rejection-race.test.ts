import { expect, test } from 'vitest';
import { runAwaitingApproval, wake, writeDecision } from '../../../../test/support/harness/approvals.ts';
import { comesFrom, deliverUntil } from '../../../../test/support/harness/deliver-until.ts';
import { createHarness } from '../../../../test/support/harness/harness.ts';

const changes = [{ id: 'a', things: { x: '1' } }];
const isWrite = (name: string): boolean => name === 'table.write';

/** Pauses the approval check before its nth write while another user rejects. Undefined if it has fewer writes. */
async function rejectedAt(
  nth: number,
  policy?: object,
): Promise<{ outcome: string; written: number; honoured: boolean } | undefined> {
  const harness = createHarness();
  if (policy) harness.code.commit('tip', 'lockkeeper.yaml', JSON.stringify(policy));
  if (policy) harness.code.tips.set('main', 'tip');
  const run = await runAwaitingApproval(harness, changes);
  await writeDecision(harness, run, 'approve');
  await wake(harness, run);
  const message = await deliverUntil(harness, (next) => comesFrom(next, 'guard'));
  if (!message) throw new Error('no guard');
  harness.fates.plan(nth, 'frozen', isWrite);
  const still = harness.fates.frozen().then(() => true);
  const guarding = harness
    .deliver(harness.queues.takeAt(harness.queues.waiting().indexOf(message)) ?? message)
    .then(() => false);
  if (!(await Promise.race([still, guarding]))) return undefined;
  const honoured = (await harness.run(run.id)).approval.consumed !== undefined;
  harness.code.people.set('lee', 'maintain');
  await writeDecision(harness, run, 'reject', { name: 'lee', through: 'github' });
  await wake(harness, run);
  harness.fates.thaw();
  await guarding;
  await harness.quiet();
  return { outcome: String((await harness.run(run.id)).outcome), written: harness.provider.names().length, honoured };
}

test.each([
  ['', undefined],
  [', and lines are looked at again', { version: 1, environments: { production: { recheck: true } } }],
])(
  'a rejection during the approval check wins unless the approval is already consumed%s (I7)',
  async (_more, policy) => {
    const ends: string[] = [];
    for (let nth = 0; ; nth += 1) {
      const end = await rejectedAt(nth, policy);
      if (end === undefined) break;
      if (!end.honoured) expect([nth, end.outcome, end.written]).toEqual([nth, 'rejected', 0]);
      ends.push(`${end.outcome} ${end.honoured}`);
    }
    expect(ends).toContain('rejected false');
    expect(ends).toContain(policy ? 'rejected true' : 'complete true');
  },
);
