import { expect, it } from 'vitest';
import { commitOf, createHarness, type Harness, repository } from '../../../test/support/harness/harness.ts';
import { submitDecision } from '../../approvals/decisions/submit-decision.ts';
import { retryRun } from '../../lifecycle/control/retry.ts';
import type { RunWithRequest } from '../../model/run/run.ts';
import { runKey } from '../../table/keys.ts';
import { findRun } from '../runs/find-run.ts';
import { openApprovalRequest } from './approval-request.ts';
import { explainClosedRequestInRun } from './closed-request.ts';
import { findPendingApproval, findPreviousDecision, listPendingApprovals } from './find-request.ts';

const kim = { name: 'kim', through: 'github' as const };

/** A production run waiting for approval. */
async function asking(harness: Harness, commit = 'one', scope = 'main'): Promise<RunWithRequest> {
  harness.pull(7, commit, [{ id: 'a', things: { [`x-${commit}`]: '1' } }]);
  const id = await harness.command({ commit, environment: 'production', scope });
  await harness.quiet();
  return (await harness.run(id)) as RunWithRequest;
}

const problem = (code: string, ...parts: string[]) => ({
  problem: { code, message: expect.stringMatching(new RegExp(parts.join('[\\s\\S]*'))) },
});

it('is found by its digest, or by twelve digits or more of it, in either case', async () => {
  const harness = createHarness();
  const { id, approval } = await asking(harness);
  for (const wanted of [
    approval.request.digest,
    approval.request.digest.slice(0, 12),
    approval.request.digest.slice(0, 20).toUpperCase(),
  ]) {
    expect(await findPendingApproval(harness.world(), repository.id, wanted)).toMatchObject({
      digest: approval.request.digest,
      q: 1,
      run: { id },
    });
  }
});

it.each(['', 'abc', 'a'.repeat(11), `${'a'.repeat(64)}b`, 'not hexadecimal!', '../../../etc/passwd'])(
  '%j is not a digest: USAGE',
  async (wanted) => {
    await expect(findPendingApproval(createHarness().world(), repository.id, wanted)).rejects.toMatchObject(
      problem('USAGE', 'at least the first 12'),
    );
  },
);

it('an ambiguous prefix lists the runs: USAGE', async () => {
  const harness = createHarness();
  const first = await asking(harness, 'one', 'main');
  const other = await asking(harness, 'two', 'branch-y');
  const digest = `${first.approval.request.digest.slice(0, 12)}${'0'.repeat(52)}`;
  const address = { repository: repository.id, environment: 'production', scope: 'branch-y' };
  await harness.memory.table.write(
    runKey(other.id),
    { set: { question: { ...other.approval.request, digest } } },
    { is: 'always' },
  );
  await openApprovalRequest(
    harness.world(),
    { run: other.id, q: 1, digest, askedAt: '2026-01-01T00:00:00.000Z', expiresAt: other.approval.request.expiresAt },
    address,
  );
  const both = problem(
    'USAGE',
    '2 plans waiting for approval begin with',
    `(?=.*${first.id.slice(0, 12)})(?=.*${other.id.slice(0, 12)})`,
  );
  await expect(findPendingApproval(harness.world(), repository.id, digest.slice(0, 12))).rejects.toMatchObject(both);
  expect(
    await findPendingApproval(harness.world(), repository.id, first.approval.request.digest.slice(0, 20)),
  ).toMatchObject({
    run: { id: first.id },
  });

  const same = first.approval.request;
  await harness.memory.table.write(runKey(other.id), { set: { question: { ...same } } }, { is: 'always' });
  await openApprovalRequest(
    harness.world(),
    { run: other.id, q: 1, digest: same.digest, askedAt: '2026-01-01T00:00:00.000Z', expiresAt: same.expiresAt },
    address,
  );
  await expect(findPendingApproval(harness.world(), repository.id, same.digest)).rejects.toMatchObject({
    problem: { next: [{ verb: 'cancel', run: expect.any(String) }] },
  });
});

it('an unknown digest lists the open requests', async () => {
  const harness = createHarness();
  await expect(findPendingApproval(harness.world(), repository.id, 'f'.repeat(12))).rejects.toMatchObject(
    problem('QUESTION_UNKNOWN', 'No plans are waiting for approval'),
  );
  const { approval } = await asking(harness);
  const wanted = problem('QUESTION_UNKNOWN', approval.request.digest.slice(0, 12), 'production, main');
  await expect(findPendingApproval(harness.world(), repository.id, 'f'.repeat(12))).rejects.toMatchObject(wanted);
  await expect(
    findPendingApproval(harness.world(), 'another repository', approval.request.digest),
  ).rejects.toMatchObject(problem('QUESTION_UNKNOWN', 'No plans are waiting for approval'));
});

it('explains a mix-up of run id and digest', async () => {
  const harness = createHarness();
  const { id, approval } = await asking(harness);
  const short = approval.request.digest.slice(0, 12);
  await expect(findPendingApproval(harness.world(), repository.id, id.slice(0, 12))).rejects.toMatchObject(
    problem('QUESTION_UNKNOWN', 'is a run id, not a plan digest', short),
  );
  await expect(findRun(harness.world(), repository.id, short)).rejects.toMatchObject(
    problem('NOT_FOUND', 'That is the plan digest of run', id.slice(0, 12)),
  );
  await expect(findRun(harness.world(), repository.id, 'f'.repeat(12))).rejects.toMatchObject(
    problem('NOT_FOUND', 'was not found'),
  );
});

it('a closed request reports whether it was rejected, expired or replaced', async () => {
  const harness = createHarness();
  const rejected = await asking(harness, 'one', 'main');
  await submitDecision(harness.world(), rejected, rejected.approval.request, { verdict: 'reject', person: kim });
  await harness.quiet();
  await expect(
    findPendingApproval(harness.world(), repository.id, rejected.approval.request.digest),
  ).rejects.toMatchObject(problem('QUESTION_UNKNOWN', 'has ended as rejected'));
  const expired = await asking(harness, 'two', 'branch-y');
  await harness.sweep(25 * 60);
  await expect(
    findPendingApproval(harness.world(), repository.id, expired.approval.request.digest),
  ).rejects.toMatchObject(problem('QUESTION_UNKNOWN', 'has ended as expired'));
  expect(await listPendingApprovals(harness.world(), repository.id)).toEqual([]);
  expect(rejected.commit).toBe(commitOf('one'));
});

it('finds an earlier decision by the same user', async () => {
  const harness = createHarness();
  const run = await asking(harness);
  const approval = { verdict: 'approve', person: kim } as const;
  await submitDecision(harness.world(), run, run.approval.request, approval);
  await harness.quiet();
  const prefix = run.approval.request.digest.slice(0, 12);
  expect(await findPreviousDecision(harness.world(), repository.id, prefix, approval)).toMatchObject({
    run: { id: run.id, outcome: 'complete' },
    decision: approval,
  });
  expect(
    await findPreviousDecision(harness.world(), repository.id, prefix, { person: { ...kim, name: 'lou' } }),
  ).toBeUndefined();
});

it('the rejection of an older run does not affect a newer approval of the same plan', async () => {
  const harness = createHarness();
  const first = await asking(harness);
  await submitDecision(harness.world(), first, first.approval.request, { verdict: 'reject', person: kim });
  await harness.quiet();
  harness.clock.advance(1000);
  const id = await retryRun(harness.world(), await harness.run(first.id));
  await harness.quiet();
  const again = (await harness.run(id)) as typeof first;
  expect(again.approval.request.digest).toBe(first.approval.request.digest);
  const prefix = first.approval.request.digest.slice(0, 12);
  await submitDecision(harness.world(), again, again.approval.request, { verdict: 'approve', person: kim });
  await harness.quiet();
  expect(await findPreviousDecision(harness.world(), repository.id, prefix, { person: kim })).toMatchObject({
    run: { id },
    decision: { verdict: 'approve' },
  });
  expect(
    await findPreviousDecision(harness.world(), repository.id, prefix, { person: { ...kim, name: 'lou' } }),
  ).toBeUndefined();
});

it.each(['rejected', 'expired'] as const)(
  'deciding a request that was %s explains how to request again',
  async (end) => {
    const harness = createHarness();
    const run = await asking(harness);
    if (end === 'rejected')
      await submitDecision(harness.world(), run, run.approval.request, { verdict: 'reject', person: kim });
    await (end === 'rejected' ? harness.quiet() : harness.sweep(25 * 60));
    await expect(
      findPendingApproval(harness.world(), repository.id, run.approval.request.digest),
    ).rejects.toMatchObject({
      problem: { next: [{ verb: 'retry', run: run.id }] },
    });
  },
);

it('deciding a superseded request names the newer run', async () => {
  const harness = createHarness();
  const first = await asking(harness);
  harness.clock.advance(1000);
  const other = await asking(harness);
  expect(other.approval.request.digest).toBe(first.approval.request.digest);
  await submitDecision(harness.world(), other, other.approval.request, { verdict: 'approve', person: kim });
  await harness.quiet();
  expect(
    await explainClosedRequestInRun(harness.world(), await harness.run(first.id), first.approval.request.digest),
  ).toContain(other.id);
});

it('a run id prefix that fits several runs selects none', async () => {
  const harness = createHarness();
  const ids: string[] = [];
  const shared = () => ids.map((id) => id.slice(0, 1)).find((digit, at, all) => all.indexOf(digit) < at);
  while (shared() === undefined) ids.push(await harness.command({ commit: 'one' }));
  await expect(findRun(harness.world(), repository.id, shared() ?? '')).rejects.toMatchObject(
    problem('USAGE', '2 runs begin with', ids.at(-1)?.slice(0, 12) ?? ''),
  );
});
