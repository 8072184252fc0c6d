import { expect, test } from 'vitest';
import {
  answer,
  configureApprovers,
  principalOf,
  putPolicy,
  runAwaitingApproval,
  throughAws,
  wake,
  writeDecision,
} from '../../../../test/support/harness/approvals.ts';
import { createHarness, type Harness, repository } from '../../../../test/support/harness/harness.ts';
import { written } from '../../../../test/support/ports/memory-table.ts';
import type { Run } from '../../../model/run/run.ts';
import { withdrawDecision } from '../../../store/approvals/decision.ts';
import { listPendingApprovals } from '../../../store/approvals/find-request.ts';

const changes = [{ id: 'a', things: { x: '1' } }];
const takeBack = (harness: Harness, { id, approval }: Run, login: string) =>
  withdrawDecision(
    { table: harness.memory.table, ids: harness.world().ids },
    { run: id, q: approval.request?.q as number, digest: approval.request?.digest as string },
    throughAws(login),
    new Date(harness.clock.now()).toISOString(),
  );

async function looked(harness: Harness): Promise<void> {
  await harness.quiet();
  for (let times = 0; times < 3; times += 1) await harness.sweep();
}

test('a request closed by a crashed approval check reopens if no valid approval remains (P7, I11)', async () => {
  const harness = createHarness('installation');
  configureApprovers(harness, ['ada', 'bob'], ['ada', 'bob']);
  const run = await runAwaitingApproval(harness, changes);
  const isItem = written(`RUN#${run.id}`, 'META');
  harness.memory.faults.fail((call) => {
    const honours =
      call.op === 'write' && isItem(call) && 'set' in call.change && call.change.set?.['honoured'] !== undefined;
    if (honours) configureApprovers(harness, ['ada', 'bob'], ['bob']);
    return honours;
  }, new Error('gone'));
  await answer(harness, run, 'approve', throughAws('ada'));
  await looked(harness);
  expect((await harness.run(run.id)).phase).toBe('awaiting');
  expect(await listPendingApprovals(harness.world(), repository.id)).toMatchObject([
    { q: 1, digest: run.approval.request?.digest },
  ]);
  expect(await takeBack(harness, run, 'ada')).toBe('withdrawn');
  expect((await answer(harness, run, 'approve', throughAws('bob'))).outcome).toBe('complete');
});

test('when one of two approvals is withdrawn in time, the other can be withdrawn too (P7)', async () => {
  const harness = createHarness('installation');
  const approvers = ['ada', 'bob', 'kim'].map((github) => ({ github, aws: principalOf(github) }));
  putPolicy(harness, JSON.stringify({ version: 1, environments: { production: { required: 2, approvers } } }));
  const run = await runAwaitingApproval(harness, changes);
  for (const login of ['ada', 'bob']) await writeDecision(harness, run, 'approve', throughAws(login));
  const isAnswer = written('PLAN#', 'DECISION#');
  let sure = 0;
  harness.memory.faults.before(
    (call) =>
      call.op === 'write' &&
      isAnswer(call) &&
      'set' in call.change &&
      call.change.set?.['honoured'] !== undefined &&
      ++sure === 2,
    () => takeBack(harness, run, 'bob'),
  );
  await wake(harness, run);
  await looked(harness);
  expect(sure).toBeGreaterThanOrEqual(2);
  expect((await harness.run(run.id)).phase).toBe('awaiting');
  expect(await takeBack(harness, run, 'ada')).toBe('withdrawn');
  expect(harness.provider.writes).toEqual([]);
});
