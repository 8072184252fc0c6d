import { describe, expect, test } from 'vitest';
import { commitOf, createHarness, type Harness, scopeOf } from '../../../test/support/harness/harness.ts';
import { LockkeeperError } from '../../errors/error.ts';
import { retryRun } from '../../lifecycle/control/retry.ts';
import type { Run } from '../../model/run/run.ts';
import { grantLease } from '../../store/lease/lease.ts';
import {
  effectOn,
  onMain,
  queueRequest,
  readRequest,
  released,
  type ShownCheckbox,
  showRow,
  submitRequest,
} from './dashboard.fixture.ts';

const plan = [
  { id: 'a', things: { x: '1' } },
  { id: 'b', things: { y: '2' } },
];

/** Sets up drift in `x` and a pending change to `y`. */
async function drifted(
  more: object = {},
): Promise<{ readonly harness: Harness; readonly boxes: Readonly<Record<'apply' | 'repair', ShownCheckbox>> }> {
  const harness = createHarness('installation');
  onMain(harness, 'one', plan, { events: { push: ['preview'] }, ...more });
  await released(harness, 'one');
  harness.clock.advance(60_000);
  harness.provider.edit('x', 'by hand');
  onMain(harness, 'two', [plan[0] as object, { id: 'b', things: { y: '3' } }], {
    events: { push: ['preview'] },
    ...more,
  });
  const boxes = await showRow(harness, {
    drift: [{ id: 'a', effects: [effectOn('x', '1', 'by hand')] }],
    pending: [{ id: 'b', effects: [effectOn('y', '3', '2')] }],
  });
  return { harness, boxes };
}

async function runOf(harness: Harness, sk: string): Promise<Run> {
  return harness.run((await readRequest(harness, sk)).started ?? 'none');
}

/** Acquires the lease for another run, which never releases it. */
async function holdLease(harness: Harness, minutes: number): Promise<void> {
  const granted = await grantLease(harness.world(), scopeOf('main'), 'another', { ttl: minutes * 60_000 });
  expect(granted.granted).toBe(true);
}

/** Restores the row with the same digest and run. */
async function showAgain(harness: Harness, { digest, run }: ShownCheckbox): Promise<void> {
  const row = await harness.memory.table.get({ pk: 'DASH#7101', sk: 'ROW#main#preview' });
  expect(row?.['drift']).toMatchObject({ digest, run });
}

describe('a dashboard request in an unprotected environment (I7)', () => {
  test('repairs drift without applying pending changes', async () => {
    const { harness, boxes } = await drifted();
    const sk = await submitRequest(harness, boxes.repair);
    await harness.quiet();
    expect(harness.provider.names()).toEqual(['x=1', 'y=2']);
    const run = await runOf(harness, sk);
    expect(run).toMatchObject({ phase: 'done', outcome: 'complete' });
    expect(await harness.report(run.id)).toMatchObject({
      dashboardRequest: { box: 'repair', by: 'kim', digest: boxes.repair.digest },
      lines: [{ id: 'a' }],
    });
    expect(await readRequest(harness, sk)).toMatchObject({ state: 'done' });
    // The format stops older code, which would apply the whole plan.
    expect(await harness.memory.table.get({ pk: `RUN#${run.id}`, sk: 'META' })).toMatchObject({ format: 4 });
  });

  test('applies pending changes without repairing drift', async () => {
    const { harness, boxes } = await drifted();
    const sk = await submitRequest(harness, boxes.apply);
    await harness.quiet();
    expect(harness.provider.names()).toEqual(['x=by hand', 'y=3']);
    expect(await runOf(harness, sk)).toMatchObject({ outcome: 'complete' });
  });

  test('succeeds as a no-op if the drift is already gone', async () => {
    const { harness, boxes } = await drifted();
    harness.provider.edit('x', '1');
    const sk = await submitRequest(harness, boxes.repair);
    await harness.quiet();
    const run = await runOf(harness, sk);
    expect(run).toMatchObject({ outcome: 'complete' });
    expect((await harness.report(run.id)).warnings).toMatchObject([{ code: 'DRIFT_GONE' }]);
    expect((await readRequest(harness, sk)).say).toContain('DRIFT_GONE');
    expect(harness.provider.names()).toEqual(['x=1', 'y=2']);
  });

  test('reports skipped resources to the requester and in the receipt', async () => {
    const { harness } = await drifted();
    harness.provider.edit('y', 'by hand');
    const { repair } = await showRow(harness, {
      drift: [
        { id: 'a', effects: [effectOn('x', '1', 'by hand')] },
        { id: 'b', effects: [effectOn('y', '3', 'by hand')] },
      ],
    });
    harness.provider.edit('y', '3');
    const sk = await submitRequest(harness, repair);
    await harness.quiet();
    expect(harness.provider.names()).toEqual(['x=1', 'y=3']);
    const run = await runOf(harness, sk);
    expect(run).toMatchObject({ outcome: 'complete' });
    expect((await harness.report(run.id)).warnings).toMatchObject([
      { code: 'DRIFT_GONE', message: expect.stringMatching(/Skipped 1 of 2 .*thing:y.* \(line b\)/) },
    ]);
    expect((await readRequest(harness, sk)).say).toContain('line b');
  });

  test('changes nothing and notifies the requester if the drift has changed (I12)', async () => {
    const { harness, boxes } = await drifted();
    harness.provider.edit('x', 'by somebody else');
    const sk = await submitRequest(harness, boxes.repair);
    await harness.quiet();
    expect(await runOf(harness, sk)).toMatchObject({ outcome: 'stale', progress: { problem: { code: 'TICK_STALE' } } });
    expect(harness.provider.names()).toEqual(['x=by somebody else', 'y=2']);
    expect(await readRequest(harness, sk)).toMatchObject({
      state: 'refused',
      say: expect.stringContaining('TICK_STALE'),
    });
  });

  test('starts one run when delivered twice (I10)', async () => {
    const { harness, boxes } = await drifted();
    const sk = await submitRequest(harness, boxes.repair);
    await queueRequest(harness, sk);
    await harness.quiet();
    const writes = harness.provider.names();
    const { started } = await readRequest(harness, sk);
    await queueRequest(harness, sk);
    await harness.quiet();
    expect((await readRequest(harness, sk)).started).toBe(started);
    expect(harness.provider.names()).toEqual(writes);
  });

  test.each([
    ['a reader', { login: 'sam' }, 'NOT_AN_APPROVER'],
    ['an app', { login: 'helper[bot]', type: 'Bot' }, 'APPROVER_NOT_A_PERSON'],
    ['a user unknown to GitHub', { login: 'nobody' }, 'NOT_AN_APPROVER'],
  ])('starts no run when made by %s', async (_who, by, code) => {
    const { harness, boxes } = await drifted();
    const sk = await submitRequest(harness, boxes.repair, by);
    await harness.quiet();
    expect(await readRequest(harness, sk)).toMatchObject({ state: 'refused', say: expect.stringContaining(code) });
    expect((await readRequest(harness, sk)).started).toBeUndefined();
    expect(harness.provider.names()).toEqual(['x=by hand', 'y=2']);
  });

  test('starts no run if its marker does not match the row [SEC-68]', async () => {
    const { harness, boxes } = await drifted();
    for (const tampered of [{ digest: boxes.apply.digest }, { run: 'another' }, { environment: 'production' }]) {
      const sk = await submitRequest(harness, { ...boxes.repair, ...tampered });
      await harness.quiet();
      expect(await readRequest(harness, sk)).toMatchObject({
        state: 'refused',
        say: expect.stringContaining('TICK_STALE'),
      });
    }
    expect(harness.provider.names()).toEqual(['x=by hand', 'y=2']);
  });

  test('expires if it is not processed within an hour', async () => {
    const { harness, boxes } = await drifted();
    const sk = await submitRequest(harness, boxes.repair);
    harness.clock.advance(3_600_000);
    await harness.quiet();
    expect(await readRequest(harness, sk)).toMatchObject({ state: 'expired', say: expect.stringContaining('EXPIRED') });
  });
});

describe('between a request and its apply', () => {
  test('losing write access stops the run [SEC-67]', async () => {
    const { harness, boxes } = await drifted();
    let looks = 0;
    harness.code.onAsk = (question) => {
      if (question === 'permission' && ++looks === 1) queueMicrotask(() => harness.code.people.set('kim', 'read'));
    };
    const sk = await submitRequest(harness, boxes.repair);
    await harness.quiet();
    expect(await runOf(harness, sk)).toMatchObject({
      outcome: 'failed',
      progress: { problem: { code: 'NOT_AN_APPROVER' } },
    });
    expect(await readRequest(harness, sk)).toMatchObject({
      state: 'refused',
      say: expect.stringContaining('NOT_AN_APPROVER'),
    });
    expect(harness.provider.names()).toEqual(['x=by hand', 'y=2']);
  });

  test('an outside change after planning stops the line (I7) [SEC-69]', async () => {
    const { harness, boxes } = await drifted();
    let looks = 0;
    harness.code.onAsk = (question) => {
      if (question === 'permission' && ++looks === 2) harness.provider.edit('x', 'at the last moment');
    };
    const sk = await submitRequest(harness, boxes.repair);
    await harness.quiet();
    expect(looks).toBe(2);
    expect(await runOf(harness, sk)).toMatchObject({ outcome: 'stale', progress: { problem: { code: 'TICK_STALE' } } });
    expect(harness.provider.names()).toEqual(['x=at the last moment', 'y=2']);
  });

  test('the run waits up to an hour for the lease', async () => {
    const { harness, boxes } = await drifted();
    await holdLease(harness, 30);
    const sk = await submitRequest(harness, boxes.repair);
    await harness.quiet();
    expect(await runOf(harness, sk)).toMatchObject({ outcome: 'complete' });
    expect(harness.provider.names()).toEqual(['x=1', 'y=2']);
  });

  test('the request expires if the lease is held for over an hour', async () => {
    const { harness, boxes } = await drifted();
    await holdLease(harness, 90);
    const sk = await submitRequest(harness, boxes.repair);
    await harness.quiet();
    expect(await runOf(harness, sk)).toMatchObject({ outcome: 'expired' });
    expect(await readRequest(harness, sk)).toMatchObject({ state: 'expired', say: expect.stringContaining('EXPIRED') });
    expect(harness.provider.names()).toEqual(['x=by hand', 'y=2']);
  });

  test('a newer commit supersedes the run and the requester is notified', async () => {
    const { harness, boxes } = await drifted();
    let looks = 0;
    harness.code.onAsk = (question) => {
      if (question === 'permission' && ++looks === 1) harness.code.tips.set('main', commitOf('three'));
    };
    const sk = await submitRequest(harness, boxes.repair);
    await harness.quiet();
    expect(await runOf(harness, sk)).toMatchObject({ outcome: 'superseded' });
    expect(await readRequest(harness, sk)).toMatchObject({
      state: 'refused',
      say: expect.stringContaining('SUPERSEDED'),
    });
    expect(harness.provider.names()).toEqual(['x=by hand', 'y=2']);
  });
});

describe('when GitHub is unavailable', () => {
  test('a request is retried for ten minutes and then refused', async () => {
    const { harness, boxes } = await drifted();
    harness.code.onAsk = () => {
      throw new LockkeeperError({ code: 'CODE_HOST', message: 'GitHub does not answer.' });
    };
    const sk = await submitRequest(harness, boxes.repair);
    await harness.quiet();
    for (let times = 0; times < 4 && (await readRequest(harness, sk)).state === 'asked'; times += 1) {
      harness.clock.advance(300_000);
      await queueRequest(harness, sk);
      await harness.quiet();
    }
    expect(await readRequest(harness, sk)).toMatchObject({
      state: 'refused',
      say: expect.stringContaining('TICK_UNVERIFIED'),
    });
    expect((await readRequest(harness, sk)).started).toBeUndefined();
  });
});

test('a repair uses the outputs of a dependency without applying it', async () => {
  const harness = createHarness('installation');
  const chain = (y: string) => [
    { id: 'a', things: { x: '1', z: y } },
    { id: 'b', things: { w: { from: 'a.value' } } },
    { id: 'c', things: { v: '9' } },
  ];
  onMain(harness, 'one', chain('2'));
  await released(harness, 'one');
  harness.provider.edit('w', 'by hand');
  harness.provider.edit('v', 'by hand');
  onMain(harness, 'two', chain('3'));
  const boxes = await showRow(harness, { drift: [{ id: 'b', effects: [effectOn('w', '1', 'by hand')] }] });
  const sk = await submitRequest(harness, boxes.repair);
  await harness.quiet();
  const run = await runOf(harness, sk);
  expect(run).toMatchObject({ outcome: 'complete' });
  expect(harness.provider.names().toSorted()).toEqual(['v=by hand', 'w=1', 'x=1', 'z=2']);
  expect(await harness.statuses(run.id)).toEqual({ a: 'unchanged', b: 'applied' });
  expect((await harness.report(run.id)).lines[0]?.notes).toEqual({ left: 'not selected on the dashboard: thing z' });
});

test('a repair changes only the drifted resource of a line', async () => {
  const harness = createHarness('installation');
  onMain(harness, 'one', [{ id: 'a', things: { x: '1', y: '2' } }]);
  await released(harness, 'one');
  harness.provider.edit('x', 'by hand');
  onMain(harness, 'two', [{ id: 'a', things: { x: '1', y: '3', z: '4' } }]);
  const boxes = await showRow(harness, { drift: [{ id: 'a', effects: [effectOn('x', '1', 'by hand')] }] });
  const sk = await submitRequest(harness, boxes.repair);
  await harness.quiet();
  expect(await runOf(harness, sk)).toMatchObject({ outcome: 'complete' });
  expect(harness.provider.names().toSorted()).toEqual(['x=1', 'y=2']);
});

test('a failed drift check fails the run and notifies the requester', async () => {
  const { harness, boxes } = await drifted();
  harness.provider.faults.fail(
    ({ method }) => method === 'GET',
    new LockkeeperError({ code: 'PROVIDER_INVALID', message: 'no' }),
    99,
  );
  const sk = await submitRequest(harness, boxes.repair);
  await harness.quiet();
  expect(await runOf(harness, sk)).toMatchObject({ outcome: 'failed' });
  expect(await readRequest(harness, sk)).toMatchObject({
    state: 'refused',
    say: expect.stringMatching(/PROVIDER_INVALID.*Line a: no/),
  });
  expect(harness.provider.names()).toEqual(['x=by hand', 'y=2']);
});

test('selecting a checkbox again after its run ends starts a new run', async () => {
  const { harness, boxes } = await drifted();
  harness.provider.edit('x', 'by somebody else');
  const first = await submitRequest(harness, boxes.repair);
  await harness.quiet();
  harness.provider.edit('x', 'by hand');
  await showAgain(harness, boxes.repair);
  const second = await submitRequest(harness, boxes.repair, { login: 'robin' }, { no: 1 });
  await harness.quiet();
  expect((await readRequest(harness, second)).started).not.toBe((await readRequest(harness, first)).started);
  expect(await runOf(harness, second)).toMatchObject({
    outcome: 'complete',
    request: { purpose: { name: 'dashboard-repair', request: { by: 'robin' } } },
  });
  expect(harness.provider.names()).toEqual(['x=1', 'y=2']);
});

test('a repair leaves removed lines for the next release to mark as orphans', async () => {
  const harness = createHarness('installation');
  onMain(harness, 'one', plan);
  await released(harness, 'one');
  harness.provider.edit('x', 'by hand');
  onMain(harness, 'two', [plan[0] as object]);
  const boxes = await showRow(harness, { drift: [{ id: 'a', effects: [effectOn('x', '1', 'by hand')] }] });
  const sk = await submitRequest(harness, boxes.repair);
  await harness.quiet();
  expect(await runOf(harness, sk)).toMatchObject({ outcome: 'complete' });
  const [gone] = harness.memory.items().filter((item) => item.sk === 'LEDGER#b');
  expect(gone?.['entries']).toMatchObject([{ label: 'thing y' }]);
  expect(JSON.stringify(gone?.['entries'])).not.toContain('orphan');
});

test('a request during an active run is refused and can be repeated', async () => {
  const harness = createHarness('installation');
  onMain(harness, 'one', [
    { id: 'a', things: { x: '1' } },
    { id: 'b', things: { w: { from: 'a.url' } } },
  ]);
  const run = await harness.command({
    intent: 'follow',
    commit: 'one',
    environment: 'preview',
    scope: 'main',
    branch: 'main',
  });
  await harness.quiet();
  expect(await harness.run(run)).toMatchObject({ phase: 'waiting' });
  harness.provider.edit('x', 'by hand');
  const boxes = await showRow(harness, { drift: [{ id: 'a', effects: [effectOn('x', '1', 'by hand')] }] });
  const open = {
    run,
    kind: 'apply',
    commit: commitOf('one'),
    startedAt: (await harness.run(run)).request.startedAt,
    rests: 'waiting',
  };
  await harness.memory.table.write({ pk: 'DASH#7101', sk: 'ROW#main#preview' }, { set: { open } }, { is: 'always' });
  const sk = await submitRequest(harness, boxes.repair);
  await harness.quiet();
  expect(await readRequest(harness, sk)).toMatchObject({
    state: 'refused',
    say: expect.stringContaining('RUN_NOT_OVER'),
  });
  expect(harness.provider.names()).toEqual(['x=by hand']);
});

test('a run started from the dashboard cannot be retried (P6)', async () => {
  const { harness, boxes } = await drifted();
  const sk = await submitRequest(harness, boxes.repair);
  await harness.quiet();
  await expect(retryRun(harness.world(), await runOf(harness, sk))).rejects.toMatchObject({ code: 'USAGE' });
});
