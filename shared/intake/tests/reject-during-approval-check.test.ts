import { expect, test } from 'vitest';
import { deliverUntil } from '../../../test/support/ports/deliver-until.ts';
import { askInSlack, press } from '../../../test/support/ports/in-slack.ts';
import { askedRun } from '../../../test/support/ports/people.ts';
import { openWorkbench, repository, type Workbench } from '../../../test/support/ports/workbench.ts';
import { submitDecision } from '../../approvals/submit-decision.ts';
import { releaseAndWake } from '../../lifecycle/control/run-lease.ts';
import type { Run } from '../../model/run/run.ts';
import { runScope } from '../../model/run/run-scope.ts';
import { approvalRequestTag } from '../../store/approvals/approval-request.ts';
import { findPendingApproval, listPendingApprovals } from '../../store/approvals/find-request.ts';
import { grantLease } from '../../store/lease/lease.ts';

/** A run approved by robin, whose approval check waits for another run's lease. */
async function waitingForLease(): Promise<{ bench: Workbench; run: Run; goOn: () => Promise<Run> }> {
  const bench = openWorkbench('deployed');
  askInSlack(bench);
  const run = await askedRun(bench, [{ id: 'a', things: { x: '1' } }], 'one', { options: { busy: 'wait' } });
  bench.code.merged.set(run.commit, 7);
  await grantLease(bench.world({ leaseTtl: 900_000 }), runScope(run), 'another');
  await submitDecision(bench.world(), run, digestAndQ(run), { verdict: 'approve', person: { name: 'robin', through: 'github' } });
  await waits(bench, run);
  const goOn = async () => {
    await releaseAndWake(bench.world(), { ...run, id: 'another' });
    await bench.quiet();
    return bench.run(run.id);
  };
  return { bench, run, goOn };
}

const digestAndQ = ({ question }: Run) => question as NonNullable<Run['question']>;
const waits = (bench: Workbench, run: Run) => deliverUntil(bench, async () => (await bench.run(run.id)).waitsUntil !== undefined);
const alex = { login: 'alex', type: 'User' } as const;

const channels: readonly [string, (bench: Workbench, run: Run) => Promise<unknown>][] = [
  ['in Slack', (bench) => press(bench, { user: 'U0000ALEX', button: 'Reject' })],
  [
    'by a button of the check',
    (bench, run) => {
      const { digest, q } = digestAndQ(run);
      const button = { verb: 'reject', digest: digest.slice(0, 12), question: approvalRequestTag({ run: run.id, q }) } as const;
      const check = { sha: run.commit, externalId: run.id, id: 1, pressed: button };
      return bench.happens({ format: 4, event: 'check_run', action: 'requested_action', repository, sender: alex, check });
    },
  ],
  [
    'in a comment',
    (bench, run) => {
      const answered = { verdict: 'reject', digest: digestAndQ(run).digest.slice(0, 12) } as const;
      bench.code.written.set(1, { login: 'alex', body: `/lockkeeper reject ${answered.digest}` });
      return bench.happens({ format: 4, event: 'issue_comment', action: 'created', repository, sender: alex, comment: { pullRequest: 7, id: 1, answered } });
    },
  ],
  [
    'at a terminal',
    async (bench, run) => {
      const question = await findPendingApproval(bench.world(), repository.id, digestAndQ(run).digest);
      return submitDecision(bench.world(), question.run, question, { verdict: 'reject', person: { name: 'alex', through: 'github' } });
    },
  ],
];

test.each(channels)('a rejection given %s while the approval check waits for the lease stops the run (P7)', async (_, reject) => {
  const { bench, run, goOn } = await waitingForLease();
  await reject(bench, run);
  await bench.quiet();
  expect(await goOn()).toMatchObject({ phase: 'done', outcome: 'rejected' });
  expect(bench.provider.writes).toEqual([]);
});

test.each(channels)('a rejection given %s after the lines have started has no effect (P7)', async (_, reject) => {
  const { bench, run, goOn } = await waitingForLease();
  expect(await goOn()).toMatchObject({ outcome: 'complete' });
  await reject(bench, run).catch(() => undefined);
  await bench.quiet();
  expect(bench.memory.items().filter(({ sk, verdict }) => sk.startsWith('DECISION#') && verdict === 'reject')).toEqual([]);
});

test('a run in its approval check is not listed as pending', async () => {
  const { bench, run } = await waitingForLease();
  expect((await bench.run(run.id)).phase).toBe('guarding');
  expect(await listPendingApprovals(bench.world(), repository.id)).toEqual([]);
});
