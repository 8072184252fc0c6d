import { expect, test } from 'vitest';
import {
  answer,
  mergeCommits,
  principalOf,
  putPolicy,
  runAwaitingApproval,
  throughAws,
  wake,
  writeDecision,
} from '../../../../test/support/harness/approvals.ts';
import { createHarness, type Harness } from '../../../../test/support/harness/harness.ts';
import type { Queued } from '../../../../test/support/ports/memory-queues.ts';
import { retryRun } from '../../../lifecycle/control/retry.ts';
import { readLog } from '../../../store/runs/run-log.ts';

const changes = (value: string) => [{ id: 'a', things: { x: value } }];
const user = (github: string, aws = principalOf(github)) => `{ github: ${github}, aws: "${aws}" }`;
const policyWith = (rule: string, approver = user('ada')) =>
  `{ version: 1, environments: { production: { approvers: [${approver}], rules: [${rule}] } } }`;

const denyCreate = '{ name: closed, match: { action: create }, then: deny }';
const allowUpdate = '{ name: updates, match: { line: a, action: update }, then: allow }';
const reviewBy = (...users: string[]) => `{ name: security, match: { line: a }, then: review, approvers: [${users}] }`;

function installation(rule: string, approver?: string) {
  const harness = createHarness('installation');
  putPolicy(harness, policyWith(rule, approver));
  return harness;
}

const deliverOne = (harness: Harness) => harness.deliver(harness.queues.takeAt(0) as Queued);

/** Delivers messages until an allowed run is about to have its approval check. */
async function untilChecked(harness: Harness, id: string) {
  while ((await harness.run(id)).phase !== 'guarding') await deliverOne(harness);
}

async function startAllowedUpdate(harness: Harness) {
  await answer(harness, await runAwaitingApproval(harness, changes('1')), 'approve', throughAws('ada'));
  harness.clock.advance(1000);
  harness.pull(7, 'two', changes('2'));
  await mergeCommits(harness, 'one', 'two');
  return harness.command({ commit: 'two', environment: 'production', scope: 'main' });
}

test('[SEC-330] a rule that is merged after the last approval still denies the plan', async () => {
  const harness = installation(allowUpdate);
  const run = await runAwaitingApproval(harness, changes('1'));
  await writeDecision(harness, run, 'approve', throughAws('ada'));
  await wake(harness, run);
  // This step finds the plan approved and hands it to the approval check.
  await deliverOne(harness);
  putPolicy(harness, policyWith(denyCreate));
  await harness.quiet();

  expect(await harness.report(run.id)).toMatchObject({ status: 'failed', problem: { code: 'RULE_DENIED' } });
  expect([harness.provider.writes, [...harness.states.open]]).toEqual([[], []]);
});

test('[SEC-331] a plan whose allow rule was removed before the approval check asks a person', async () => {
  const harness = installation(allowUpdate);
  const id = await startAllowedUpdate(harness);
  await untilChecked(harness, id);
  putPolicy(harness, policyWith(denyCreate));
  await harness.quiet();

  const asking = await harness.run(id);
  expect([asking.phase, harness.provider.names()]).toEqual(['awaiting', ['x=1']]);
  expect((await answer(harness, asking, 'approve', throughAws('ada'))).outcome).toBe('complete');
  expect((await harness.report(id)).approvalRequest?.allowedBy).toBeUndefined();
});

test('[SEC-332] a review rule’s approver does not replace the environment’s, but can reject', async () => {
  const harness = installation(reviewBy(user('sam')));
  const run = await answer(harness, await runAwaitingApproval(harness, changes('1')), 'approve', throughAws('sam'));
  expect(run).toMatchObject({ phase: 'awaiting', approval: { partial: { by: ['sam'], required: 2 } } });

  expect((await answer(harness, run, 'reject', throughAws('sam'))).outcome).toBe('rejected');
  expect(harness.provider.writes).toEqual([]);
});

test('[SEC-334] the commit’s author does not count for a review rule that lists them', async () => {
  const harness = installation(reviewBy(user('sam')));
  const run = await runAwaitingApproval(harness, changes('1'));
  harness.code.authors.set(run.commit, ['sam']);
  await answer(harness, run, 'approve', throughAws('sam'));

  expect((await answer(harness, run, 'approve', throughAws('ada'))).approval.partial?.waitsFor).toEqual([
    { rule: 'security', approvers: ['sam'], missing: 1 },
  ]);
});

test('[SEC-333] a caller who shares a role cannot approve under the session name of a rule’s approver', async () => {
  const session = (name: string) => `arn:aws:sts::123456789012:assumed-role/release/${name}`;
  const harness = installation(reviewBy(user('sam', session('sam'))), user('ada', session('ada')));
  const run = await runAwaitingApproval(harness, changes('1'));
  await answer(harness, run, 'approve', throughAws('ada', session('ada')));

  expect((await answer(harness, run, 'approve', throughAws('sam', session('sam')))).phase).toBe('awaiting');
  expect((await readLog(harness.memory, run.id)).at(-1)?.detail).toContain('the caller chooses the session name');
});

test('an allowed plan that keeps becoming stale goes to a person after ten plans (I11)', async () => {
  const harness = installation(allowUpdate);
  const id = await startAllowedUpdate(harness);
  for (let q = 1; q <= 10; q += 1) {
    await untilChecked(harness, id);
    for (const { pk, sk } of harness.memory.items((item) => item.sk === 'LEDGER#a'))
      await harness.memory.table.write({ pk, sk }, { set: { version: `other ${q}` } }, { is: 'always' });
    while ((await harness.run(id)).phase === 'guarding') await deliverOne(harness);
  }
  await harness.quiet();

  expect(await harness.run(id)).toMatchObject({ phase: 'awaiting', approval: { request: { q: 11 } } });
  expect((await answer(harness, await harness.run(id), 'approve', throughAws('ada'))).outcome).toBe('complete');
  expect([...harness.states.open]).toEqual([]);
});

test('[SEC-378] with approve_on_pull_request, an allow rule does not release a rejected plan on a retry', async () => {
  const harness = createHarness('installation');
  putPolicy(harness, policyWith(allowUpdate).replace('rules:', 'approve_on_pull_request: true, rules:'));
  const id = await startAllowedUpdate(harness);
  await untilChecked(harness, id);
  await answer(harness, await harness.run(id), 'reject', throughAws('ada'));
  harness.clock.advance(1000);
  const again = await retryRun(harness.world(), await harness.run(id));
  await harness.quiet();

  expect([(await harness.run(again)).phase, harness.provider.names()]).toEqual(['awaiting', ['x=1']]);
});
