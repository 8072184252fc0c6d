import { describe, expect, test } from 'vitest';
import { commitOf, openWorkbench, scopeOf, type Workbench } from '../../../test/support/ports/workbench.ts';
import { LockkeeperError } from '../../errors/error.ts';
import { retryRun } from '../../lifecycle/control/retry.ts';
import type { Run } from '../../model/run/run.ts';
import { grantLease } from '../../store/lease/lease.ts';
import { effectOn, onMain, queueRequest, readRequest, released, type ShownBox, showRow, ticks } from './dashboard.fixture.ts';

const plan = [
  { id: 'a', things: { x: '1' } },
  { id: 'b', things: { y: '2' } },
];

/** Sets up drift in `x` and a pending change to `y`. */
async function drifted(more: object = {}): Promise<{ readonly bench: Workbench; readonly boxes: Readonly<Record<'apply' | 'repair', ShownBox>> }> {
  const bench = openWorkbench('deployed');
  onMain(bench, 'one', plan, { events: { push: ['preview'] }, ...more });
  await released(bench, 'one');
  bench.clock.advance(60_000);
  bench.provider.edit('x', 'by hand');
  onMain(bench, 'two', [plan[0] as object, { id: 'b', things: { y: '3' } }], { events: { push: ['preview'] }, ...more });
  const boxes = await showRow(bench, {
    drift: [{ id: 'a', effects: [effectOn('x', '1', 'by hand')] }],
    pending: [{ id: 'b', effects: [effectOn('y', '3', '2')] }],
  });
  return { bench, boxes };
}

async function runOf(bench: Workbench, sk: string): Promise<Run> {
  return bench.run((await readRequest(bench, sk)).started ?? 'none');
}

/** Acquires the lease for another run, which never releases it. */
async function holdLease(bench: Workbench, minutes: number): Promise<void> {
  const granted = await grantLease(bench.world(), scopeOf('main'), 'another', { ttl: minutes * 60_000 });
  expect(granted.granted).toBe(true);
}

/** Restores the row with the same digest and run. */
async function showAgain(bench: Workbench, { digest, run }: ShownBox): Promise<void> {
  const row = await bench.memory.table.get({ pk: 'DASH#7101', sk: 'ROW#main#preview' });
  expect(row?.['drift']).toMatchObject({ digest, run });
}

describe('a dashboard request in an unprotected environment (I7)', () => {
  test('repairs drift without applying pending changes (R2.24, R2.25)', async () => {
    const { bench, boxes } = await drifted();
    const sk = await ticks(bench, boxes.repair);
    await bench.quiet();
    expect(bench.provider.names()).toEqual(['x=1', 'y=2']);
    const run = await runOf(bench, sk);
    expect(run).toMatchObject({ phase: 'done', outcome: 'complete' });
    expect(await bench.report(run.id)).toMatchObject({ ticked: { box: 'repair', by: 'kim', digest: boxes.repair.digest }, lines: [{ id: 'a' }] });
    expect(await readRequest(bench, sk)).toMatchObject({ state: 'done' });
    // The format stops older code, which would apply the whole plan.
    expect(await bench.memory.table.get({ pk: `RUN#${run.id}`, sk: 'META' })).toMatchObject({ format: 4 });
  });

  test('applies pending changes without repairing drift', async () => {
    const { bench, boxes } = await drifted();
    const sk = await ticks(bench, boxes.apply);
    await bench.quiet();
    expect(bench.provider.names()).toEqual(['x=by hand', 'y=3']);
    expect(await runOf(bench, sk)).toMatchObject({ outcome: 'complete' });
  });

  test('succeeds as a no-op if the drift is already gone (R2.23)', async () => {
    const { bench, boxes } = await drifted();
    bench.provider.edit('x', '1');
    const sk = await ticks(bench, boxes.repair);
    await bench.quiet();
    const run = await runOf(bench, sk);
    expect(run).toMatchObject({ outcome: 'complete' });
    expect((await bench.report(run.id)).warnings).toMatchObject([{ code: 'DRIFT_GONE' }]);
    expect((await readRequest(bench, sk)).say).toContain('DRIFT_GONE');
    expect(bench.provider.names()).toEqual(['x=1', 'y=2']);
  });

  test('reports skipped resources to the requester and in the receipt (R2.23)', async () => {
    const { bench } = await drifted();
    bench.provider.edit('y', 'by hand');
    const { repair } = await showRow(bench, {
      drift: [
        { id: 'a', effects: [effectOn('x', '1', 'by hand')] },
        { id: 'b', effects: [effectOn('y', '3', 'by hand')] },
      ],
    });
    bench.provider.edit('y', '3');
    const sk = await ticks(bench, repair);
    await bench.quiet();
    expect(bench.provider.names()).toEqual(['x=1', 'y=3']);
    const run = await runOf(bench, sk);
    expect(run).toMatchObject({ outcome: 'complete' });
    expect((await bench.report(run.id)).warnings).toMatchObject([
      { code: 'DRIFT_GONE', message: expect.stringMatching(/Skipped 1 of 2 .*thing:y.* \(line b\)/) },
    ]);
    expect((await readRequest(bench, sk)).say).toContain('line b');
  });

  test('changes nothing and notifies the requester if the drift has changed (R2.21, R2.20, I12)', async () => {
    const { bench, boxes } = await drifted();
    bench.provider.edit('x', 'by somebody else');
    const sk = await ticks(bench, boxes.repair);
    await bench.quiet();
    expect(await runOf(bench, sk)).toMatchObject({ outcome: 'stale', problem: { code: 'TICK_STALE' } });
    expect(bench.provider.names()).toEqual(['x=by somebody else', 'y=2']);
    expect(await readRequest(bench, sk)).toMatchObject({ state: 'refused', say: expect.stringContaining('TICK_STALE') });
  });

  test('starts one run when delivered twice (I10)', async () => {
    const { bench, boxes } = await drifted();
    const sk = await ticks(bench, boxes.repair);
    await queueRequest(bench, sk);
    await bench.quiet();
    const writes = bench.provider.names();
    const { started } = await readRequest(bench, sk);
    await queueRequest(bench, sk);
    await bench.quiet();
    expect((await readRequest(bench, sk)).started).toBe(started);
    expect(bench.provider.names()).toEqual(writes);
  });

  test.each([
    ['a reader', { login: 'sam' }, 'NOT_AN_APPROVER'],
    ['an app', { login: 'helper[bot]', type: 'Bot' }, 'APPROVER_NOT_A_PERSON'],
    ['a user unknown to GitHub', { login: 'nobody' }, 'NOT_AN_APPROVER'],
  ])('starts no run when made by %s', async (_who, by, code) => {
    const { bench, boxes } = await drifted();
    const sk = await ticks(bench, boxes.repair, by);
    await bench.quiet();
    expect(await readRequest(bench, sk)).toMatchObject({ state: 'refused', say: expect.stringContaining(code) });
    expect((await readRequest(bench, sk)).started).toBeUndefined();
    expect(bench.provider.names()).toEqual(['x=by hand', 'y=2']);
  });

  test('starts no run if its marker does not match the row [SEC-68]', async () => {
    const { bench, boxes } = await drifted();
    for (const tampered of [{ digest: boxes.apply.digest }, { run: 'another' }, { environment: 'production' }]) {
      const sk = await ticks(bench, { ...boxes.repair, ...tampered });
      await bench.quiet();
      expect(await readRequest(bench, sk)).toMatchObject({ state: 'refused', say: expect.stringContaining('TICK_STALE') });
    }
    expect(bench.provider.names()).toEqual(['x=by hand', 'y=2']);
  });

  test('expires if it is not processed within an hour', async () => {
    const { bench, boxes } = await drifted();
    const sk = await ticks(bench, boxes.repair);
    bench.clock.advance(3_600_000);
    await bench.quiet();
    expect(await readRequest(bench, sk)).toMatchObject({ state: 'expired', say: expect.stringContaining('EXPIRED') });
  });
});

describe('between a request and its apply', () => {
  test('losing write access stops the run [SEC-67]', async () => {
    const { bench, boxes } = await drifted();
    let looks = 0;
    bench.code.onAsk = (question) => {
      if (question === 'permission' && ++looks === 1) queueMicrotask(() => bench.code.people.set('kim', 'read'));
    };
    const sk = await ticks(bench, boxes.repair);
    await bench.quiet();
    expect(await runOf(bench, sk)).toMatchObject({ outcome: 'failed', problem: { code: 'NOT_AN_APPROVER' } });
    expect(await readRequest(bench, sk)).toMatchObject({ state: 'refused', say: expect.stringContaining('NOT_AN_APPROVER') });
    expect(bench.provider.names()).toEqual(['x=by hand', 'y=2']);
  });

  test('an outside change after planning stops the line (I7) [SEC-69]', async () => {
    const { bench, boxes } = await drifted();
    let looks = 0;
    bench.code.onAsk = (question) => {
      if (question === 'permission' && ++looks === 2) bench.provider.edit('x', 'at the last moment');
    };
    const sk = await ticks(bench, boxes.repair);
    await bench.quiet();
    expect(looks).toBe(2);
    expect(await runOf(bench, sk)).toMatchObject({ outcome: 'stale', problem: { code: 'TICK_STALE' } });
    expect(bench.provider.names()).toEqual(['x=at the last moment', 'y=2']);
  });

  test('the run waits up to an hour for the lease', async () => {
    const { bench, boxes } = await drifted();
    await holdLease(bench, 30);
    const sk = await ticks(bench, boxes.repair);
    await bench.quiet();
    expect(await runOf(bench, sk)).toMatchObject({ outcome: 'complete' });
    expect(bench.provider.names()).toEqual(['x=1', 'y=2']);
  });

  test('the request expires if the lease is held for over an hour', async () => {
    const { bench, boxes } = await drifted();
    await holdLease(bench, 90);
    const sk = await ticks(bench, boxes.repair);
    await bench.quiet();
    expect(await runOf(bench, sk)).toMatchObject({ outcome: 'expired' });
    expect(await readRequest(bench, sk)).toMatchObject({ state: 'expired', say: expect.stringContaining('EXPIRED') });
    expect(bench.provider.names()).toEqual(['x=by hand', 'y=2']);
  });

  test('a newer commit supersedes the run and the requester is notified', async () => {
    const { bench, boxes } = await drifted();
    let looks = 0;
    bench.code.onAsk = (question) => {
      if (question === 'permission' && ++looks === 1) bench.code.tips.set('main', commitOf('three'));
    };
    const sk = await ticks(bench, boxes.repair);
    await bench.quiet();
    expect(await runOf(bench, sk)).toMatchObject({ outcome: 'superseded' });
    expect(await readRequest(bench, sk)).toMatchObject({ state: 'refused', say: expect.stringContaining('SUPERSEDED') });
    expect(bench.provider.names()).toEqual(['x=by hand', 'y=2']);
  });
});

describe('when GitHub is unavailable', () => {
  test('a request is retried for ten minutes and then refused', async () => {
    const { bench, boxes } = await drifted();
    bench.code.onAsk = () => {
      throw new LockkeeperError({ code: 'CODE_HOST', message: 'GitHub does not answer.' });
    };
    const sk = await ticks(bench, boxes.repair);
    await bench.quiet();
    for (let times = 0; times < 4 && (await readRequest(bench, sk)).state === 'asked'; times += 1) {
      bench.clock.advance(300_000);
      await queueRequest(bench, sk);
      await bench.quiet();
    }
    expect(await readRequest(bench, sk)).toMatchObject({ state: 'refused', say: expect.stringContaining('TICK_UNVERIFIED') });
    expect((await readRequest(bench, sk)).started).toBeUndefined();
  });
});

test('a repair uses the outputs of a dependency without applying it', async () => {
  const bench = openWorkbench('deployed');
  const chain = (y: string) => [
    { id: 'a', things: { x: '1', z: y } },
    { id: 'b', things: { w: { from: 'a.value' } } },
    { id: 'c', things: { v: '9' } },
  ];
  onMain(bench, 'one', chain('2'));
  await released(bench, 'one');
  bench.provider.edit('w', 'by hand');
  bench.provider.edit('v', 'by hand');
  onMain(bench, 'two', chain('3'));
  const boxes = await showRow(bench, { drift: [{ id: 'b', effects: [effectOn('w', '1', 'by hand')] }] });
  const sk = await ticks(bench, boxes.repair);
  await bench.quiet();
  const run = await runOf(bench, sk);
  expect(run).toMatchObject({ outcome: 'complete' });
  expect(bench.provider.names().toSorted()).toEqual(['v=by hand', 'w=1', 'x=1', 'z=2']);
  expect(await bench.statuses(run.id)).toEqual({ a: 'unchanged', b: 'applied' });
  expect((await bench.report(run.id)).lines[0]?.notes).toEqual({ left: 'not selected on the dashboard: thing z' });
});

test('a repair changes only the drifted resource of a line', async () => {
  const bench = openWorkbench('deployed');
  onMain(bench, 'one', [{ id: 'a', things: { x: '1', y: '2' } }]);
  await released(bench, 'one');
  bench.provider.edit('x', 'by hand');
  onMain(bench, 'two', [{ id: 'a', things: { x: '1', y: '3', z: '4' } }]);
  const boxes = await showRow(bench, { drift: [{ id: 'a', effects: [effectOn('x', '1', 'by hand')] }] });
  const sk = await ticks(bench, boxes.repair);
  await bench.quiet();
  expect(await runOf(bench, sk)).toMatchObject({ outcome: 'complete' });
  expect(bench.provider.names().toSorted()).toEqual(['x=1', 'y=2']);
});

test('a failed drift check fails the run and notifies the requester (R2.22)', async () => {
  const { bench, boxes } = await drifted();
  bench.provider.faults.fail(({ method }) => method === 'GET', new LockkeeperError({ code: 'PROVIDER_INVALID', message: 'no' }), 99);
  const sk = await ticks(bench, boxes.repair);
  await bench.quiet();
  expect(await runOf(bench, sk)).toMatchObject({ outcome: 'failed' });
  expect(await readRequest(bench, sk)).toMatchObject({ state: 'refused', say: expect.stringMatching(/PROVIDER_INVALID.*Line a: no/) });
  expect(bench.provider.names()).toEqual(['x=by hand', 'y=2']);
});

test('selecting a checkbox again after its run ends starts a new run', async () => {
  const { bench, boxes } = await drifted();
  bench.provider.edit('x', 'by somebody else');
  const first = await ticks(bench, boxes.repair);
  await bench.quiet();
  bench.provider.edit('x', 'by hand');
  await showAgain(bench, boxes.repair);
  const second = await ticks(bench, boxes.repair, { login: 'robin' }, { no: 1 });
  await bench.quiet();
  expect((await readRequest(bench, second)).started).not.toBe((await readRequest(bench, first)).started);
  expect(await runOf(bench, second)).toMatchObject({ outcome: 'complete', options: { ticked: { by: 'robin' } } });
  expect(bench.provider.names()).toEqual(['x=1', 'y=2']);
});

test('a repair leaves removed lines for the next release to mark as orphans', async () => {
  const bench = openWorkbench('deployed');
  onMain(bench, 'one', plan);
  await released(bench, 'one');
  bench.provider.edit('x', 'by hand');
  onMain(bench, 'two', [plan[0] as object]);
  const boxes = await showRow(bench, { drift: [{ id: 'a', effects: [effectOn('x', '1', 'by hand')] }] });
  const sk = await ticks(bench, boxes.repair);
  await bench.quiet();
  expect(await runOf(bench, sk)).toMatchObject({ outcome: 'complete' });
  const [gone] = bench.memory.items().filter((item) => item.sk === 'LEDGER#b');
  expect(gone?.['entries']).toMatchObject([{ label: 'thing y' }]);
  expect(JSON.stringify(gone?.['entries'])).not.toContain('orphan');
});

test('a request during an active run is refused and can be repeated', async () => {
  const bench = openWorkbench('deployed');
  onMain(bench, 'one', [
    { id: 'a', things: { x: '1' } },
    { id: 'b', things: { w: { from: 'a.url' } } },
  ]);
  const run = await bench.command({ intent: 'follow', commit: 'one', environment: 'preview', scope: 'main', branch: 'main' });
  await bench.quiet();
  expect(await bench.run(run)).toMatchObject({ phase: 'waiting' });
  bench.provider.edit('x', 'by hand');
  const boxes = await showRow(bench, { drift: [{ id: 'a', effects: [effectOn('x', '1', 'by hand')] }] });
  const open = { run, kind: 'apply', commit: commitOf('one'), startedAt: (await bench.run(run)).startedAt, rests: 'waiting' };
  await bench.memory.table.write({ pk: 'DASH#7101', sk: 'ROW#main#preview' }, { set: { open } }, { is: 'always' });
  const sk = await ticks(bench, boxes.repair);
  await bench.quiet();
  expect(await readRequest(bench, sk)).toMatchObject({ state: 'refused', say: expect.stringContaining('RUN_NOT_OVER') });
  expect(bench.provider.names()).toEqual(['x=by hand']);
});

test('a run started from the dashboard cannot be retried (P6)', async () => {
  const { bench, boxes } = await drifted();
  const sk = await ticks(bench, boxes.repair);
  await bench.quiet();
  await expect(retryRun(bench.world(), await runOf(bench, sk))).rejects.toMatchObject({ code: 'USAGE' });
});
