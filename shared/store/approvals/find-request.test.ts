import { expect, it } from 'vitest';
import { commitOf, openWorkbench, repository, type Workbench } from '../../../test/support/ports/workbench.ts';
import { submitDecision } from '../../approvals/submit-decision.ts';
import { retryRun } from '../../lifecycle/control/retry.ts';
import type { Run } from '../../model/run/run.ts';
import { runKey } from '../../table/keys.ts';
import { findRun } from '../runs/find-run.ts';
import { openApprovalRequest } from './approval-request.ts';
import { explainClosedRequestInRun } from './closed-request.ts';
import { findPendingApproval, findPreviousDecision, listPendingApprovals } from './find-request.ts';

const kim = { name: 'kim', through: 'machine' as const };

/** A production run waiting for approval. */
async function asking(bench: Workbench, commit = 'one', scope = 'main'): Promise<Run & { question: NonNullable<Run['question']> }> {
  bench.pull(7, commit, [{ id: 'a', things: { [`x-${commit}`]: '1' } }]);
  const id = await bench.command({ commit, environment: 'production', scope });
  await bench.quiet();
  return (await bench.run(id)) as Run & { question: NonNullable<Run['question']> };
}

const problem = (code: string, ...parts: string[]) => ({ problem: { code, message: expect.stringMatching(new RegExp(parts.join('[\\s\\S]*'))) } });

it('is found by its digest, or by twelve digits or more of it, in either case', async () => {
  const bench = openWorkbench();
  const { id, question } = await asking(bench);
  for (const wanted of [question.digest, question.digest.slice(0, 12), question.digest.slice(0, 20).toUpperCase()]) {
    expect(await findPendingApproval(bench.world(), repository.id, wanted)).toMatchObject({ digest: question.digest, q: 1, run: { id } });
  }
});

it.each(['', 'abc', 'a'.repeat(11), `${'a'.repeat(64)}b`, 'not hexadecimal!', '../../../etc/passwd'])('%j is not a digest: USAGE', async (wanted) => {
  await expect(findPendingApproval(openWorkbench().world(), repository.id, wanted)).rejects.toMatchObject(problem('USAGE', 'at least the first 12'));
});

it('an ambiguous prefix lists the runs: USAGE', async () => {
  const bench = openWorkbench();
  const first = await asking(bench, 'one', 'main');
  const other = await asking(bench, 'two', 'branch-y');
  const digest = `${first.question.digest.slice(0, 12)}${'0'.repeat(52)}`;
  const address = { repository: repository.id, environment: 'production', scope: 'branch-y' };
  await bench.memory.table.write(runKey(other.id), { set: { question: { ...other.question, digest } } }, { is: 'always' });
  await openApprovalRequest(bench.world(), { run: other.id, q: 1, digest, askedAt: '2026-01-01T00:00:00.000Z', expiresAt: other.question.expiresAt }, address);
  const both = problem('USAGE', '2 plans waiting for approval begin with', `(?=.*${first.id.slice(0, 12)})(?=.*${other.id.slice(0, 12)})`);
  await expect(findPendingApproval(bench.world(), repository.id, digest.slice(0, 12))).rejects.toMatchObject(both);
  expect(await findPendingApproval(bench.world(), repository.id, first.question.digest.slice(0, 20))).toMatchObject({ run: { id: first.id } });
});

it('an unknown digest lists the open requests', async () => {
  const bench = openWorkbench();
  await expect(findPendingApproval(bench.world(), repository.id, 'f'.repeat(12))).rejects.toMatchObject(
    problem('QUESTION_UNKNOWN', 'No plans are waiting for approval'),
  );
  const { question } = await asking(bench);
  const wanted = problem('QUESTION_UNKNOWN', question.digest.slice(0, 12), 'production, main');
  await expect(findPendingApproval(bench.world(), repository.id, 'f'.repeat(12))).rejects.toMatchObject(wanted);
  await expect(findPendingApproval(bench.world(), 'another repository', question.digest)).rejects.toMatchObject(
    problem('QUESTION_UNKNOWN', 'No plans are waiting for approval'),
  );
});

it('explains a mix-up of run id and digest', async () => {
  const bench = openWorkbench();
  const { id, question } = await asking(bench);
  const short = question.digest.slice(0, 12);
  await expect(findPendingApproval(bench.world(), repository.id, id.slice(0, 12))).rejects.toMatchObject(
    problem('QUESTION_UNKNOWN', 'is a run id, not a plan digest', short),
  );
  await expect(findRun(bench.world(), repository.id, short)).rejects.toMatchObject(problem('NOT_FOUND', 'That is the plan digest of run', id.slice(0, 12)));
  await expect(findRun(bench.world(), repository.id, 'f'.repeat(12))).rejects.toMatchObject(problem('NOT_FOUND', 'was not found'));
});

it('a closed request reports whether it was rejected, expired or replaced', async () => {
  const bench = openWorkbench();
  const rejected = await asking(bench, 'one', 'main');
  await submitDecision(bench.world(), rejected, rejected.question, { verdict: 'reject', person: kim });
  await bench.quiet();
  await expect(findPendingApproval(bench.world(), repository.id, rejected.question.digest)).rejects.toMatchObject(
    problem('QUESTION_UNKNOWN', 'has ended as rejected'),
  );
  const expired = await asking(bench, 'two', 'branch-y');
  await bench.sweep(25 * 60);
  await expect(findPendingApproval(bench.world(), repository.id, expired.question.digest)).rejects.toMatchObject(
    problem('QUESTION_UNKNOWN', 'has ended as expired'),
  );
  expect(await listPendingApprovals(bench.world(), repository.id)).toEqual([]);
  expect(rejected.commit).toBe(commitOf('one'));
});

it('finds an earlier decision by the same user', async () => {
  const bench = openWorkbench();
  const run = await asking(bench);
  const approval = { verdict: 'approve', person: kim } as const;
  await submitDecision(bench.world(), run, run.question, approval);
  await bench.quiet();
  const prefix = run.question.digest.slice(0, 12);
  expect(await findPreviousDecision(bench.world(), repository.id, prefix, approval)).toMatchObject({
    run: { id: run.id, outcome: 'complete' },
    decision: approval,
  });
  expect(await findPreviousDecision(bench.world(), repository.id, prefix, { person: { ...kim, name: 'lou' } })).toBeUndefined();
});

it('the rejection of an older run does not affect a newer approval of the same plan', async () => {
  const bench = openWorkbench();
  const first = await asking(bench);
  await submitDecision(bench.world(), first, first.question, { verdict: 'reject', person: kim });
  await bench.quiet();
  bench.clock.advance(1000);
  const id = await retryRun(bench.world(), await bench.run(first.id));
  await bench.quiet();
  const again = (await bench.run(id)) as typeof first;
  expect(again.question.digest).toBe(first.question.digest);
  const prefix = first.question.digest.slice(0, 12);
  await submitDecision(bench.world(), again, again.question, { verdict: 'approve', person: kim });
  await bench.quiet();
  expect(await findPreviousDecision(bench.world(), repository.id, prefix, { person: kim })).toMatchObject({ run: { id }, decision: { verdict: 'approve' } });
  expect(await findPreviousDecision(bench.world(), repository.id, prefix, { person: { ...kim, name: 'lou' } })).toBeUndefined();
});

it.each(['rejected', 'expired'] as const)('deciding a request that was %s explains how to request again', async (end) => {
  const bench = openWorkbench();
  const run = await asking(bench);
  if (end === 'rejected') await submitDecision(bench.world(), run, run.question, { verdict: 'reject', person: kim });
  await (end === 'rejected' ? bench.quiet() : bench.sweep(25 * 60));
  await expect(findPendingApproval(bench.world(), repository.id, run.question.digest)).rejects.toMatchObject({
    problem: { hint: expect.stringContaining(`lockkeeper retry ${run.id.slice(0, 12)}`) },
  });
});

it('deciding a superseded request names the newer run', async () => {
  const bench = openWorkbench();
  const first = await asking(bench);
  bench.clock.advance(1000);
  const other = await asking(bench);
  expect(other.question.digest).toBe(first.question.digest);
  await submitDecision(bench.world(), other, other.question, { verdict: 'approve', person: kim });
  await bench.quiet();
  expect(await explainClosedRequestInRun(bench.world(), await bench.run(first.id), first.question.digest)).toContain(other.id);
});
