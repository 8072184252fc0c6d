import { describe, expect, test } from 'vitest';
import { answer, putPolicy } from '../../../test/support/harness/approvals.ts';
import { commitOf, createHarness, type Harness, scopeOf } from '../../../test/support/harness/harness.ts';
import { approvedRun, deployedTo, nextRun, plannedIn } from '../../../test/support/harness/rounds.ts';
import { consistencyViolations } from '../../../test/support/invariants/consistency.ts';
import { type WriteCall, written } from '../../../test/support/ports/memory-table.ts';
import { policyPath } from '../../policy/policy.ts';
import { leaseKey, staleKey } from '../../table/keys.ts';

const rechecked = (recheck: object = { recheck: true }): Harness => {
  const harness = createHarness();
  putPolicy(harness, JSON.stringify({ version: 1, environments: { production: recheck } }));
  return harness;
};

const one = [{ id: 'a', things: { x: '1' } }];
const two = [
  { id: 'a', things: { x: '2' } },
  { id: 'b', things: { y: '1' }, depends_on: ['a'] },
];

const holds = ({ change }: WriteCall): boolean =>
  'set' in change && (change.set?.['recheck'] as { holds?: boolean } | undefined)?.holds === true;

const announced = (harness: Harness) =>
  harness.logged
    .filter(({ level, message }) => level === 'bus' && message === 'plan.stale')
    .map(({ fields }) => fields);

describe('with recheck', () => {
  test('an unchanged plan applies without a new approval', async () => {
    const harness = rechecked();
    await approvedRun(harness, 'one', one);
    const asked = await nextRun(harness, 'two', two);
    const run = await answer(harness, asked);
    expect(run).toMatchObject({
      phase: 'done',
      outcome: 'complete',
      approval: { request: { q: 1, digest: asked.approval.request?.digest }, recheck: { q: 1, holds: true } },
    });
    expect(harness.provider.names()).toEqual(['x=2', 'y=1']);
    expect((await harness.report(run.id)).stops).toBeUndefined();
    expect(harness.states.open.size).toBe(0);
    expect(consistencyViolations(harness)).toEqual([]);
  });

  test('changed actions record a stop and request approval of the fresh plan before any apply [MUT-24]', async () => {
    const harness = rechecked();
    await approvedRun(harness, 'one', one);
    const asked = await nextRun(harness, 'two', two);
    harness.provider.remove('x');
    const writes = harness.provider.writes.length;
    const again = await answer(harness, asked);
    expect(again).toMatchObject({ phase: 'awaiting', approval: { request: { q: 2 } } });
    expect(harness.provider.writes).toHaveLength(writes);
    const [stop] = (await harness.report(again.id)).stops ?? [];
    expect(stop).toEqual({
      round: 1,
      step: 'guard',
      cause: 'drift',
      approved: asked.approval.request?.digest,
      replanned: again.approval.request?.digest,
      differs: true,
      different: [{ line: 'a', resource: 'thing:x', what: 'changed' }],
    });
    expect(plannedIn(harness, again).lines[0]?.effects).toMatchObject([{ action: 'create' }]);
    expect(announced(harness)).toMatchObject([
      { id: `${again.id}/1`, cause: 'drift', replanned: again.approval.request?.digest, differs: true },
    ]);
    const done = await answer(harness, again);
    expect(done.outcome).toBe('complete');
    expect(harness.provider.names()).toEqual(['x=2', 'y=1']);
    expect(harness.states.open.size).toBe(0);
    expect(consistencyViolations(harness)).toEqual([]);
  });

  test('a failed stale-plan event is retried while waiting or at the end', async () => {
    for (const refuses of [1, 100]) {
      const harness = rechecked();
      await approvedRun(harness, 'one', one);
      const asked = await nextRun(harness, 'two', two);
      harness.provider.remove('x');
      harness.bus.refuses = refuses;
      const again = await answer(harness, asked);
      expect(again).toMatchObject({ phase: 'awaiting', approval: { request: { q: 2 } } });
      expect(announced(harness)).toHaveLength(refuses === 1 ? 1 : 0);
      harness.bus.refuses = 0;
      await answer(harness, again, 'reject');
      await harness.sweep();
      expect(announced(harness)).toMatchObject([
        { id: `${again.id}/1`, cause: 'drift', replanned: again.approval.request?.digest, differs: true },
      ]);
    }
  });

  test('value-only drift is caught by the line before its first write (I7)', async () => {
    const harness = rechecked();
    await approvedRun(harness, 'one', one);
    harness.provider.edit('x', 'by hand');
    const asked = await nextRun(harness, 'two', two, { options: { busy: 'wait', reconcile: true } });
    harness.provider.edit('x', 'by another hand');
    const writes = harness.provider.writes.length;
    const again = await answer(harness, asked);
    expect(again).toMatchObject({ phase: 'awaiting', approval: { request: { q: 2 } } });
    expect(harness.provider.writes).toHaveLength(writes);
    const { stops } = await harness.report(again.id);
    expect(stops).toMatchObject([
      {
        step: 'a',
        cause: 'drift',
        differs: false,
        replanned: again.approval.request?.digest,
        changedValues: [{ paths: ['value'] }],
      },
    ]);
    expect(announced(harness)).toHaveLength(1);
    expect((await answer(harness, again)).outcome).toBe('complete');
  });

  test('a failed fresh plan ends the run without recording a stop', async () => {
    const harness = rechecked();
    await approvedRun(harness, 'one', one);
    const asked = await nextRun(harness, 'two', two);
    harness.provider.edit('x', 'by hand');
    const writes = harness.provider.writes.length;
    const run = await answer(harness, asked);
    expect(run).toMatchObject({ phase: 'done', outcome: 'failed' });
    expect(harness.provider.writes).toHaveLength(writes);
    expect((await harness.report(run.id)).lines).toMatchObject([
      { id: 'a', problem: { code: 'DRIFT_CHANGED' } },
      { id: 'b' },
    ]);
    expect((await harness.report(run.id)).stops).toBeUndefined();
    expect(announced(harness)).toEqual([]);
    expect(harness.states.open.size).toBe(0);
    expect(consistencyViolations(harness)).toEqual([]);
  });

  test('a three-line chain with a deployment is approved and rechecked once', async () => {
    const harness = rechecked();
    const chain = [
      { id: 'a', things: { x: '1' } },
      { id: 'b', things: { y: { from: 'a.url' } } },
      { id: 'c', things: { z: '3' }, depends_on: ['b'] },
    ];
    const waiting = await answer(harness, await nextRun(harness, 'one', chain));
    expect(waiting.phase).toBe('waiting');
    const run = await deployedTo(harness, waiting, 'one');
    expect(run).toMatchObject({ phase: 'done', outcome: 'complete', approval: { request: { q: 1 } } });
    expect(consistencyViolations(harness)).toEqual([]);
  });

  test('losing the lease discards the recheck result', async () => {
    const harness = rechecked();
    const asked = await nextRun(harness, 'two', two);
    const lease = leaseKey(scopeOf('main', 'production'));
    const isFound = written(`RUN#${asked.id}`, 'META');
    // Another run briefly takes the lease right after the recheck passes.
    harness.memory.faults.before(
      (call) =>
        call.op === 'get' &&
        call.key.pk === lease.pk &&
        call.key.sk === lease.sk &&
        harness.memory.writes.some((one) => isFound(one) && holds(one)),
      () =>
        harness.memory.table.write(
          lease,
          { set: { fence: 99, sealedAt: 99, holder: 'another', released: true } },
          { is: 'always' },
        ),
    );
    const run = await answer(harness, asked);
    expect(run).toMatchObject({
      phase: 'done',
      outcome: 'complete',
      approval: { request: { q: 1 }, recheck: { round: 3, fence: 100 } },
      round: 3,
    });
    expect(harness.provider.names()).toEqual(['x=2', 'y=1']);
  });
});

describe('recheck', () => {
  test.each([
    ['off by default', {}, false],
    ['on where runs come from CI alone', { ci_only: true }, true],
    ['off where it is said, from CI alone or not', { ci_only: true, recheck: false }, false],
    ['on where it is said', { recheck: true }, true],
  ])('is %s', async (_, production, on) => {
    const harness = createHarness();
    harness.code.commit(commitOf('one'), policyPath, JSON.stringify({ version: 1, environments: { production } }));
    const id = await harness.push('one', one);
    await harness.quiet();
    const run = await answer(harness, await harness.run(id));
    expect([run.outcome, run.approval.recheck?.holds === true]).toEqual(['complete', on]);
  });
});

describe('without recheck', () => {
  test('changed actions are caught by the line instead of the approval check', async () => {
    const harness = createHarness();
    await approvedRun(harness, 'one', one);
    const asked = await nextRun(harness, 'two', [
      { id: 'b', things: { y: '1' } },
      { id: 'a', things: { x: '2' }, depends_on: ['b'] },
    ]);
    harness.provider.remove('x');
    const again = await answer(harness, asked);
    expect(again).toMatchObject({ phase: 'awaiting', approval: { request: { q: 2 } } });
    expect(harness.provider.names()).toEqual(['y=1']);
    expect((await harness.report(again.id)).stops).toMatchObject([{ step: 'a', cause: 'drift', differs: true }]);
  });
});

describe('plan.stale', () => {
  test('a failure to record the stop fails the run before any apply (I12)', async () => {
    const harness = createHarness();
    await approvedRun(harness, 'one', one);
    const asked = await nextRun(harness, 'two', two);
    await movedBy(harness, 'a');
    const key = staleKey(asked.id, 1);
    harness.memory.faults.fail(written(key.pk, key.sk), new Error('the log is full'), 1000);
    const writes = harness.provider.writes.length;
    const run = await answer(harness, asked);
    expect(run).toMatchObject({ phase: 'done', outcome: 'failed' });
    expect(harness.provider.writes).toHaveLength(writes);
    expect(harness.states.open.size).toBe(0);
  });
});

async function movedBy(harness: Harness, line: string): Promise<void> {
  const item = harness.memory.items().find(({ sk, pk }) => sk === `LEDGER#${line}` && pk.includes('production'));
  if (!item) throw new Error(`there is no line ${line}`);
  await harness.memory.table.write(
    { pk: item.pk, sk: item.sk },
    { set: { version: 'written by somebody else', lastRun: 'another' } },
    { is: 'always' },
  );
}
