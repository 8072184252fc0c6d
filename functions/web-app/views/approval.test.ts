import { expect, test } from 'vitest';
import { command, configure, holdsOf, send } from '../../../shared/intake/tests/holds.fixture.ts';
import type { Run, RunWithRequest } from '../../../shared/model/run/run.ts';
import { answer, runAwaitingApproval } from '../../../test/support/harness/approvals.ts';
import { createHarness, type Harness, repository } from '../../../test/support/harness/harness.ts';
import { chainPolicy, createChain } from '../../../test/support/harness/promotion.ts';
import { decideOn, enableReviewOnce, requestingRun, reviewedPull } from '../../../test/support/harness/review-once.ts';
import { approvalRequestOf } from '../../../test/support/harness/stored-run.ts';
import type { Queued } from '../../../test/support/ports/memory-queues.ts';
import { approvalView } from './approval.ts';

/** Line `a` was approved on the pull request, and the merge adds line `b`. Returns the release's digest. */
async function mergeMore(harness: Harness): Promise<string> {
  const approved = { id: 'a', things: { x: '1' } };
  harness.secrets.set('READ_TOKEN', 'read-only-token');
  const reviewed = enableReviewOnce(harness);
  harness.pull(reviewedPull, 'head', [approved]);
  await harness.event('opened', reviewedPull, 'head');
  await harness.quiet();
  await decideOn(harness, requestingRun(harness, 'head') as RunWithRequest, 'ann', 'approve');
  reviewed.merge('bob', [approved, { id: 'b', things: { y: '2' } }]);
  await harness.push('one');
  await harness.quiet();
  return requestingRun(harness, 'one')?.approval.request.digest ?? '';
}

test('a plan that differs from an approved preview has the difference and all its changes', async () => {
  const harness = createHarness();
  const digest = await mergeMore(harness);
  const flags = { sim: false, local: false, stateDir: '.lockkeeper' };
  const { changes, difference } = await approvalView({ store: harness.world(), repository, flags }, digest);
  expect(changes.map(({ line }) => line)).toEqual(['a', 'b']);
  expect(difference?.changes.map(({ line }) => line)).toEqual(['b']);
  expect(difference?.texts[0]).toContain('on pull request #7');
});

const viewOf = (harness: Harness) => ({
  store: harness.world(),
  repository,
  flags: { sim: false, local: false, stateDir: '.lockkeeper' },
});

test('a plan says that its environment is held, whether since before its request or after', async () => {
  const harness = createHarness();
  configure(harness);
  await command(harness, 'alex', 'hold production', { reason: 'the first reason' });
  const { digest } = approvalRequestOf(await runAwaitingApproval(harness, [{ id: 'a', things: { x: '1' } }]));
  const objections = async () => (await approvalView(viewOf(harness), digest)).objections.join(' ');
  expect(await objections()).toMatch(/the first reason.*No earlier approval counts/);
  await send(harness, 'alex', 'hold production', { reason: 'the second reason' });
  await harness.deliver(harness.queues.waiting().at(-1) as Queued);
  expect(await objections()).toMatch(/the first reason.*the second reason.*will ask again/);
});

test('a plan says which outside edit it overwrites', async () => {
  const harness = createHarness();
  const lines = [{ id: 'a', things: { x: '1' } }];
  await answer(harness, await runAwaitingApproval(harness, lines));
  harness.provider.remove('x');
  const { digest } = approvalRequestOf(await runAwaitingApproval(harness, lines, 'two'));
  expect((await approvalView(viewOf(harness), digest)).objections).toEqual([
    '`thing x` (line `a`) was deleted outside Lockkeeper, and is created again.',
  ]);
});

test('a promoted plan says where it comes from, and that a newer commit has overtaken it', async () => {
  const chain = createChain(chainPolicy({ after: { environment: 'staging', soak: '30m' } }));
  await chain.merge('one');
  await chain.pass(45);
  const { digest } = approvalRequestOf(chain.awaiting() as Run);
  await chain.merge('two');
  const { objections, context } = await approvalView(viewOf(chain.harness), digest);
  expect([objections, context]).toEqual([
    [expect.stringContaining('A newer commit')],
    [expect.stringContaining('Promoted from staging')],
  ]);
});

test('a preview that is rejected just after its merge holds the environment at once', async () => {
  const harness = createHarness();
  const lines = [{ id: 'a', things: { x: '1' } }];
  harness.secrets.set('READ_TOKEN', 'read-only-token');
  const reviewed = enableReviewOnce(harness);
  harness.pull(reviewedPull, 'head', lines);
  await harness.event('opened', reviewedPull, 'head');
  await harness.quiet();
  reviewed.merge('bob', lines);
  await harness.push('one');
  await harness.quiet();
  await decideOn(harness, requestingRun(harness, 'head') as RunWithRequest, 'ann', 'reject');
  await harness.sweep();
  expect([requestingRun(harness, 'one')?.outcome, await holdsOf(harness)]).toMatchObject([
    'rejected',
    [{ state: 'active' }],
  ]);
});

// biome-ignore lint/suspicious/noThenProperty: the policy file's key
const reviewRule = { name: 'a', match: { line: 'a' }, then: 'review', approvers: [{ github: 'sam' }] };

test.each([
  ['one approver', {}, 'One approval applies'],
  ['two approvers', { required: 2 }, 'until 2 more people'],
  ['a review rule', { rules: [reviewRule] }, 'every review rule'],
])('a plan that needs %s says when it is applied', async (_name, production, text) => {
  const harness = createHarness();
  configure(harness, production);
  const { digest } = approvalRequestOf(await runAwaitingApproval(harness, [{ id: 'a', things: { x: '1' } }]));
  const view = viewOf(harness);
  const { effects } = await approvalView({ ...view, flags: { ...view.flags, installation: 'Lockkeeper' } }, digest);
  expect(effects).toEqual([expect.stringContaining(text)]);
});
