import { describe, expect, test } from 'vitest';
import {
  answer,
  configureApprovers,
  putPolicy,
  runAwaitingApproval,
  throughAws,
  wake,
  writeDecision,
} from '../../../../test/support/harness/approvals.ts';
import { createHarness, type Harness, scopeOf } from '../../../../test/support/harness/harness.ts';
import { consistencyViolations } from '../../../../test/support/invariants/consistency.ts';
import { LockkeeperError } from '../../../errors/error.ts';
import { findPlanDocument } from '../../../model/approval/plan-document.ts';
import type { Run } from '../../../model/run/run.ts';
import { readHead } from '../../../store/ledger/head.ts';

const lines = [
  { id: 'a', things: { x: '1', y: '1' } },
  { id: 'b', things: { z: '1' }, depends_on: ['a'] },
];
const inProduction = { commit: 'one', environment: 'production', scope: 'main', options: { busy: 'wait' as const } };

/** An approved production release of x, y and z. */
async function released(harness = createHarness()): Promise<Harness> {
  configureApprovers(harness, ['kim', 'ada'], ['kim', 'ada']);
  expect((await answer(harness, await runAwaitingApproval(harness, lines), 'approve', throughAws('kim'))).outcome).toBe(
    'complete',
  );
  harness.clock.advance(1000);
  return harness;
}

async function destroyed(harness: Harness, more: object = {}): Promise<Run> {
  const id = await harness.command({ ...inProduction, intent: 'destroy', ...more });
  await harness.quiet();
  return harness.run(id);
}

const documentOf = async (harness: Harness, { approval }: Run) =>
  (await findPlanDocument(harness.world().objects, approval.request?.digest ?? '')).document;

describe('a removal that requires approval (P7)', () => {
  test('records its kind and deletions in the plan document', async () => {
    const harness = await released();
    const asked = await destroyed(harness);
    const document = await documentOf(harness, asked);
    expect(document).toMatchObject({ kind: 'destroy', plan: { hash: '' }, state: [{ line: 'a' }, { line: 'b' }] });
    expect(
      document?.lines.map(({ id, effects }) => [id, effects.map(({ action, before }) => [action, before?.mac.length])]),
    ).toEqual([
      [
        'a',
        [
          ['delete', 64],
          ['delete', 64],
        ],
      ],
      ['b', [['delete', 64]]],
    ]);
    const release = await runAwaitingApproval(harness, [{ id: 'a', things: { x: '2', y: '1' } }], 'two', {
      options: { busy: 'wait' },
    });
    expect(await documentOf(harness, release)).not.toHaveProperty('kind');
  });

  test('releases the lease and changes nothing while waiting (I4)', async () => {
    const harness = await released();
    const before = harness.memory
      .items()
      .filter(({ sk }) => sk.startsWith('LEDGER#'))
      .map(({ sk, version }) => [sk, version]);
    const writes = harness.provider.writes.length;
    await destroyed(harness);
    expect(harness.provider.writes.length).toBe(writes);
    expect(
      harness.memory
        .items()
        .filter(({ sk }) => sk.startsWith('LEDGER#'))
        .map(({ sk, version }) => [sk, version]),
    ).toEqual(before);
    expect((await readHead(harness.memory.table, scopeOf('main', 'production')))?.tombstone).toBeUndefined();
    expect(harness.memory.items().find(({ sk }) => sk === 'LEASE')).toMatchObject({ released: true });
  });

  test('deletes dependents first and leaves a tombstone once approved', async () => {
    const harness = await released();
    const run = await answer(harness, await destroyed(harness));
    expect(run).toMatchObject({ outcome: 'complete', kind: 'destroy' });
    expect(harness.provider.writes.filter(({ method }) => method === 'DELETE').map(({ name }) => name)).toEqual([
      'z',
      'y',
      'x',
    ]);
    expect((await readHead(harness.memory.table, scopeOf('main', 'production')))?.tombstone).toMatchObject({
      run: run.id,
    });
    expect((await harness.report(run.id)).decisions).toMatchObject([{ verdict: 'approve', verification: 'verified' }]);
    expect(consistencyViolations(harness)).toEqual([]);
  });

  test('cannot be approved by its requester', async () => {
    const harness = await released();
    const asked = await destroyed(harness, { triggeredBy: 'kim' });
    expect(await answer(harness, asked, 'approve', throughAws('kim'))).toMatchObject({ phase: 'awaiting' });
    expect(harness.provider.names()).toEqual(['x=1', 'y=1', 'z=1']);
    expect(await answer(harness, asked, 'approve', throughAws('ada'))).toMatchObject({ outcome: 'complete' });
    expect(harness.provider.names()).toEqual([]);
  });

  test('is not covered by the approval of an apply (P7)', async () => {
    const harness = await released();
    const asked = await destroyed(harness);
    const release = await runAwaitingApproval(
      harness,
      [{ id: 'a', things: { x: '2', y: '1' } }, lines[1] as object],
      'two',
      { options: { busy: 'wait' } },
    );
    await writeDecision(harness, release, 'approve');
    await wake(harness, asked);
    await harness.quiet();
    expect((await harness.run(asked.id)).outcome).not.toBe('complete');
    expect(harness.provider.names()).toHaveLength(3);
  });
});

describe('changes between approval and deletion (I7, I12)', () => {
  test('a ledger change deletes nothing and requires a new approval', async () => {
    const harness = await released();
    const asked = await destroyed(harness);
    const line = harness.memory.items().find((item) => item.sk === 'LEDGER#b') as { pk: string };
    await harness.memory.table.write(
      { pk: line.pk, sk: 'LEDGER#b' },
      { set: { version: 'of another run', lastRun: 'another' } },
      { is: 'always' },
    );
    const again = await answer(harness, asked);
    expect(again).toMatchObject({ phase: 'awaiting', approval: { request: { q: 2 } } });
    expect((await harness.report(again.id)).stops).toMatchObject([{ step: 'guard', cause: 'state', differs: false }]);
    expect(harness.provider.names()).toEqual(['x=1', 'y=1', 'z=1']);
    expect(await answer(harness, again)).toMatchObject({ outcome: 'complete' });
  });

  test('a changed resource stops its whole line, and a rejection leaves the rest managed [SEC-9] [MUT-27]', async () => {
    const harness = await released();
    const asked = await destroyed(harness);
    harness.provider.edit('x', 'by hand');
    const again = await answer(harness, asked);
    expect(again).toMatchObject({ phase: 'awaiting', approval: { request: { q: 2 } }, round: 2 });
    expect(harness.provider.names()).toEqual(['x=by hand', 'y=1']);
    const ended = await answer(harness, again, 'reject');
    expect(ended.outcome).toBe('rejected');
    expect(await harness.report(ended.id)).toMatchObject({
      status: 'rejected',
      managed: 2,
      stops: [{ step: 'a', cause: 'drift' }],
    });
    expect(consistencyViolations(harness)).toEqual([]);
  });

  test('a resource changed just before its deletion is kept [MUT-28]', async () => {
    const harness = await released();
    const asked = await destroyed(harness);
    let looks = 0;
    harness.provider.faults.before(
      ({ method }) => method === 'GET' && ++looks === 2,
      () => harness.provider.edit('z', 'by hand'),
    );
    const again = await answer(harness, asked);
    expect(again).toMatchObject({ phase: 'awaiting', approval: { request: { q: 2 } } });
    expect(harness.provider.names()).toEqual(['x=1', 'y=1', 'z=by hand']);
  });

  test('an already deleted resource does not stop the rest', async () => {
    const harness = await released();
    const asked = await destroyed(harness);
    harness.provider.remove('y');
    expect(await answer(harness, asked)).toMatchObject({ outcome: 'complete', approval: { request: { q: 1 } } });
    expect(harness.provider.names()).toEqual([]);
  });

  test('the run completes without a new approval if everything is already deleted', async () => {
    const harness = await released();
    const asked = await destroyed(harness);
    for (const name of ['x', 'y', 'z']) harness.provider.remove(name);
    const line = harness.memory.items().find((item) => item.sk === 'LEDGER#b') as { pk: string };
    await harness.memory.table.write(
      { pk: line.pk, sk: 'LEDGER#b' },
      { set: { version: 'of another run', lastRun: 'another' } },
      { is: 'always' },
    );
    const ended = await answer(harness, asked);
    expect(ended).toMatchObject({ outcome: 'complete' });
    expect((await harness.report(ended.id)).stops).toMatchObject([{ cause: 'state', replanned: expect.any(String) }]);
  });

  test('a failed delete takes precedence over a stale line (P7)', async () => {
    const harness = createHarness();
    const apart = [
      { id: 'a', things: { x: '1' } },
      { id: 'b', things: { y: '1' } },
    ];
    await answer(harness, await runAwaitingApproval(harness, apart));
    harness.clock.advance(1000);
    const asked = await destroyed(harness);
    harness.provider.edit('y', 'by hand');
    harness.provider.faults.fail(
      ({ method, name }) => method === 'DELETE' && name === 'x',
      new LockkeeperError({ code: 'PROVIDER_INVALID', message: 'no' }),
      99,
    );
    expect(await answer(harness, asked)).toMatchObject({ outcome: 'failed' });
    expect(harness.provider.names()).toEqual(['x=1', 'y=by hand']);
  });
});

describe('concurrent approval requests', () => {
  const prune = async (harness: Harness) => {
    const id = await harness.command({
      ...inProduction,
      commit: 'two',
      intent: 'prune',
      options: { busy: 'wait', confirmed: true },
    });
    await harness.quiet();
    return harness.run(id);
  };

  test('a manual removal supersedes only a removal of the same kind [MUT-31]', async () => {
    const harness = await released();
    const release = await runAwaitingApproval(harness, [{ id: 'a', things: { x: '2' } }], 'two', {
      options: { busy: 'wait' },
    });
    harness.clock.advance(1000);
    const first = await destroyed(harness, { commit: 'two' });
    expect((await harness.run(release.id)).phase).toBe('awaiting');
    harness.clock.advance(1000);
    const second = await destroyed(harness, { commit: 'two' });
    await harness.sweep(1);
    expect((await harness.run(first.id)).outcome).toBe('superseded');
    expect([(await harness.run(release.id)).phase, (await harness.run(second.id)).phase]).toEqual([
      'awaiting',
      'awaiting',
    ]);
    expect(await answer(harness, second)).toMatchObject({ outcome: 'complete' });
    await harness.sweep(1);
    expect((await harness.run(release.id)).outcome).not.toBe('complete');
    expect(harness.provider.names()).toEqual([]);
  });

  test('a release approved first makes a waiting prune replan', async () => {
    const harness = await released();
    expect(
      (
        await answer(
          harness,
          await runAwaitingApproval(harness, [{ id: 'a', things: { x: '2', y: '1' } }], 'two', {
            options: { busy: 'wait' },
          }),
        )
      ).outcome,
    ).toBe('complete');
    harness.clock.advance(1000);
    const release = await runAwaitingApproval(harness, [{ id: 'a', things: { x: '3', y: '1' } }], 'three', {
      options: { busy: 'wait' },
    });
    harness.clock.advance(1000);
    const pruning = await prune(harness);
    expect(await harness.statuses(pruning.id)).toEqual({ b: 'delete' });
    expect((await answer(harness, release)).outcome).toBe('complete');
    const again = await answer(harness, pruning);
    expect(again).toMatchObject({ phase: 'awaiting', approval: { request: { q: 2 } } });
    expect(await answer(harness, again)).toMatchObject({ outcome: 'complete' });
    expect(harness.provider.names()).toEqual(['x=3', 'y=1']);
  });
});

test('an invalid policy ends a local removal without deleting anything', async () => {
  const harness = await released(createHarness('local'));
  const asked = await destroyed(harness);
  await writeDecision(harness, asked, 'approve');
  putPolicy(harness, '{ "version": 7 }');
  await wake(harness, asked);
  await harness.quiet();
  expect(await harness.run(asked.id)).toMatchObject({
    outcome: 'failed',
    progress: { problem: { code: 'ENV_NOT_APPROVED' } },
  });
  expect(harness.provider.names()).toEqual(['x=1', 'y=1', 'z=1']);
});
