import { beforeEach, expect, it } from 'vitest';
import { submitDecision } from '../../../../shared/approvals/decisions/submit-decision.ts';
import { retryRun } from '../../../../shared/lifecycle/control/retry.ts';
import type { Run } from '../../../../shared/model/run/run.ts';
import type { RequestedApproval } from '../../../../shared/model/run/run-approval.ts';
import { createHarness, type Harness, repository } from '../../../../test/support/harness/harness.ts';
import type { Store } from '../../../queries/reader.ts';
import { recordOrFindDecision } from './decide.ts';

const kim = { name: 'kim', through: 'machine' as const };

let harness: Harness;
beforeEach(() => {
  harness = createHarness('local');
});

async function decided(id: string, verdict: 'approve' | 'reject'): Promise<Run> {
  await harness.quiet();
  const run = await harness.run(id);
  await submitDecision(harness.world(), run, run.approval.request as RequestedApproval, { verdict, person: kim });
  await harness.quiet();
  return harness.run(id);
}

it('does not report an old rejection for a plan that was later approved and applied', async () => {
  harness.pull(7, 'one', [{ id: 'a', things: { x: '1' } }]);
  const rejected = await decided(
    await harness.command({ commit: 'one', environment: 'production', scope: 'main' }),
    'reject',
  );
  harness.clock.advance(1000);
  const applied = await decided(await retryRun(harness.world(), rejected), 'approve');
  expect([rejected.outcome, applied.outcome]).toEqual(['rejected', 'complete']);
  expect(applied.approval.request?.digest).toBe(rejected.approval.request?.digest);

  const prefix = (applied.approval.request as RequestedApproval).digest.slice(0, 12);
  const notes: string[] = [];
  const say = (verdict: 'approve' | 'reject') =>
    recordOrFindDecision(harness.world() as unknown as Store, repository.id, prefix, { verdict, person: kim }, (text) =>
      notes.push(text),
    );
  await expect(say('reject')).rejects.toMatchObject({
    problem: {
      code: 'QUESTION_UNKNOWN',
      message: expect.stringMatching(
        new RegExp(`you approved it at .* in run ${applied.id.slice(0, 12)}, which has ended as complete`),
      ),
      next: expect.arrayContaining([expect.objectContaining({ verb: 'undo', run: applied.id })]),
    },
  });
  expect((await say('approve')).run.id).toBe(applied.id);
  expect(notes).toEqual([expect.stringContaining('Showing the result')]);
});
