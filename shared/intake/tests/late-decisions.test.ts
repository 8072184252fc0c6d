import { expect, test } from 'vitest';
import { runAwaitingApproval } from '../../../test/support/harness/approvals.ts';
import { createHarness, type Harness, repository } from '../../../test/support/harness/harness.ts';
import { enableSlackApprovals, lastEphemeral, press } from '../../../test/support/harness/slack.ts';
import type { Queued } from '../../../test/support/ports/memory-queues.ts';
import { withdrawDecisionByDigest } from '../../approvals/decisions/submit-decision.ts';
import type { Run } from '../../model/run/run.ts';
import { approvalRequestTag } from '../../store/approvals/approval-request.ts';
import { readDecisions } from '../../store/approvals/decision.ts';

/** A request for two approvals, published in Slack and on the commit. */
async function awaitingApproval(): Promise<{ harness: Harness; run: Run }> {
  const harness = createHarness('installation');
  enableSlackApprovals(harness, { required: 2 });
  return { harness, run: await runAwaitingApproval(harness, [{ id: 'a', things: { x: '1' } }]) };
}

const requestOf = ({ id, approval }: Run) => ({
  run: id,
  q: approval.request?.q as number,
  digest: approval.request?.digest as string,
});
const decisionsOf = (harness: Harness, run: Run) => readDecisions(harness.memory.table, requestOf(run));

const nextMessage = (harness: Harness) => harness.deliver(harness.queues.takeAt(0) as Queued);

/** Processes the next message but crashes before marking its record done, so it is redelivered. */
async function crashBeforeDone(harness: Harness, item: string): Promise<void> {
  harness.memory.faults.fail(
    (call) =>
      call.op === 'write' &&
      call.key.pk.startsWith(item) &&
      'set' in call.change &&
      call.change.set?.['status'] === 'done',
    new Error('gone'),
  );
  await nextMessage(harness);
}

async function withdraw(harness: Harness, run: Run): Promise<void> {
  harness.clock.advance(1000);
  await withdrawDecisionByDigest(harness.world(), repository.id, requestOf(run).digest, {
    name: 'alex',
    through: 'github',
  });
}

async function drain(harness: Harness): Promise<void> {
  await harness.quiet();
  for (let times = 0; times < 2; times += 1) await harness.sweep(5);
}

test('a redelivered Slack click does not restore a withdrawn approval (P7, I7)', async () => {
  const { harness, run } = await awaitingApproval();
  await press(harness, { user: 'U0000ALEX', button: 'Approve' });
  await crashBeforeDone(harness, 'DELIVERY#');
  expect(await decisionsOf(harness, run)).toHaveLength(1);
  await withdraw(harness, run);
  await drain(harness);
  expect(await decisionsOf(harness, run)).toEqual([]);
  expect(lastEphemeral(harness, 'U0000ALEX')).toContain('withdrew');
});

test('a Slack click delivered after a later withdrawal does not approve', async () => {
  const { harness, run } = await awaitingApproval();
  await press(harness, { user: 'U0000ALEX', button: 'Approve' });
  await nextMessage(harness);
  harness.clock.advance(1000);
  await press(harness, { user: 'U0000ALEX', button: 'Approve' });
  await withdraw(harness, run);
  await drain(harness);
  expect(await decisionsOf(harness, run)).toEqual([]);
});

test('a redelivered check button click does not restore a withdrawn approval (P7, I7)', async () => {
  const { harness, run } = await awaitingApproval();
  const digest = requestOf(run).digest.slice(0, 12);
  const check = {
    sha: run.commit,
    externalId: run.id,
    id: 1,
    pressed: {
      verb: 'approve',
      digest,
      requestTag: approvalRequestTag({ run: run.id, q: run.approval.request?.q ?? 0 }),
    },
  } as const;
  await harness.happens({
    format: 4,
    event: 'check_run',
    action: 'requested_action',
    repository,
    sender: { login: 'alex', type: 'User' },
    check,
  });
  await crashBeforeDone(harness, 'RUN#');
  expect(await decisionsOf(harness, run)).toHaveLength(1);
  await withdraw(harness, run);
  await drain(harness);
  expect(await decisionsOf(harness, run)).toEqual([]);
});

test('a new click after a withdrawal approves', async () => {
  const { harness, run } = await awaitingApproval();
  await press(harness, { user: 'U0000ALEX', button: 'Approve' });
  await harness.quiet();
  await withdraw(harness, run);
  harness.clock.advance(1000);
  await press(harness, { user: 'U0000ALEX', button: 'Approve' });
  await drain(harness);
  expect(await decisionsOf(harness, run)).toMatchObject([
    { verdict: 'approve', person: { name: 'alex', through: 'slack' } },
  ]);
});
