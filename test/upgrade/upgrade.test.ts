import { describe, expect, it } from 'vitest';
import type { Run } from '../../shared/model/run/run.ts';
import type { RequestedApproval } from '../../shared/model/run/run-approval.ts';
import { decodeRun } from '../../shared/model/run/run-codec.ts';
import { recordDecision } from '../../shared/store/approvals/decision.ts';
import { verifyChain } from '../../shared/store/receipts/verify-chain.ts';
import { scopePath } from '../../shared/table/keys.ts';
import { type Harness, repository } from '../support/harness/harness.ts';
import { readFixture, restore } from './restore.ts';

const three = ['first=1', 'second=id-1', 'third=a secret value of the fixture'];

/** Every run there is, the newest last. */
const runsOf = (harness: Harness): Run[] =>
  harness.memory
    .items()
    .filter((item) => item['item'] === 'run')
    .map((item) => decodeRun(item))
    .sort((a, b) => a.request.startedAt.localeCompare(b.request.startedAt));

const onlyRun = (harness: Harness): Run => runsOf(harness)[0] as Run;

const chainOf = ({ bucket }: Harness, environment = 'preview', scope = 'pr-7') =>
  verifyChain(bucket.objects, scopePath({ repository: repository.id, plan: 'main', environment, scope }));

/** Checks that a new apply writes nothing and a destroy removes everything. */
async function expectFullyManaged(harness: Harness): Promise<void> {
  const before = harness.provider.writes.length;
  const again = await harness.release(7, 'two', readFixture('line').pull.changes);
  expect(again).toMatchObject({ phase: 'done', outcome: 'complete' });
  expect(harness.provider.writes).toHaveLength(before);
  expect(await harness.close(7, 'two')).toMatchObject({ kind: 'destroy', outcome: 'complete' });
  expect(harness.provider.names()).toEqual([]);
  expect(await chainOf(harness)).not.toHaveProperty('broken');
}

describe('state from the previous format', () => {
  it('a queued line completes with a receipt and no duplicate resources (I3, I6, I8)', async () => {
    const harness = await restore(readFixture('line'));
    await harness.quiet();
    expect(onlyRun(harness)).toMatchObject({ phase: 'done', outcome: 'complete' });
    expect(harness.provider.names()).toEqual(three);
    expect(harness.provider.find('first')?.id).toBe('id-1');
    expect(await chainOf(harness)).toMatchObject({ links: 1 });
    await expectFullyManaged(harness);
  });

  it('a queued line whose lease ran out meanwhile is finished under a new fence of the same run (P3)', async () => {
    const harness = await restore(readFixture('line'));
    harness.clock.advance(3_600_000);
    await harness.quiet();
    expect(onlyRun(harness)).toMatchObject({ phase: 'done', outcome: 'complete' });
    expect(harness.provider.names()).toEqual(three);
    expect(harness.memory.peek(`SCOPE#${repository.id}#main#preview#pr-7`, 'LEASE')).toMatchObject({ fence: 2 });
  });

  it('a queued line whose message was lost with the old code is queued again by the sweep (I11)', async () => {
    const harness = await restore({ ...readFixture('line'), messages: [] });
    await harness.quiet();
    expect(onlyRun(harness).phase).toBe('applying');
    await harness.sweep();
    expect(onlyRun(harness)).toMatchObject({ phase: 'done', outcome: 'complete' });
    expect(harness.provider.names()).toEqual(three);
  });

  it('a recorded webhook starts its run', async () => {
    const harness = await restore(readFixture('intake'));
    await harness.quiet();
    expect(onlyRun(harness)).toMatchObject({ phase: 'done', outcome: 'complete', pullRequest: 7 });
    expect(harness.provider.names()).toEqual(three);
    await expectFullyManaged(harness);
  });

  it('a waiting run resumes on its deployment and extends the receipt chain (I6)', async () => {
    const harness = await restore(readFixture('waiting'));
    expect(onlyRun(harness)).toMatchObject({ phase: 'waiting', outcome: 'partial' });
    await harness.deployed('one', 'success');
    await harness.quiet();
    expect(onlyRun(harness)).toMatchObject({ phase: 'done', outcome: 'complete', round: 2 });
    expect(harness.provider.names()).toHaveLength(4);
    expect(await chainOf(harness)).toMatchObject({ links: 2 });
    expect(await chainOf(harness)).not.toHaveProperty('broken');
  });
});

async function answered(harness: Harness, verdict: 'approve' | 'reject'): Promise<Run> {
  const run = onlyRun(harness);
  const { q, digest } = run.approval.request as RequestedApproval;
  const at = new Date(harness.clock.now()).toISOString();
  await recordDecision(
    harness.world(),
    { q, digest, run: run.id },
    { verdict, person: { name: 'kim', through: 'machine' }, at },
  );
  await harness.queues.queues.control({ format: 1, run: run.id, group: repository.id });
  await harness.quiet();
  return harness.run(run.id);
}

describe('a pending approval from the previous format', () => {
  it('is approved under its original digest and applied once (I7, I12)', async () => {
    const harness = await restore(readFixture('parked'));
    const { approval } = onlyRun(harness);
    const done = await answered(harness, 'approve');
    expect(done).toMatchObject({
      phase: 'done',
      outcome: 'complete',
      approval: { request: { q: 1, digest: approval.request?.digest } },
    });
    expect(harness.provider.names()).toEqual(three);
    expect(harness.provider.writes).toHaveLength(3);
    expect(harness.states.open.size).toBe(0);
    expect(await chainOf(harness, 'production', 'main')).toMatchObject({ links: 1 });
  });

  it('restarts its execution after the local emulator restarts', async () => {
    const harness = await restore(readFixture('parked'), { machine: false });
    expect(await answered(harness, 'approve')).toMatchObject({
      phase: 'done',
      outcome: 'complete',
      approval: { request: { q: 1 } },
    });
    expect(harness.provider.writes).toHaveLength(3);
  });

  it('is rejected, and writes nothing', async () => {
    const harness = await restore(readFixture('parked'));
    expect(await answered(harness, 'reject')).toMatchObject({ phase: 'done', outcome: 'rejected' });
    expect(harness.provider.names()).toEqual([]);
  });

  it('expires at the time it was given', async () => {
    const harness = await restore(readFixture('parked'));
    await harness.sweep(25 * 60);
    expect(onlyRun(harness)).toMatchObject({ phase: 'done', outcome: 'expired' });
  });

  it('does not apply a line whose changes are stale (I7)', async () => {
    const harness = await restore(readFixture('parked'));
    harness.provider.edit('first', 'by hand');
    await answered(harness, 'approve');
    expect(harness.provider.names()).toContain('first=by hand');
  });
});

it('an approved run applies its plan, and its receipt names the approver (I7)', async () => {
  const harness = await restore(readFixture('approved'));
  await harness.quiet();
  const run = onlyRun(harness);
  expect(run).toMatchObject({ phase: 'done', outcome: 'complete', approval: { consumed: { q: 1 } } });
  expect(harness.provider.names()).toEqual(three);
  expect((await harness.report(run.id)).decisions).toMatchObject([{ verdict: 'approve', person: 'kim' }]);
});

it.each(['intake', 'line', 'waiting', 'parked', 'approved'])(
  'the fixture %s holds its secret nowhere but at the provider (I1)',
  (state) => {
    const { things: _theirs, ...ours } = readFixture(state);
    expect(JSON.stringify(ours)).not.toContain('a secret value of the fixture');
  },
);
