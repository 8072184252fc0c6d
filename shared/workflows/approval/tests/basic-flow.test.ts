import { expect, test } from 'vitest';
import { createHarness, type Harness } from '../../../../test/support/harness/harness.ts';
import type { Run } from '../../../model/run/run.ts';
import type { RequestedApproval } from '../../../model/run/run-approval.ts';
import { recordDecision } from '../../../store/approvals/decision.ts';

const changes = [
  { id: 'a', things: { x: '1' } },
  { id: 'b', things: { y: '2' }, depends_on: ['a'] },
];

/** A production run awaiting approval. */
async function asked(harness: Harness, more: object = {}): Promise<Run> {
  harness.pull(7, 'one', changes);
  const id = await harness.command({ commit: 'one', environment: 'production', scope: 'main', ...more });
  await harness.quiet();
  return harness.run(id);
}

async function answer(harness: Harness, run: Run, verdict: 'approve' | 'reject' = 'approve'): Promise<Run> {
  const { q, digest } = run.approval.request as RequestedApproval;
  await recordDecision(
    harness.world(),
    { q, digest, run: run.id },
    { verdict, person: { name: 'kim', through: 'github' }, at: '2026-01-01T00:00:00.000Z' },
  );
  await harness.world().queues.control({ format: 1, run: run.id, group: run.repository.id });
  await harness.quiet();
  return harness.run(run.id);
}

test('a production run plans and waits for approval without changes', async () => {
  const harness = createHarness();
  const run = await asked(harness);
  expect(run).toMatchObject({ phase: 'awaiting', approval: { request: { q: 1 } } });
  expect(harness.provider.names()).toEqual([]);
});

test('an approved run applies exactly its plan', async () => {
  const harness = createHarness();
  const run = await answer(harness, await asked(harness));
  expect(run).toMatchObject({ phase: 'done', outcome: 'complete' });
  expect(harness.provider.names()).toEqual(['x=1', 'y=2']);
  expect(harness.states.open.size).toBe(0);
  expect((await harness.report(run.id)).decisions).toEqual([
    { verdict: 'approve', person: 'kim', verification: 'verified', through: 'github', at: '2026-01-01T00:00:00.000Z' },
  ]);
});

test('a rejected run ends without changes', async () => {
  const harness = createHarness();
  const run = await answer(harness, await asked(harness), 'reject');
  expect(run).toMatchObject({ phase: 'done', outcome: 'rejected' });
  expect(harness.provider.names()).toEqual([]);
  expect(harness.states.open.size).toBe(0);
});

test('a run expires without a decision', async () => {
  const harness = createHarness();
  const run = await asked(harness);
  await harness.sweep(25 * 60);
  expect(await harness.run(run.id)).toMatchObject({ phase: 'done', outcome: 'expired' });
});

test('a newer approval request supersedes an older one', async () => {
  const harness = createHarness();
  const first = await asked(harness);
  harness.clock.advance(1000);
  const other = await asked(harness);
  expect(other.phase).toBe('awaiting');
  expect((await harness.run(first.id)).outcome).toBe('superseded');
  expect((await answer(harness, other)).outcome).toBe('complete');
  expect(harness.states.open.size).toBe(0);
});

test('a ledger change after planning emits plan.stale and requires approval of a new digest (I12) [MUT-1]', async () => {
  const harness = createHarness();
  await answer(harness, await asked(harness));
  harness.clock.advance(1000);
  harness.pull(7, 'two', [{ id: 'a', things: { x: '2' } }, changes[1] as object]);
  const id = await harness.command({ commit: 'two', environment: 'production', scope: 'main' });
  await harness.quiet();
  const before = await harness.run(id);
  const [line] = harness.memory.items().filter((item) => item.sk === 'LEDGER#b');
  await harness.memory.table.write(
    { pk: line?.pk as string, sk: 'LEDGER#b' },
    { set: { version: 'written by somebody else', lastRun: 'another' } },
    { is: 'always' },
  );
  const again = await answer(harness, before);
  expect(again).toMatchObject({ phase: 'awaiting', approval: { request: { q: 2 } } });
  expect(again.approval.request?.digest).not.toBe(before.approval.request?.digest);
  expect(harness.provider.names()).toEqual(['x=1', 'y=2']);
  const done = await answer(harness, again);
  expect(done.outcome).toBe('complete');
  expect(harness.provider.names()).toEqual(['x=2', 'y=2']);
  expect((await harness.report(id)).stops).toEqual([
    {
      round: 1,
      step: 'guard',
      cause: 'state',
      approved: before.approval.request?.digest,
      replanned: again.approval.request?.digest,
      differs: false,
    },
  ]);
  expect(harness.states.started.at(-1)).toBe(`${id}-1`);
});

test('drift after approval stops the line, keeps applied changes and requests no approval for a refused plan (I7) [SEC-7]', async () => {
  const harness = createHarness();
  await answer(harness, await asked(harness));
  harness.clock.advance(1000);
  harness.pull(7, 'two', [
    { id: 'a', things: { x: '2' } },
    { id: 'b', things: { y: '3' }, depends_on: ['a'] },
  ]);
  const id = await harness.command({ commit: 'two', environment: 'production', scope: 'main' });
  await harness.quiet();
  harness.provider.edit('y', 'by hand');
  const again = await answer(harness, await harness.run(id));
  expect(again).toMatchObject({ phase: 'done', outcome: 'failed' });
  expect(harness.provider.names()).toEqual(['x=2', 'y=by hand']);
  expect((await harness.report(id)).stops).toMatchObject([
    { step: 'b', cause: 'drift', replanned: null, differs: null },
  ]);
});

test('a resource created after approval is not adopted without a new approval (I7)', async () => {
  const harness = createHarness();
  const run = await asked(harness);
  harness.provider.edit('y', 'by hand');
  const again = await answer(harness, run);
  expect(again).toMatchObject({ phase: 'awaiting', approval: { request: { q: 2 } } });
  expect(await harness.statuses(run.id)).toMatchObject({ b: 'adopt' });
  expect(harness.provider.names()).toEqual(['x=1', 'y=by hand']);
  expect((await answer(harness, again)).outcome).toBe('complete');
  expect(harness.provider.names()).toEqual(['x=1', 'y=2']);
});

test('drift that changes an action requests approval for the remaining changes [MUT-2]', async () => {
  const harness = createHarness();
  await answer(harness, await asked(harness));
  harness.clock.advance(1000);
  harness.pull(7, 'two', [
    { id: 'a', things: { x: '2' } },
    { id: 'b', things: { y: '3' }, depends_on: ['a'] },
  ]);
  const id = await harness.command({ commit: 'two', environment: 'production', scope: 'main' });
  await harness.quiet();
  harness.provider.remove('y');
  const again = await answer(harness, await harness.run(id));
  expect(again).toMatchObject({ phase: 'awaiting', approval: { request: { q: 2 } }, round: 2 });
  expect(harness.provider.names()).toEqual(['x=2']);
  expect((await answer(harness, again)).outcome).toBe('complete');
  expect(harness.provider.names()).toEqual(['x=2', 'y=3']);
});

test('a waiting run survives a process restart', async () => {
  const harness = createHarness();
  const run = await asked(harness);
  harness.states.restart();
  await harness.world().queues.control({ format: 1, run: run.id, group: run.repository.id });
  await harness.quiet();
  expect((await answer(harness, await harness.run(run.id))).outcome).toBe('complete');
});

test('approving an old request does not approve the new one [SEC-18]', async () => {
  const harness = createHarness();
  const first = await asked(harness);
  harness.clock.advance(1000);
  const other = await asked(harness);
  await answer(harness, first);
  expect((await harness.run(other.id)).phase).toBe('awaiting');
  expect(harness.provider.names()).toEqual([]);
});
