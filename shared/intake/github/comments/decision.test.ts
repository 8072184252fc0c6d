import { describe, expect, test } from 'vitest';
import {
  configureApprovers,
  principalOf,
  runAwaitingApproval,
  throughAws,
  writeDecision,
} from '../../../../test/support/harness/approvals.ts';
import { createHarness, type Harness, repository } from '../../../../test/support/harness/harness.ts';
import { withdrawDecisionByDigest } from '../../../approvals/decisions/submit-decision.ts';
import { cancelRun } from '../../../lifecycle/control/cancel.ts';
import { retryRun } from '../../../lifecycle/control/retry.ts';
import type { Run } from '../../../model/run/run.ts';
import { type ApprovalRequest, readApprovalRequest } from '../../../store/approvals/approval-request.ts';
import { readDecisions } from '../../../store/approvals/decision.ts';

const changes = [{ id: 'a', things: { x: '1' } }];

/** A production run awaiting approval on its merged pull request. ada is an approver without write access, and lou is the opposite. */
async function awaitingApproval(required = 1): Promise<{ harness: Harness; run: Run }> {
  const harness = createHarness('installation');
  configureApprovers(harness, ['ada', 'bob'], ['ada', 'bob'], required);
  harness.code.people.set('ada', 'read').set('lou', 'write');
  const run = await runAwaitingApproval(harness, changes);
  harness.code.merged.set(run.commit, 7);
  return { harness, run };
}

let comments = 0;

/** Delivers a comment event. `written` overrides the comment that GitHub returns. */
async function comment(
  harness: Harness,
  login: string,
  verdict: 'approve' | 'reject',
  digest: string,
  written?: { login: string; body: string; at?: string },
): Promise<void> {
  const id = ++comments;
  harness.code.written.set(id, written ?? { login, body: `/lockkeeper ${verdict} ${digest}\nwhatever` });
  const sender = { login, type: 'User' };
  await harness.happens({
    format: 4,
    event: 'issue_comment',
    action: 'created',
    repository,
    sender,
    comment: { pullRequest: 7, id, answered: { verdict, digest } },
  });
  await harness.quiet();
}

const digestOf = (run: Run) => run.approval.request?.digest.slice(0, 12) as string;
const replies = (harness: Harness) =>
  [...harness.code.comments].filter(([key]) => key.includes('answer to')).map(([, body]) => body);

describe('a decision comment', () => {
  test('from an approver counts, even without write access', async () => {
    const { harness, run } = await awaitingApproval();
    await comment(harness, 'ada', 'approve', digestOf(run));
    expect(await harness.run(run.id)).toMatchObject({
      outcome: 'complete',
      approval: { consumed: { decisions: [{ person: { name: 'ada', through: 'github' } }] } },
    });
    expect(replies(harness)).toEqual([]);
  });

  test.each([
    ['its author differs', { login: 'eve', body: '/lockkeeper approve $' }],
    ['its text has changed', { login: 'ada', body: 'never mind' }],
    ['it is now a rejection', { login: 'ada', body: '/lockkeeper reject $' }],
  ])('is ignored if %s [SEC-82]', async (_, { login, body }) => {
    const { harness, run } = await awaitingApproval();
    await comment(harness, 'ada', 'approve', digestOf(run), { login, body: body.replace('$', digestOf(run)) });
    expect(await harness.run(run.id)).toMatchObject({ phase: 'awaiting' });
    expect(harness.memory.items().filter(({ sk }) => String(sk).startsWith('DECISION#'))).toEqual([]);
  });

  test('from a non-approver with write access is recorded, does not count, and gets a reply', async () => {
    const { harness, run } = await awaitingApproval();
    await comment(harness, 'lou', 'approve', digestOf(run));
    expect(await harness.run(run.id)).toMatchObject({ phase: 'awaiting' });
    expect(replies(harness)).toEqual([expect.stringMatching(/lou’s `approve .*NOT_AN_APPROVER/s)]);
  });

  test('from an outsider is not recorded and gets no reply', async () => {
    const { harness, run } = await awaitingApproval();
    await comment(harness, 'eve', 'approve', digestOf(run));
    await comment(harness, 'eve', 'approve', 'abc');
    expect(replies(harness)).toEqual([]);
    expect(harness.memory.items().filter(({ sk }) => String(sk).startsWith('DECISION#'))).toEqual([]);
  });

  test.each(['approve', 'reject'] as const)(
    'counts even if an unmapped principal forged a rejection in its author’s name (%s) [SEC-96]',
    async (verdict) => {
      const { harness, run } = await awaitingApproval();
      // Write directly to the table, without waking the run.
      await writeDecision(harness, run, 'reject', throughAws('ada', principalOf('mallory')));
      await comment(harness, 'ada', verdict, digestOf(run));
      expect(await harness.run(run.id)).toMatchObject({ outcome: verdict === 'approve' ? 'complete' : 'rejected' });
      expect(replies(harness)).toEqual([]);
    },
  );

  test('repeated after the run continued gets no reply', async () => {
    const { harness, run } = await awaitingApproval();
    await comment(harness, 'ada', 'approve', digestOf(run));
    await comment(harness, 'ada', 'approve', digestOf(run));
    expect(replies(harness)).toEqual([]);
    expect(harness.provider.writes).toHaveLength(1);
  });

  test('can reject, and the run ends', async () => {
    const { harness, run } = await awaitingApproval();
    await comment(harness, 'ada', 'reject', digestOf(run));
    expect(await harness.run(run.id)).toMatchObject({ outcome: 'rejected' });
    await comment(harness, 'ada', 'approve', digestOf(run));
    expect(replies(harness)).toEqual([expect.stringContaining('has ended as rejected')]);
    expect(harness.provider.writes).toEqual([]);
  });
});

describe('a comment written before the approval request', () => {
  /** Cancels the run and requests approval of the same plan again. */
  async function requestedAgain() {
    const { harness, run } = await awaitingApproval();
    const before = harness.clock.now();
    await cancelRun(harness.world(), run, { name: 'kim' });
    await harness.quiet();
    harness.clock.advance(5 * 3_600_000);
    const again = await retryRun(harness.world(), await harness.run(run.id));
    await harness.quiet();
    const second = await harness.run(again);
    expect(second).toMatchObject({
      phase: 'awaiting',
      approval: { request: { digest: run.approval.request?.digest } },
    });
    return { harness, run: second, before };
  }
  const at = (moment: number) => new Date(moment).toISOString();
  const body = (run: Run) => `/lockkeeper approve ${digestOf(run)}`;

  test('does not decide a later request for the same plan, and gets a reply (I7, P7)', async () => {
    const { harness, run, before } = await requestedAgain();
    await comment(harness, 'ada', 'approve', digestOf(run), { login: 'ada', body: body(run), at: at(before) });
    expect(await harness.run(run.id)).toMatchObject({ phase: 'awaiting' });
    expect(harness.provider.writes).toEqual([]);
    expect(replies(harness)).toEqual([expect.stringMatching(/QUESTION_UNKNOWN.*written before run.*again/s)]);
    await comment(harness, 'ada', 'approve', digestOf(run));
    expect(await harness.run(run.id)).toMatchObject({ outcome: 'complete' });
  });

  test('is assumed when the gap is within the clock skew (I7, P7)', async () => {
    const { harness, run } = await requestedAgain();
    const { skew } = harness.world().timing;
    const { askedAt } = (await readApprovalRequest(
      harness.memory.table,
      run.approval.request?.digest ?? '',
      run.id,
      1,
    )) as ApprovalRequest;
    await comment(harness, 'ada', 'approve', digestOf(run), {
      login: 'ada',
      body: body(run),
      at: at(Date.parse(askedAt) + skew - 1),
    });
    expect(await harness.run(run.id)).toMatchObject({ phase: 'awaiting' });
    await comment(harness, 'ada', 'approve', digestOf(run), {
      login: 'ada',
      body: body(run),
      at: at(Date.parse(askedAt) + skew),
    });
    expect(await harness.run(run.id)).toMatchObject({ outcome: 'complete' });
  });

  test('does not restore an approval that was withdrawn since (I7)', async () => {
    const { harness, run } = await awaitingApproval(2);
    const before = harness.clock.now();
    await comment(harness, 'ada', 'approve', digestOf(run), { login: 'ada', body: body(run), at: at(before + 2000) });
    harness.clock.advance(60_000);
    await withdrawDecisionByDigest(harness.world(), run.repository.id, digestOf(run), {
      name: 'ada',
      through: 'github',
    });
    await harness.quiet();
    harness.clock.advance(60_000);
    await comment(harness, 'ada', 'approve', digestOf(run), { login: 'ada', body: body(run), at: at(before + 3000) });
    const decisions = await readDecisions(harness.memory.table, {
      digest: run.approval.request?.digest ?? '',
      run: run.id,
      q: 1,
    });
    expect(decisions).toEqual([]);
  });

  test('does not decide a first request either, unless written in the same second', async () => {
    const { harness, run } = await awaitingApproval();
    const { askedAt } = (await readApprovalRequest(
      harness.memory.table,
      run.approval.request?.digest ?? '',
      run.id,
      1,
    )) as ApprovalRequest;
    const second = Math.floor(Date.parse(askedAt) / 1000) * 1000;
    await comment(harness, 'ada', 'approve', digestOf(run), { login: 'ada', body: body(run), at: at(second - 1000) });
    expect(await harness.run(run.id)).toMatchObject({ phase: 'awaiting' });
    await comment(harness, 'ada', 'approve', digestOf(run), { login: 'ada', body: body(run), at: at(second) });
    expect(await harness.run(run.id)).toMatchObject({ outcome: 'complete' });
  });
});
