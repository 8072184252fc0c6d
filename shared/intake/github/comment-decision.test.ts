import { describe, expect, test } from 'vitest';
import { askedRun, knowPeople, principalOf, throughAws, writeAnswer } from '../../../test/support/ports/people.ts';
import { openWorkbench, repository, type Workbench } from '../../../test/support/ports/workbench.ts';
import { withdrawDecisionByDigest } from '../../approvals/withdraw-decision.ts';
import { cancelRun } from '../../lifecycle/control/cancel.ts';
import { retryRun } from '../../lifecycle/control/retry.ts';
import type { Run } from '../../model/run/run.ts';
import { type ApprovalRequest, readApprovalRequest } from '../../store/approvals/approval-request.ts';
import { readDecisions } from '../../store/approvals/decision.ts';

const changes = [{ id: 'a', things: { x: '1' } }];

/** A production run awaiting approval on its merged pull request. ada is an approver without write access, and lou is the opposite. */
async function awaitingApproval(required = 1): Promise<{ bench: Workbench; run: Run }> {
  const bench = openWorkbench('deployed');
  knowPeople(bench, ['ada', 'bob'], ['ada', 'bob'], required);
  bench.code.people.set('ada', 'read').set('lou', 'write');
  const run = await askedRun(bench, changes);
  bench.code.merged.set(run.commit, 7);
  return { bench, run };
}

let comments = 0;

/** Delivers a comment event. `written` overrides the comment that GitHub returns. */
async function comment(
  bench: Workbench,
  login: string,
  verdict: 'approve' | 'reject',
  digest: string,
  written?: { login: string; body: string; at?: string },
): Promise<void> {
  const id = ++comments;
  bench.code.written.set(id, written ?? { login, body: `/lockkeeper ${verdict} ${digest}\nwhatever` });
  const sender = { login, type: 'User' };
  await bench.happens({
    format: 4,
    event: 'issue_comment',
    action: 'created',
    repository,
    sender,
    comment: { pullRequest: 7, id, answered: { verdict, digest } },
  });
  await bench.quiet();
}

const digestOf = (run: Run) => run.question?.digest.slice(0, 12) as string;
const replies = (bench: Workbench) => [...bench.code.comments].filter(([key]) => key.includes('answer to')).map(([, body]) => body);

describe('a decision comment', () => {
  test('from an approver counts, even without write access', async () => {
    const { bench, run } = await awaitingApproval();
    await comment(bench, 'ada', 'approve', digestOf(run));
    expect(await bench.run(run.id)).toMatchObject({ outcome: 'complete', honoured: { decisions: [{ person: { name: 'ada', through: 'github' } }] } });
    expect(replies(bench)).toEqual([]);
  });

  test.each([
    ['its author differs', { login: 'eve', body: '/lockkeeper approve $' }],
    ['its text has changed', { login: 'ada', body: 'never mind' }],
    ['it is now a rejection', { login: 'ada', body: '/lockkeeper reject $' }],
  ])('is ignored if %s [SEC-82]', async (_, { login, body }) => {
    const { bench, run } = await awaitingApproval();
    await comment(bench, 'ada', 'approve', digestOf(run), { login, body: body.replace('$', digestOf(run)) });
    expect(await bench.run(run.id)).toMatchObject({ phase: 'awaiting' });
    expect(bench.memory.items().filter(({ sk }) => String(sk).startsWith('DECISION#'))).toEqual([]);
  });

  test('from a non-approver with write access is recorded, does not count, and gets a reply', async () => {
    const { bench, run } = await awaitingApproval();
    await comment(bench, 'lou', 'approve', digestOf(run));
    expect(await bench.run(run.id)).toMatchObject({ phase: 'awaiting' });
    expect(replies(bench)).toEqual([expect.stringMatching(/lou’s `approve .*NOT_AN_APPROVER/s)]);
  });

  test('from an outsider is not recorded and gets no reply', async () => {
    const { bench, run } = await awaitingApproval();
    await comment(bench, 'eve', 'approve', digestOf(run));
    await comment(bench, 'eve', 'approve', 'abc');
    expect(replies(bench)).toEqual([]);
    expect(bench.memory.items().filter(({ sk }) => String(sk).startsWith('DECISION#'))).toEqual([]);
  });

  test.each(['approve', 'reject'] as const)('counts even if an unmapped principal forged a rejection in its author’s name (%s) [SEC-96]', async (verdict) => {
    const { bench, run } = await awaitingApproval();
    // Write directly to the table, without waking the run.
    await writeAnswer(bench, run, 'reject', throughAws('ada', principalOf('mallory')));
    await comment(bench, 'ada', verdict, digestOf(run));
    expect(await bench.run(run.id)).toMatchObject({ outcome: verdict === 'approve' ? 'complete' : 'rejected' });
    expect(replies(bench)).toEqual([]);
  });

  test('repeated after the run continued gets no reply', async () => {
    const { bench, run } = await awaitingApproval();
    await comment(bench, 'ada', 'approve', digestOf(run));
    await comment(bench, 'ada', 'approve', digestOf(run));
    expect(replies(bench)).toEqual([]);
    expect(bench.provider.writes).toHaveLength(1);
  });

  test('can reject, and the run ends', async () => {
    const { bench, run } = await awaitingApproval();
    await comment(bench, 'ada', 'reject', digestOf(run));
    expect(await bench.run(run.id)).toMatchObject({ outcome: 'rejected' });
    await comment(bench, 'ada', 'approve', digestOf(run));
    expect(replies(bench)).toEqual([]);
    expect(bench.provider.writes).toEqual([]);
  });
});

describe('a comment written before the approval request', () => {
  /** Cancels the run and requests approval of the same plan again. */
  async function requestedAgain() {
    const { bench, run } = await awaitingApproval();
    const before = bench.clock.now();
    await cancelRun(bench.world(), run, { name: 'kim' });
    await bench.quiet();
    bench.clock.advance(5 * 3_600_000);
    const again = await retryRun(bench.world(), await bench.run(run.id));
    await bench.quiet();
    const second = await bench.run(again);
    expect(second).toMatchObject({ phase: 'awaiting', question: { digest: run.question?.digest } });
    return { bench, run: second, before };
  }
  const at = (moment: number) => new Date(moment).toISOString();
  const body = (run: Run) => `/lockkeeper approve ${digestOf(run)}`;

  test('does not decide a later request for the same plan, and gets a reply (I7, P7)', async () => {
    const { bench, run, before } = await requestedAgain();
    await comment(bench, 'ada', 'approve', digestOf(run), { login: 'ada', body: body(run), at: at(before) });
    expect(await bench.run(run.id)).toMatchObject({ phase: 'awaiting' });
    expect(bench.provider.writes).toEqual([]);
    expect(replies(bench)).toEqual([expect.stringMatching(/QUESTION_UNKNOWN.*written before run.*again/s)]);
    await comment(bench, 'ada', 'approve', digestOf(run));
    expect(await bench.run(run.id)).toMatchObject({ outcome: 'complete' });
  });

  test('is assumed when the gap is within the clock skew (I7, P7)', async () => {
    const { bench, run } = await requestedAgain();
    const { skew } = bench.world().timing;
    const { askedAt } = (await readApprovalRequest(bench.memory.table, run.question?.digest ?? '', run.id, 1)) as ApprovalRequest;
    await comment(bench, 'ada', 'approve', digestOf(run), { login: 'ada', body: body(run), at: at(Date.parse(askedAt) + skew - 1) });
    expect(await bench.run(run.id)).toMatchObject({ phase: 'awaiting' });
    await comment(bench, 'ada', 'approve', digestOf(run), { login: 'ada', body: body(run), at: at(Date.parse(askedAt) + skew) });
    expect(await bench.run(run.id)).toMatchObject({ outcome: 'complete' });
  });

  test('does not restore an approval that was withdrawn since (I7)', async () => {
    const { bench, run } = await awaitingApproval(2);
    const before = bench.clock.now();
    await comment(bench, 'ada', 'approve', digestOf(run), { login: 'ada', body: body(run), at: at(before + 2000) });
    bench.clock.advance(60_000);
    await withdrawDecisionByDigest(bench.world(), run.repository.id, digestOf(run), { name: 'ada', through: 'github' });
    await bench.quiet();
    bench.clock.advance(60_000);
    await comment(bench, 'ada', 'approve', digestOf(run), { login: 'ada', body: body(run), at: at(before + 3000) });
    const decisions = await readDecisions(bench.memory.table, { digest: run.question?.digest ?? '', run: run.id, q: 1 });
    expect(decisions).toEqual([]);
  });

  test('does not decide a first request either, unless written in the same second', async () => {
    const { bench, run } = await awaitingApproval();
    const { askedAt } = (await readApprovalRequest(bench.memory.table, run.question?.digest ?? '', run.id, 1)) as ApprovalRequest;
    const second = Math.floor(Date.parse(askedAt) / 1000) * 1000;
    await comment(bench, 'ada', 'approve', digestOf(run), { login: 'ada', body: body(run), at: at(second - 1000) });
    expect(await bench.run(run.id)).toMatchObject({ phase: 'awaiting' });
    await comment(bench, 'ada', 'approve', digestOf(run), { login: 'ada', body: body(run), at: at(second) });
    expect(await bench.run(run.id)).toMatchObject({ outcome: 'complete' });
  });
});
