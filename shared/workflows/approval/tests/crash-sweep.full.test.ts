import { expect } from 'vitest';
import { wake, writeDecision } from '../../../../test/support/harness/approvals.ts';
import { mayFail, type Part, runUntilIdle, sweepFaults } from '../../../../test/support/harness/fault-sweep.ts';
import type { Harness } from '../../../../test/support/harness/harness.ts';
import { consistencyViolations } from '../../../../test/support/invariants/consistency.ts';
import type { Run } from '../../../model/run/run.ts';

const open = (harness: Harness) =>
  harness.memory.items().filter((item) => item.sk.startsWith('QUESTION#') && item['state'] === 'open');

/** Writes that reached the provider, and took effect, by name. */
const written = (harness: Harness) => harness.provider.writes.map(({ name }) => name).sort();

async function started(harness: Harness, commit: string, changes: readonly object[]): Promise<string> {
  harness.pull(7, commit, changes);
  return harness.command({ commit, environment: 'production', scope: 'main', options: { busy: 'wait' } });
}

/** Waits until the run has the only open approval request. Undefined if a provider fault failed the run (I12). */
async function parked(harness: Harness, id: string, q: number): Promise<Run | undefined> {
  await harness.quiet();
  for (let times = 0; times < 4 && (await harness.run(id)).phase !== 'awaiting'; times += 1) await harness.sweep();
  const run = await harness.run(id);
  if (run.outcome === 'failed' && mayFail(harness)) return undefined;
  expect(run).toMatchObject({ phase: 'awaiting', approval: { request: { q } } });
  if (open(harness).length === 0) await harness.sweep(); // After a crash, the sweep creates the missing request.
  expect(open(harness).map((item) => [item['run'], item['q'], item['digest']])).toEqual([
    [id, q, run.approval.request?.digest],
  ]);
  expect(harness.states.open.size).toBeLessThanOrEqual(1);
  return run;
}

/** Records a decision. If `wakes` is false, the run is not woken and the sweep must find it. */
async function answered(harness: Harness, run: Run, verdict: 'approve' | 'reject', wakes = true): Promise<void> {
  await writeDecision(harness, run, verdict);
  if (wakes) await wake(harness, run);
}

async function atRest(harness: Harness, id: string): Promise<Run> {
  await harness.quiet();
  for (let times = 0; times < 3 && (await harness.run(id)).phase !== 'done'; times += 1) await harness.sweep();
  await runUntilIdle(harness);
  for (let times = 0; times < 2 && harness.states.open.size > 0; times += 1) await harness.sweep();
  expect(open(harness)).toEqual([]);
  expect([...harness.states.open]).toEqual([]);
  expect(harness.logged.filter(({ message }) => / died$/.test(message))).toEqual([]);
  return harness.run(id);
}

/** A run whose second round ends without applying, so the deleted resource stays in the ledger. */
async function ended(harness: Harness, id: string): Promise<Run> {
  await harness.quiet();
  for (let times = 0; times < 3 && (await harness.run(id)).phase !== 'done'; times += 1) await harness.sweep();
  for (
    let times = 0;
    times < 2 && (consistencyViolations(harness).length > 1 || harness.states.open.size > 0);
    times += 1
  )
    await harness.sweep();
  expect(consistencyViolations(harness)).toEqual(['b is in the ledger and not at the provider']);
  expect([open(harness), [...harness.states.open]]).toEqual([[], []]);
  return harness.run(id);
}

async function ends(harness: Harness, id: string, outcome: string): Promise<boolean> {
  const run = await atRest(harness, id);
  if (run.outcome === 'failed' && mayFail(harness)) return false;
  expect(run.outcome).toBe(outcome);
  return true;
}

const chain = [
  { id: 'a', things: { a: '1' } },
  { id: 'b', things: { b: { from: 'a.id' } } },
];

const next = [
  { id: 'a', things: { a: '2' } },
  { id: 'b', things: { b: '3' }, depends_on: ['a'] },
];

/** Starts a run and waits for its approval request. */
const asks =
  (commit: string, changes: readonly object[]): Part =>
  async (harness) => {
    const id = await started(harness, commit, changes);
    return (await parked(harness, id, 1)) && id;
  };

const firstAsks = asks('one', chain);

/** Approves and applies the run. */
const approved: Part = async (harness, id) => {
  await answered(harness, await harness.run(id), 'approve');
  return (await ends(harness, id, 'complete')) ? id : undefined;
};

/** An approved first release. */
const applied: readonly Part[] = [
  firstAsks,
  async (harness, id) => {
    if (!(await approved(harness, id))) return undefined;
    harness.clock.advance(1000);
    return id;
  },
];

/** A second release awaiting approval. */
const nextAsks: readonly Part[] = [...applied, asks('two', next)];

/** Deletes the second line's resource, so the approval covers only the first line. */
const moved: Part = async (harness, id) => {
  harness.provider.remove('b');
  await answered(harness, await harness.run(id), 'approve');
  const again = await parked(harness, id, 2);
  if (!again) return undefined;
  expect(again.round).toBe(2);
  expect(harness.provider.names()).toEqual(['a=2']);
  return id;
};

sweepFaults('wherever one fault falls (I7, I11, I12)', {
  'asked, approved, guarded and applied once': [
    firstAsks,
    async (harness, id) => {
      expect(written(harness)).toEqual([]);
      if (!(await approved(harness, id))) return;
      expect(written(harness)).toEqual(['a', 'b']);
      expect((await harness.report(id)).decisions).toHaveLength(1);
    },
  ],

  'asked, rejected: nothing is written': [
    firstAsks,
    async (harness, id) => {
      await answered(harness, await harness.run(id), 'reject', false);
      await ends(harness, id, 'rejected');
      expect(written(harness)).toEqual([]);
    },
  ],

  'asked, and the state moved before the guard: planned again, asked again, approved again, applied once': [
    ...nextAsks,
    async (harness, id) => {
      const line = harness.memory.items().find((item) => item.sk === 'LEDGER#b') as { pk: string };
      await harness.memory.table.write(
        { pk: line.pk, sk: 'LEDGER#b' },
        { set: { version: 'of another run', lastRun: 'another' } },
        { is: 'always' },
      );
      const before = written(harness).length;
      await answered(harness, await harness.run(id), 'approve');
      if (!(await parked(harness, id, 2))) return undefined;
      expect(written(harness).length).toBe(before);
      return id;
    },
    async (harness, id) => {
      const before = written(harness).length;
      await answered(harness, await harness.run(id), 'approve', false);
      if (!(await ends(harness, id, 'complete'))) return;
      expect(harness.provider.names()).toEqual(['a=2', 'b=3']);
      expect(written(harness).length).toBe(before + 2);
      expect((await harness.report(id)).stops).toMatchObject([{ step: 'guard', cause: 'state' }]);
    },
  ],

  'asked, a line found its effects moved after another was applied: planned again, asked again, approved again': [
    ...nextAsks,
    moved,
    async (harness, id) => {
      await answered(harness, await harness.run(id), 'approve', false);
      if (!(await ends(harness, id, 'complete'))) return;
      expect(harness.provider.names()).toEqual(['a=2', 'b=3']);
      expect((await harness.report(id)).stops).toHaveLength(1);
    },
  ],

  'asked again after a line was applied, and rejected: what was applied stays, with a receipt': [
    ...nextAsks,
    moved,
    async (harness, id) => {
      await answered(harness, await harness.run(id), 'reject', false);
      const { outcome } = await ended(harness, id);
      expect(outcome).toBe('rejected');
      expect(harness.provider.names()).toEqual(['a=2']);
      expect(await harness.report(id)).toMatchObject({
        status: 'rejected',
        decisions: [{ verdict: 'reject' }],
        stops: [{ step: 'b', cause: 'drift' }],
      });
    },
  ],

  'asked, and superseded by a newer run, which is approved': [
    firstAsks,
    async (harness, older) => {
      harness.clock.advance(1000);
      const id = await started(harness, 'two', next);
      await harness.quiet();
      if ((await harness.run(id)).outcome === 'failed' && mayFail(harness)) return undefined; // Planning failed, so the older request stays open.
      for (let times = 0; times < 3 && (await harness.run(older)).phase !== 'done'; times += 1) await harness.sweep();
      expect((await harness.run(older)).outcome).toBe('superseded');
      return (await parked(harness, id, 1)) && id;
    },
    async (harness, id) => {
      if (!(await approved(harness, id))) return;
      expect(written(harness)).toEqual(['a', 'b']);
    },
  ],

  'approved, waits for a deployment, and goes on under its decision': [
    asks('one', [
      { id: 'a', things: { a: '1' } },
      { id: 'b', things: { b: { from: 'a.url' } } },
    ]),
    async (harness, id) => {
      await answered(harness, await harness.run(id), 'approve');
      await runUntilIdle(harness);
      if ((await harness.run(id)).outcome === 'failed' && mayFail(harness)) return undefined;
      expect(await harness.run(id)).toMatchObject({ phase: 'waiting', outcome: 'partial' });
      return id;
    },
    async (harness, id) => {
      await harness.deployed('one', 'success');
      await harness.quiet();
      for (let times = 0; times < 3 && (await harness.run(id)).phase !== 'done'; times += 1) await harness.sweep();
      const { outcome, approval } = await harness.run(id);
      // A lost response while polling the deployment leaves the line waiting or failed.
      if (outcome !== 'complete' && mayFail(harness)) return;
      await ends(harness, id, 'complete');
      expect(approval.request?.q).toBe(1);
      expect(written(harness)).toEqual(['a', 'b']);
    },
  ],
});
