import { describe, expect, test } from 'vitest';
import { answer } from '../../../../test/support/harness/approvals.ts';
import { commitOf, createHarness, type Harness } from '../../../../test/support/harness/harness.ts';
import { approvedRun, deployedTo, nextRun, plannedIn } from '../../../../test/support/harness/rounds.ts';
import { consistencyViolations } from '../../../../test/support/invariants/consistency.ts';
import type { StoredObject } from '../../../ports/objects.ts';
import { outcomeOf } from '../../../render/text/run/outcome.ts';

const site = [
  { id: 'a', things: { x: '1' } },
  { id: 'b', things: { y: { from: 'a.url' } } },
];

describe('a resumed run', () => {
  test('is not made stale by its own line rename (I12, P7)', async () => {
    const harness = createHarness();
    await approvedRun(harness, 'zero', [{ id: 'old', things: { x: '1' } }]);
    const waiting = await approvedRun(harness, 'one', site);
    expect(waiting.phase).toBe('waiting');
    const run = await deployedTo(harness, waiting, 'one');
    expect(run).toMatchObject({ phase: 'done', outcome: 'complete', approval: { request: { q: 1 } } });
    expect(harness.memory.items().filter((item) => item.sk === 'LEDGER#old')).toEqual([]);
    expect(consistencyViolations(harness)).toEqual([]);
  });
});

describe('a line whose plan is stale', () => {
  test('lets an in-progress line finish and be recorded (P7)', async () => {
    const harness = createHarness();
    await approvedRun(harness, 'zero', [{ id: 'b', things: { y: '1' } }]);
    const run = await nextRun(harness, 'one', [
      { id: 'a', things: { x: '1' }, busy: 4 },
      { id: 'b', things: { y: '2' } },
    ]);
    harness.provider.remove('y');
    const again = await answer(harness, run);
    expect(again).toMatchObject({ phase: 'awaiting', approval: { request: { q: 2 } } });
    expect(plannedIn(harness, again).lines.map(({ id, effects }) => [id, effects.map(({ action }) => action)])).toEqual(
      [
        ['a', ['no-op']],
        ['b', ['create']],
      ],
    );
    const [line] = harness.memory.items().filter((item) => item.sk === 'LEDGER#a');
    expect(line?.['entries']).toMatchObject([{ key: 'thing:x', createdBy: 'lockkeeper' }]);
    expect(harness.provider.writes.filter(({ name }) => name === 'x')).toHaveLength(1);
  });

  test('keeps changes from earlier rounds in the final report', async () => {
    const harness = createHarness();
    await approvedRun(harness, 'zero', [{ id: 'b', things: { y: '1' } }]);
    const run = await nextRun(harness, 'one', [
      { id: 'a', things: { x: '1' } },
      { id: 'b', things: { y: '2' }, depends_on: ['a'] },
    ]);
    harness.provider.remove('y');
    const again = await answer(harness, run);
    expect(harness.provider.names()).toEqual(['x=1']);
    const ended = await answer(harness, again);
    expect(ended).toMatchObject({ phase: 'done', outcome: 'complete' });
    const report = await harness.report(ended.id);
    expect(report.lines.map(({ id, status, earlier }) => [id, status, earlier])).toEqual([
      ['a', 'unchanged', ['thing x']],
      ['b', 'applied', undefined],
    ]);
    expect(outcomeOf(report).title).toBe('Applied: 1 created, 1 earlier in this run');
  });

  test('prevents further lines from starting (I12)', async () => {
    const harness = createHarness();
    await approvedRun(harness, 'zero', [{ id: 'b', things: { y: '1' } }]);
    const run = await nextRun(harness, 'one', [
      { id: 'b', things: { y: '2' } },
      { id: 'c', things: { z: '1' }, depends_on: ['b'] },
    ]);
    harness.provider.remove('y');
    await answer(harness, run);
    expect(harness.provider.find('z')).toBeUndefined();
  });

  test('requests no approval if a deployment also failed (I12)', async () => {
    const harness = createHarness();
    await approvedRun(harness, 'zero', [{ id: 'z', things: { z: '1' } }]);
    const run = await nextRun(harness, 'one', [...site, { id: 'z', things: { z: '2' } }]);
    harness.provider.remove('z');
    harness.provider.deploy(commitOf('one'), 'failure');
    const ended = await answer(harness, run);
    expect(ended).toMatchObject({ phase: 'done', outcome: 'failed', approval: { request: { q: 1 } } });
    expect(harness.states.open.size).toBe(0);
  });
});

/** Overwrites a stored plan. */
async function corrupt(harness: Harness, key: string): Promise<void> {
  const { body, etag } = (await harness.bucket.objects.get(key)) as StoredObject;
  await harness.bucket.objects.put(key, `${body} `, { ifMatch: etag });
}

describe('a corrupt stored plan', () => {
  test('ends the run without changes and releases the request, state machine and lease (I7)', async () => {
    const harness = createHarness();
    const run = await nextRun(harness, 'one', site);
    const key = `plans/${run.approval.request?.digest}.json`;
    await corrupt(harness, key);
    const before = harness.clock.now();
    const ended = await answer(harness, run);
    expect(ended).toMatchObject({ phase: 'done', outcome: 'failed', progress: { problem: { code: 'PLAN_CORRUPT' } } });
    expect(harness.clock.now() - before).toBeLessThan(5_000);
    expect(harness.provider.names()).toEqual([]);
    expect(harness.memory.items().find((item) => item.sk.startsWith('QUESTION#'))?.['state']).toBe('closed');
    expect(harness.states.open.size).toBe(0);
    expect(consistencyViolations(harness)).toEqual([]);
  });

  test('ends a run during replanning and keeps applied changes', async () => {
    const harness = createHarness();
    await approvedRun(harness, 'zero', [{ id: 'b', things: { y: '1' } }]);
    const run = await nextRun(harness, 'one', [
      { id: 'a', things: { x: '1' } },
      { id: 'b', things: { y: '2' }, depends_on: ['a'] },
    ]);
    harness.provider.remove('y');
    const key = `plans/${run.approval.request?.digest}.json`;
    harness.memory.faults.before(
      (call) => call.op === 'write' && call.key.sk.startsWith('STALE#'),
      () => corrupt(harness, key),
    );
    const ended = await answer(harness, run);
    expect(ended).toMatchObject({ phase: 'done', outcome: 'failed', progress: { problem: { code: 'PLAN_CORRUPT' } } });
    expect(harness.provider.names()).toEqual(['x=1']);
    expect(harness.states.open.size).toBe(0);
  });
});
