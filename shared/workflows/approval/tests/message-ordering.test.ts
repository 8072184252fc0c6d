import { describe, expect, test } from 'vitest';
import {
  answer,
  configureApprovers,
  runAwaitingApproval,
  throughAws,
  wake,
  writeDecision,
} from '../../../../test/support/harness/approvals.ts';
import { createHarness, type Harness, maintainer } from '../../../../test/support/harness/harness.ts';
import { consistencyViolations } from '../../../../test/support/invariants/consistency.ts';
import type { Queued } from '../../../../test/support/ports/memory-queues.ts';
import { releaseAndWake } from '../../../lifecycle/control/run-lease.ts';
import type { Run } from '../../../model/run/run.ts';
import { recordStale } from '../../../store/approvals/stale-plans.ts';

const one = [{ id: 'a', things: { x: '1' } }];
const two = [...one, { id: 'b', things: { y: '2' }, depends_on: ['a'] }];

/** Delivers messages until `stop` is true. Returns false if the queues drain first. */
async function deliverUntil(harness: Harness, stop: () => Promise<boolean>): Promise<boolean> {
  for (;;) {
    if (await stop()) return true;
    const at = harness.queues.nextAt();
    if (at === undefined) return false;
    if (at > harness.clock.now()) harness.clock.set(at);
    await harness.deliver(harness.queues.take() as Queued);
  }
}

const isGuard = (one: Queued): boolean =>
  one.queue === 'control' && one.message.format === 2 && one.message.step === 'guard';

/** Delivers until the run is in a phase. */
const until = (harness: Harness, run: Run, phase: Run['phase']) =>
  deliverUntil(harness, async () => (await harness.run(run.id)).phase === phase);

/** A run whose approval check is waiting for the lease. */
async function atApprovalCheck(harness: Harness): Promise<Run> {
  const run = await runAwaitingApproval(harness, one, 'one', { options: { busy: 'wait' } });
  await holdLease(harness, true);
  await writeDecision(harness, run, 'approve');
  await wake(harness, run);
  expect(await until(harness, run, 'guarding')).toBe(true);
  return run;
}

async function holdLease(harness: Harness, held: boolean): Promise<void> {
  const pk = harness.memory.items().find((item) => item.sk === 'HEAD')?.pk as string;
  const lease = {
    holder: 'another',
    fence: 1,
    sealedAt: 1,
    grantedAt: harness.clock.now(),
    expiresAt: harness.clock.now() + 60_000,
  };
  await harness.memory.table.write(
    { pk, sk: 'LEASE' },
    { put: { ...lease, ...(held ? {} : { released: true }) } },
    { is: 'always' },
  );
}

describe('between the Guard state and the approval check', () => {
  test('a rejection ends the run and releases the state machine', async () => {
    const harness = createHarness();
    const run = await atApprovalCheck(harness);
    harness.code.people.set('mona', 'maintain');
    await writeDecision(harness, run, 'reject', { ...maintainer, name: 'mona' });
    await holdLease(harness, false);
    await wake(harness, run);
    await harness.quiet();
    expect(await harness.run(run.id)).toMatchObject({ phase: 'done', outcome: 'rejected' });
    expect((await harness.report(run.id)).decisions?.map(({ verdict, person }) => [verdict, person])).toContainEqual([
      'reject',
      'mona',
    ]);
    expect([harness.provider.writes, harness.states.open.size]).toEqual([[], 0]);
  });

  test('changing an approval to a rejection ends the run [MUT-13]', async () => {
    const harness = createHarness();
    const run = await atApprovalCheck(harness);
    await writeDecision(harness, run, 'reject');
    await holdLease(harness, false);
    await wake(harness, run);
    await harness.quiet();
    expect((await harness.run(run.id)).outcome).toBe('rejected');
  });

  test('the request can expire', async () => {
    const harness = createHarness();
    const run = await atApprovalCheck(harness);
    await holdLease(harness, false);
    harness.clock.set((run.approval.request?.expiresAt ?? 0) + 1);
    await harness.sweep();
    expect((await harness.run(run.id)).outcome).toBe('expired');
    expect([harness.provider.writes, harness.states.open.size]).toEqual([[], 0]);
  });

  test('a superseded run ends and clears its request from the scope', async () => {
    const harness = createHarness();
    const run = await runAwaitingApproval(harness, one);
    const head = harness.memory.items().find((item) => item.sk === 'HEAD') as { pk: string };
    harness.code.history.push(run.commit, 'newer');
    await harness.memory.table.write(
      { pk: head.pk, sk: 'HEAD' },
      { set: { history: [{ sha: 'newer', at: run.request.startedAt }] } },
      { is: 'always' },
    );
    expect((await answer(harness, run)).outcome).toBe('stale');
    expect(harness.memory.items().find((item) => item.sk === 'HEAD')?.['openRuns'] ?? new Set()).not.toContain(run.id);
    expect(
      harness.memory.items().filter((item) => item.sk.startsWith('QUESTION#') && item['state'] === 'open'),
    ).toEqual([]);
    expect(harness.states.open.size).toBe(0);
  });

  test('an old task token does not replace a newer one', async () => {
    const harness = createHarness();
    const run = await atApprovalCheck(harness);
    const { approval } = await harness.run(run.id);
    const older = {
      format: 2,
      run: run.id,
      group: run.repository.id,
      step: 'guard',
      token: 'an older one',
      entered: '2020-01-01T00:00:00.000Z#0',
    } as const;
    await harness.deliver({ queue: 'control', message: older, at: harness.clock.now() });
    expect((await harness.run(run.id)).approval.checkTask).toEqual(approval.checkTask);
    await holdLease(harness, false);
    await wake(harness, run);
    await harness.quiet();
    expect(harness.states.open.size).toBe(0);
  });

  test('a late Guard message from an abandoned execution is released (I11, P7)', async () => {
    const harness = createHarness();
    const run = await runAwaitingApproval(harness, one, 'one', { options: { busy: 'wait' } });
    await writeDecision(harness, run, 'approve');
    await wake(harness, run);
    expect(await deliverUntil(harness, async () => harness.queues.waiting().some(isGuard))).toBe(true);
    const late = harness.queues.takeAt(harness.queues.waiting().findIndex(isGuard)) as Queued;
    // The first execution's Guard message is delayed, so the check starts without it.
    await wake(harness, run);
    expect(await until(harness, run, 'guarding')).toBe(true);
    await recordStale(harness.world(), await harness.run(run.id), 'guard', 'state');
    await harness.quiet();
    expect(await harness.run(run.id)).toMatchObject({ phase: 'awaiting', approval: { execution: `${run.id}-2` } });
    await harness.deliver(late);
    await harness.quiet();
    expect([...harness.states.open]).toEqual([[`${run.id}-2`, 'ask']]);
    expect((await answer(harness, await harness.run(run.id))).outcome).toBe('complete');
    expect(harness.states.open.size).toBe(0);
  });

  test('after a crash on starting a new round, the next step uses the task token to replan', async () => {
    const harness = createHarness();
    await answer(harness, await runAwaitingApproval(harness, one));
    harness.clock.advance(1000);
    const run = await runAwaitingApproval(harness, [{ id: 'a', things: { x: '2' } }], 'two', {
      options: { busy: 'wait' },
    });
    const line = harness.memory.items().find((item) => item.sk === 'LEDGER#a') as { pk: string };
    await harness.memory.table.write(
      { pk: line.pk, sk: 'LEDGER#a' },
      { set: { version: 'moved', lastRun: 'another' } },
      { is: 'always' },
    );
    await holdLease(harness, true);
    await writeDecision(harness, run, 'approve');
    await wake(harness, run);
    await until(harness, run, 'guarding');
    await deliverUntil(harness, async () => (await harness.run(run.id)).timers.leaseRetryAt !== undefined);
    await holdLease(harness, false);
    const release = (call: { op: string; change?: object }) =>
      call.op === 'write' && (call.change as { set?: { released?: true } }).set?.released === true;
    harness.memory.faults.fail(release, new Error('crashed before notifying the state machine'));
    await harness.quiet();
    expect(await harness.run(run.id)).toMatchObject({ phase: 'awaiting', approval: { request: { q: 2 } } });
    expect([...harness.states.open.values()]).toEqual(['ask']);
    expect((await answer(harness, await harness.run(run.id))).outcome).toBe('complete');
    expect(harness.states.open.size).toBe(0);
  });

  test('releasing the lease wakes the run', async () => {
    const harness = createHarness();
    const run = await atApprovalCheck(harness);
    await deliverUntil(harness, async () => (await harness.run(run.id)).timers.leaseRetryAt !== undefined);
    const started = harness.clock.now();
    await releaseAndWake(harness.world(), { ...run, id: 'another' });
    await harness.quiet();
    expect((await harness.run(run.id)).outcome).toBe('complete');
    expect(Date.parse((await harness.report(run.id)).finishedAt) - started).toBeLessThan(5_000);
  });
});

describe('a consumed approval', () => {
  test('stays valid if the request expires before the lines are queued', async () => {
    const harness = createHarness();
    const run = await runAwaitingApproval(harness, one);
    await writeDecision(harness, run, 'approve');
    await wake(harness, run);
    const swap = (call: { op: string; change?: { set?: object } }) =>
      call.op === 'write' && (call.change?.set as { phase?: string })?.phase === 'applying';
    harness.memory.faults.fail(swap as never, new Error('died before the swap'), 1);
    await deliverUntil(harness, async () => (await harness.run(run.id)).approval.consumed !== undefined);
    harness.clock.set((run.approval.request?.expiresAt ?? 0) + 1);
    await harness.quiet();
    await harness.sweep();
    expect((await harness.run(run.id)).outcome).toBe('complete');
    expect(harness.states.open.size).toBe(0);
  });

  test('stays valid for a resumed run until expiry, even if the approver loses access', async () => {
    for (const late of [false, true]) {
      const harness = createHarness('installation');
      configureApprovers(harness, ['ada']);
      harness.code.people.set('ada', 'admin');
      const waiting = [
        { id: 'a', things: { x: '1' } },
        { id: 'b', things: { y: { from: 'a.url' } } },
      ];
      const run = await answer(harness, await runAwaitingApproval(harness, waiting), 'approve', throughAws('ada'));
      expect(run).toMatchObject({ phase: 'waiting', outcome: 'partial' });
      harness.code.people.delete('ada');
      if (late) harness.clock.set((run.approval.request?.expiresAt ?? 0) + 1);
      await harness.deployed('one', 'success');
      await harness.quiet();
      const after = await harness.run(run.id);
      expect([after.outcome, after.approval.request?.q]).toEqual(late ? ['expired', 1] : ['complete', 1]);
      expect(harness.provider.names().length).toBe(late ? 1 : 2);
      expect(consistencyViolations(harness)).toEqual([]);
    }
  });
});

describe('a round after the first', () => {
  /** Round one applies `a`, then stops because `y` was deleted. */
  async function secondRound(harness: Harness): Promise<Run> {
    await answer(harness, await runAwaitingApproval(harness, two));
    harness.clock.advance(1000);
    const next = [
      { id: 'a', things: { x: '2' } },
      { id: 'b', things: { y: '3' }, depends_on: ['a'] },
    ];
    const run = await runAwaitingApproval(harness, next, 'two');
    harness.provider.remove('y');
    const again = await answer(harness, run);
    expect(again).toMatchObject({ phase: 'awaiting', round: 2, approval: { request: { q: 2 } } });
    return again;
  }

  test.each([
    ['rejected', (harness: Harness, run: Run) => answer(harness, run, 'reject')],
    ['expired', (harness: Harness) => harness.sweep(25 * 60)],
    [
      'stale',
      (harness: Harness, run: Run) => {
        harness.code.history.push(run.commit, 'newer');
        const head = harness.memory.items().find((item) => item.sk === 'HEAD') as { pk: string };
        const history = [{ sha: 'newer', at: '2026-01-01T00:00:00.000Z' }];
        return harness.memory.table
          .write({ pk: head.pk, sk: 'HEAD' }, { set: { history } }, { is: 'always' })
          .then(() => answer(harness, run));
      },
    ],
    [
      'failed',
      (harness: Harness, run: Run) => {
        harness.code.commit(run.commit, 'release.plan.yaml', 'version: 1\nchanges: 7\n');
        return answer(harness, run);
      },
    ],
  ] as const)('that ends %s leaves a receipt for round one and nothing open (I6)', async (outcome, end) => {
    const harness = createHarness();
    const run = await secondRound(harness);
    await end(harness, run);
    expect((await harness.run(run.id)).outcome).toBe(outcome);
    expect(consistencyViolations(harness).filter((one) => !one.startsWith('y is in the ledger'))).toEqual([]);
    const receipt = harness.bucket
      .keys()
      .filter((key) => key.endsWith('/latest.json'))
      .flatMap((key) => harness.bucket.bodies(key).at(-1) ?? []);
    expect(JSON.parse(receipt[0] as string)).toMatchObject({ run: run.id, status: outcome });
    expect(harness.memory.items().find((item) => item.sk === 'HEAD')?.['openRuns'] ?? new Set()).not.toContain(run.id);
    expect(
      harness.memory.items().filter((item) => item.sk.startsWith('QUESTION#') && item['state'] === 'open'),
    ).toEqual([]);
    expect(harness.states.open.size).toBe(0);
  });

  test('is unaffected by replayed state machine messages (I10)', async () => {
    const harness = createHarness();
    const seen: Queued[] = [];
    const run = await secondRound(harness);
    await writeDecision(harness, run, 'approve');
    await wake(harness, run);
    await deliverAll(harness, seen);
    expect((await harness.run(run.id)).outcome).toBe('complete');
    expect(harness.provider.names()).toEqual(['x=2', 'y=3']);
    expect(harness.states.open.size).toBe(0);
    expect(consistencyViolations(harness)).toEqual([]);
  });
});

/** Drains the queues, replaying all state machine messages after each delivery. */
async function deliverAll(harness: Harness, seen: Queued[]): Promise<void> {
  for (let at = harness.queues.nextAt(); at !== undefined; at = harness.queues.nextAt()) {
    if (at > harness.clock.now()) harness.clock.set(at);
    const next = harness.queues.take() as Queued;
    if (next.queue === 'control' && next.message.format === 2 && !seen.includes(next)) seen.push(next);
    await harness.deliver(next);
    for (const old of seen.slice(-4)) await harness.deliver({ ...old, at: harness.clock.now() });
    harness.clock.advance(1);
  }
}

test.each([1, 2, 3])(
  'replaying state machine messages across two approvals changes nothing: %i (I10)',
  async (times) => {
    const harness = createHarness();
    await answer(harness, await runAwaitingApproval(harness, two));
    harness.clock.advance(1000);
    harness.pull(7, 'two', [{ id: 'a', things: { x: '2' } }, two[1] as object]);
    const id = await harness.command({ commit: 'two', environment: 'production', scope: 'main' });
    const seen: Queued[] = [];
    await deliverAll(harness, seen);
    for (let time = 1; time < times; time += 1) {
      const line = harness.memory.items().find((item) => item.sk === 'LEDGER#b') as { pk: string };
      await harness.memory.table.write(
        { pk: line.pk, sk: 'LEDGER#b' },
        { set: { version: `another ${time}`, lastRun: 'another' } },
        { is: 'always' },
      );
      await writeDecision(harness, await harness.run(id), 'approve');
      await wake(harness, await harness.run(id));
      await deliverAll(harness, seen);
      expect(await harness.run(id)).toMatchObject({ phase: 'awaiting', approval: { request: { q: time + 1 } } });
      expect([...harness.states.open.values()]).toEqual(['ask']);
    }
    await writeDecision(harness, await harness.run(id), 'approve');
    await wake(harness, await harness.run(id));
    await deliverAll(harness, seen);
    expect((await harness.run(id)).outcome).toBe('complete');
    expect(harness.states.open.size).toBe(0);
    expect(consistencyViolations(harness)).toEqual([]);
  },
);

describe('a lost state machine execution', () => {
  test('does not block an approved run', async () => {
    const harness = createHarness();
    const run = await runAwaitingApproval(harness, one);
    harness.states.forget();
    expect((await answer(harness, run)).outcome).toBe('complete');
  });

  test('does not block a decision that only the sweep finds', async () => {
    const harness = createHarness();
    const run = await runAwaitingApproval(harness, one);
    await writeDecision(harness, run, 'approve');
    await harness.sweep();
    expect((await harness.run(run.id)).outcome).toBe('complete');
  });
});

test('a stopped round stays stopped even if the state reverts (I12)', async () => {
  const harness = createHarness();
  const run = await runAwaitingApproval(harness, one);
  await recordStale(harness.world(), run, 'guard', 'state');
  expect(await answer(harness, run)).toMatchObject({ phase: 'awaiting', round: 2, approval: { request: { q: 2 } } });
  expect(harness.provider.writes).toEqual([]);
});

test.each(Array.from({ length: 14 }, (_, at) => at))(
  'a restart after %i deliveries requests approval once and applies once (I11, I12)',
  async (count) => {
    const harness = createHarness();
    harness.pull(7, 'one', two);
    const id = await harness.command({ commit: 'one', environment: 'production', scope: 'main' });
    let answered = false;
    const approve = async () => {
      const run = await harness.run(id);
      if (answered || run.phase !== 'awaiting') return;
      answered = true;
      await writeDecision(harness, run, 'approve'); // Crash before waking the run.
    };
    for (let at = 0; at < count; at += 1) {
      await approve();
      const next = harness.queues.take();
      if (next) await harness.deliver(next);
    }
    harness.states.restart();
    for (let times = 0; times < 4; times += 1) {
      await harness.sweep();
      await approve();
    }
    expect(await harness.run(id)).toMatchObject({
      phase: 'done',
      outcome: 'complete',
      approval: { request: { q: 1 } },
    });
    expect(harness.provider.names()).toEqual(['x=1', 'y=2']);
    expect(harness.provider.writes).toHaveLength(2);
    expect([consistencyViolations(harness), harness.states.open.size]).toEqual([[], 0]);
  },
);

test('a dead-lettered Guard step fails the run and releases the state machine', async () => {
  const harness = createHarness();
  const run = await runAwaitingApproval(harness, one);
  harness.code.onAsk = (question) => {
    if (question === 'file') throw new Error('the guard dies');
  };
  await writeDecision(harness, run, 'approve');
  await wake(harness, run);
  await harness.quiet();
  harness.code.onAsk = undefined;
  for (let times = 0; times < 3; times += 1) await harness.sweep();
  expect(await harness.run(run.id)).toMatchObject({
    phase: 'done',
    outcome: 'failed',
    progress: { problem: { code: 'INTERRUPTED' } },
  });
  expect([harness.provider.writes, harness.states.open.size]).toEqual([[], 0]);
  expect(consistencyViolations(harness)).toEqual([]);
});

test('a dead-lettered waiting step ends the run as failed, not superseded', async () => {
  const harness = createHarness('installation');
  configureApprovers(harness, ['ada']);
  const run = await runAwaitingApproval(harness, one);
  harness.code.onAsk = (question) => {
    if (question === 'permission') throw new Error('the step dies');
  };
  await writeDecision(harness, run, 'approve', throughAws('ada'));
  await wake(harness, run);
  await harness.quiet();
  for (let times = 0; times < 3; times += 1) await harness.sweep();
  expect(await harness.run(run.id)).toMatchObject({
    phase: 'done',
    outcome: 'failed',
    progress: { problem: { code: 'INTERRUPTED' } },
  });
  expect(harness.states.open.size).toBe(0);
});
