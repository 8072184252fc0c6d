import { expect, test } from 'vitest';
import { runAwaitingApproval } from '../../../test/support/harness/approvals.ts';
import { deliverUntil } from '../../../test/support/harness/deliver-until.ts';
import { createHarness, type Harness, repository } from '../../../test/support/harness/harness.ts';
import { enableSlackApprovals, press } from '../../../test/support/harness/slack.ts';
import { submitDecision } from '../../approvals/decisions/submit-decision.ts';
import { releaseAndWake } from '../../lifecycle/control/run-lease.ts';
import { type Run, runScope } from '../../model/run/run.ts';
import type { RequestedApproval } from '../../model/run/run-approval.ts';
import { approvalRequestTag } from '../../store/approvals/approval-request.ts';
import { findPendingApproval, listPendingApprovals } from '../../store/approvals/find-request.ts';
import { grantLease } from '../../store/lease/lease.ts';

/** A run approved by robin, whose approval check waits for another run's lease. */
async function waitingForLease(): Promise<{ harness: Harness; run: Run; goOn: () => Promise<Run> }> {
  const harness = createHarness('installation');
  enableSlackApprovals(harness);
  const run = await runAwaitingApproval(harness, [{ id: 'a', things: { x: '1' } }], 'one', {
    options: { busy: 'wait' },
  });
  harness.code.merged.set(run.commit, 7);
  await grantLease(harness.world({ leaseTtl: 900_000 }), runScope(run), 'another');
  await submitDecision(harness.world(), run, digestAndQ(run), {
    verdict: 'approve',
    person: { name: 'robin', through: 'github' },
  });
  await waits(harness, run);
  const goOn = async () => {
    await releaseAndWake(harness.world(), { ...run, id: 'another' });
    await harness.quiet();
    return harness.run(run.id);
  };
  return { harness, run, goOn };
}

const digestAndQ = ({ approval }: Run) => approval.request as RequestedApproval;
const waits = (harness: Harness, run: Run) =>
  deliverUntil(harness, async () => (await harness.run(run.id)).timers.leaseRetryAt !== undefined);
const alex = { login: 'alex', type: 'User' } as const;

const channels: readonly [string, (harness: Harness, run: Run) => Promise<unknown>][] = [
  ['in Slack', (harness) => press(harness, { user: 'U0000ALEX', button: 'Reject' })],
  [
    'by a button of the check',
    (harness, run) => {
      const { digest, q } = digestAndQ(run);
      const button = {
        verb: 'reject',
        digest: digest.slice(0, 12),
        requestTag: approvalRequestTag({ run: run.id, q }),
      } as const;
      const check = { sha: run.commit, externalId: run.id, id: 1, pressed: button };
      return harness.happens({
        format: 4,
        event: 'check_run',
        action: 'requested_action',
        repository,
        sender: alex,
        check,
      });
    },
  ],
  [
    'in a comment',
    (harness, run) => {
      const answered = { verdict: 'reject', digest: digestAndQ(run).digest.slice(0, 12) } as const;
      harness.code.written.set(1, { login: 'alex', body: `/lockkeeper reject ${answered.digest}` });
      return harness.happens({
        format: 4,
        event: 'issue_comment',
        action: 'created',
        repository,
        sender: alex,
        comment: { pullRequest: 7, id: 1, answered },
      });
    },
  ],
  [
    'at a terminal',
    async (harness, run) => {
      const question = await findPendingApproval(harness.world(), repository.id, digestAndQ(run).digest);
      return submitDecision(harness.world(), question.run, question, {
        verdict: 'reject',
        person: { name: 'alex', through: 'github' },
      });
    },
  ],
];

test.each(channels)(
  'a rejection given %s while the approval check waits for the lease stops the run (P7)',
  async (_, reject) => {
    const { harness, run, goOn } = await waitingForLease();
    await reject(harness, run);
    await harness.quiet();
    expect(await goOn()).toMatchObject({ phase: 'done', outcome: 'rejected' });
    expect(harness.provider.writes).toEqual([]);
  },
);

test.each(channels)('a rejection given %s after the lines have started has no effect (P7)', async (_, reject) => {
  const { harness, run, goOn } = await waitingForLease();
  expect(await goOn()).toMatchObject({ outcome: 'complete' });
  await reject(harness, run).catch(() => undefined);
  await harness.quiet();
  expect(
    harness.memory.items().filter(({ sk, verdict }) => sk.startsWith('DECISION#') && verdict === 'reject'),
  ).toEqual([]);
});

test('a run in its approval check is not listed as pending', async () => {
  const { harness, run } = await waitingForLease();
  expect((await harness.run(run.id)).phase).toBe('guarding');
  expect(await listPendingApprovals(harness.world(), repository.id)).toEqual([]);
});
