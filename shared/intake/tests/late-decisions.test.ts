import { expect, test } from 'vitest';
import { askInSlack, press, toldTo } from '../../../test/support/ports/in-slack.ts';
import type { Queued } from '../../../test/support/ports/memory-queues.ts';
import { askedRun } from '../../../test/support/ports/people.ts';
import { openWorkbench, repository, type Workbench } from '../../../test/support/ports/workbench.ts';
import { withdrawDecisionByDigest } from '../../approvals/withdraw-decision.ts';
import type { Run } from '../../model/run/run.ts';
import { approvalRequestTag } from '../../store/approvals/approval-request.ts';
import { readDecisions } from '../../store/approvals/decision.ts';

/** A request for two approvals, published in Slack and on the commit. */
async function awaitingApproval(): Promise<{ bench: Workbench; run: Run }> {
  const bench = openWorkbench('deployed');
  askInSlack(bench, { required: 2 });
  return { bench, run: await askedRun(bench, [{ id: 'a', things: { x: '1' } }]) };
}

const requestOf = ({ id, question }: Run) => ({ run: id, q: question?.q as number, digest: question?.digest as string });
const decisionsOf = (bench: Workbench, run: Run) => readDecisions(bench.memory.table, requestOf(run));

const nextMessage = (bench: Workbench) => bench.deliver(bench.queues.takeAt(0) as Queued);

/** Processes the next message but crashes before marking its record done, so it is redelivered. */
async function crashBeforeDone(bench: Workbench, item: string): Promise<void> {
  bench.memory.faults.fail(
    (call) => call.op === 'write' && call.key.pk.startsWith(item) && 'set' in call.change && call.change.set?.['status'] === 'done',
    new Error('gone'),
  );
  await nextMessage(bench);
}

async function withdraw(bench: Workbench, run: Run): Promise<void> {
  bench.clock.advance(1000);
  await withdrawDecisionByDigest(bench.world(), repository.id, requestOf(run).digest, { name: 'alex', through: 'github' });
}

async function drain(bench: Workbench): Promise<void> {
  await bench.quiet();
  for (let times = 0; times < 2; times += 1) await bench.sweep(5);
}

test('a redelivered Slack click does not restore a withdrawn approval (P7, I7)', async () => {
  const { bench, run } = await awaitingApproval();
  await press(bench, { user: 'U0000ALEX', button: 'Approve' });
  await crashBeforeDone(bench, 'DELIVERY#');
  expect(await decisionsOf(bench, run)).toHaveLength(1);
  await withdraw(bench, run);
  await drain(bench);
  expect(await decisionsOf(bench, run)).toEqual([]);
  expect(toldTo(bench, 'U0000ALEX')).toContain('withdrew');
});

test('a Slack click delivered after a later withdrawal does not approve', async () => {
  const { bench, run } = await awaitingApproval();
  await press(bench, { user: 'U0000ALEX', button: 'Approve' });
  await nextMessage(bench);
  bench.clock.advance(1000);
  await press(bench, { user: 'U0000ALEX', button: 'Approve' });
  await withdraw(bench, run);
  await drain(bench);
  expect(await decisionsOf(bench, run)).toEqual([]);
});

test('a redelivered check button click does not restore a withdrawn approval (P7, I7)', async () => {
  const { bench, run } = await awaitingApproval();
  const digest = requestOf(run).digest.slice(0, 12);
  const check = {
    sha: run.commit,
    externalId: run.id,
    id: 1,
    pressed: { verb: 'approve', digest, question: approvalRequestTag({ run: run.id, q: run.question?.q ?? 0 }) },
  } as const;
  await bench.happens({ format: 4, event: 'check_run', action: 'requested_action', repository, sender: { login: 'alex', type: 'User' }, check });
  await crashBeforeDone(bench, 'RUN#');
  expect(await decisionsOf(bench, run)).toHaveLength(1);
  await withdraw(bench, run);
  await drain(bench);
  expect(await decisionsOf(bench, run)).toEqual([]);
});

test('a new click after a withdrawal approves', async () => {
  const { bench, run } = await awaitingApproval();
  await press(bench, { user: 'U0000ALEX', button: 'Approve' });
  await bench.quiet();
  await withdraw(bench, run);
  bench.clock.advance(1000);
  await press(bench, { user: 'U0000ALEX', button: 'Approve' });
  await drain(bench);
  expect(await decisionsOf(bench, run)).toMatchObject([{ verdict: 'approve', person: { name: 'alex', through: 'slack' } }]);
});
