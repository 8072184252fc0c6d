import { describe, expect, test } from 'vitest';
import { answer, runAwaitingApproval, wake, writeDecision } from '../../../../test/support/harness/approvals.ts';
import { comesFrom, deliverUntil, holdBack } from '../../../../test/support/harness/deliver-until.ts';
import { commitOf, createHarness, type Harness, scopeOf } from '../../../../test/support/harness/harness.ts';
import type { Queued } from '../../../../test/support/ports/memory-queues.ts';
import type { Run } from '../../../model/run/run.ts';
import { recordStale } from '../../../store/approvals/stale-plans.ts';
import { grantLease, releaseLease } from '../../../store/lease/lease.ts';

const lines = [
  { id: 'a', things: { x: '1' } },
  { id: 'b', things: { y: '2' }, depends_on: ['a'] },
];
const newer = [{ id: 'a', things: { x: '9' } }];
const scope = scopeOf('main', 'production');

const openQuestions = (harness: Harness): unknown[] =>
  harness.memory
    .items()
    .filter((item) => item.sk.startsWith('QUESTION#') && item['state'] === 'open')
    .map((item) => item['run']);

/** Creates a production run without delivering its messages. */
async function started(
  harness: Harness,
  commit: string,
  changes: readonly object[],
  more: object = {},
): Promise<string> {
  harness.pull(7, commit, changes);
  return harness.command({ commit, environment: 'production', scope: 'main', ...more });
}

/** Holds the lease until the returned function is called. */
async function holdScope(harness: Harness): Promise<() => Promise<unknown>> {
  await grantLease(harness.world({ leaseTtl: 900_000 }), scope, 'another');
  return () => releaseLease(harness.world(), scope, 'another');
}

describe('only the newest run in a scope has an open approval request', () => {
  test('an older run that finishes planning late is superseded', async () => {
    const harness = createHarness();
    const older = await started(harness, 'one', lines);
    await deliverUntil(harness, async () => (await harness.run(older)).phase === 'planning');
    const held = holdBack(harness);
    harness.clock.advance(1000);
    const younger = await runAwaitingApproval(harness, newer, 'two');
    for (const message of held) await harness.deliver(message);
    await harness.quiet();
    expect(await harness.run(older)).toMatchObject({
      phase: 'done',
      outcome: 'superseded',
      progress: { problem: { code: 'SUPERSEDED', message: `Superseded by run ${younger.id}.` } },
    });
    expect(openQuestions(harness)).toEqual([younger.id]);
    expect([...harness.states.open.keys()]).toEqual([younger.approval.execution]);
    expect((await answer(harness, younger)).outcome).toBe('complete');
    expect(harness.provider.names()).toEqual(['x=9']);
  });

  test('one of two simultaneous requests survives, in either order', async () => {
    for (const slow of [0, 1]) {
      const harness = createHarness();
      const ids = [await started(harness, 'one', newer)];
      harness.clock.advance(1000);
      ids.push(await started(harness, 'two', newer));
      const [late, other] = [ids[slow], ids[1 - slow]] as [string, string];
      // Pause the slow run just as it registers its request.
      let done = false;
      const { write } = harness.memory.table;
      Object.assign(harness.memory.table, {
        write: async (...given: Parameters<typeof write>) => {
          const [key, change] = given;
          if (!done && key.sk === 'HEAD' && 'add' in change && change.add?.['openRuns']?.includes(late)) {
            done = true;
            await deliverUntil(
              harness,
              async () => (await harness.run(other)).phase === 'awaiting' && openQuestions(harness).includes(other),
            );
          }
          return write(...given);
        },
      });
      await harness.quiet();
      expect(done).toBe(true);
      expect((await harness.run(ids[0] as string)).outcome).toBe('superseded');
      expect(openQuestions(harness)).toEqual([ids[1]]);
      // A slow older run never creates a request.
      expect(harness.memory.items().filter((item) => item.sk.startsWith(`QUESTION#${ids[0]}`)).length).toBe(slow);
    }
  });

  test('an approved run waiting for the lease keeps the newer request open and makes its plan stale', async () => {
    const harness = createHarness();
    const older = await runAwaitingApproval(harness, lines, 'one', { options: { busy: 'wait' } });
    const giveBack = await holdScope(harness);
    await writeDecision(harness, older, 'approve');
    await wake(harness, older);
    await deliverUntil(harness, async () => (await harness.run(older.id)).phase === 'guarding');
    harness.clock.advance(1000);
    const younger = await started(harness, 'two', newer);
    await deliverUntil(harness, async () => (await harness.run(younger)).phase === 'awaiting');
    await giveBack();
    await harness.quiet();
    expect((await harness.run(older.id)).outcome).toBe('complete');
    expect(await harness.run(younger)).toMatchObject({ phase: 'awaiting', approval: { request: { q: 1 } } });
    const again = await answer(harness, await harness.run(younger));
    expect(again).toMatchObject({ phase: 'awaiting', approval: { request: { q: 2 } } });
    expect(openQuestions(harness)).toEqual([younger]);
    expect((await answer(harness, again)).outcome).toBe('complete');
  });

  test('a run that returns to waiting yields to a newer request', async () => {
    const harness = createHarness();
    const older = await runAwaitingApproval(harness, lines, 'one', { options: { busy: 'wait' } });
    const giveBack = await holdScope(harness);
    await writeDecision(harness, older, 'approve');
    await wake(harness, older);
    await deliverUntil(harness, async () => (await harness.run(older.id)).phase === 'guarding');
    harness.clock.advance(1000);
    const younger = await started(harness, 'two', newer);
    await deliverUntil(harness, async () => (await harness.run(younger)).phase === 'awaiting');
    const decision = harness.memory.items().find((item) => item.sk.startsWith(`DECISION#${older.id}`)) as {
      pk: string;
      sk: string;
    };
    await harness.memory.table.write(decision, { delete: true }, { is: 'always' });
    await giveBack();
    await harness.quiet();
    expect(await harness.run(older.id)).toMatchObject({ phase: 'done', outcome: 'superseded' });
    expect(openQuestions(harness)).toEqual([younger]);
    expect(harness.states.open.size).toBe(1);
  });

  test('no approval is requested if the branch moved during planning (P6)', async () => {
    const harness = createHarness();
    const id = await harness.push('one', lines);
    await deliverUntil(
      harness,
      async () => (await harness.memory.table.get({ pk: `RUN#${id}`, sk: 'META' }))?.['phase'] === 'planning',
    );
    harness.code.tips.set('main', commitOf('two'));
    await harness.quiet();
    expect(await harness.run(id)).toMatchObject({ phase: 'done', outcome: 'superseded' });
    expect([openQuestions(harness), harness.states.started]).toEqual([[], []]);
  });

  test('no approval is requested if the pull request closed during planning', async () => {
    const harness = createHarness();
    harness.pull(7, 'one', [{ id: 'a', things: { x: '1' }, environment: 'production' }]);
    const id = await harness.event('opened', 7, 'one');
    await deliverUntil(
      harness,
      async () => (await harness.memory.table.get({ pk: `RUN#${id}`, sk: 'META' }))?.['phase'] === 'planning',
    );
    const pull = harness.code.pulls.get(7);
    if (pull) harness.code.pulls.set(7, { ...pull, open: false });
    await harness.quiet();
    expect(await harness.run(id)).toMatchObject({ phase: 'done', outcome: 'superseded' });
    expect([openQuestions(harness), harness.states.started]).toEqual([[], []]);
  });
});

describe('a run marked to stop', () => {
  /** An approved run with its Guard message held back and a stop marker from a newer run. */
  async function stopped(harness: Harness): Promise<{ run: Run; guard: Queued }> {
    await answer(harness, await runAwaitingApproval(harness, lines, 'zero'));
    harness.clock.advance(1000);
    const run = await runAwaitingApproval(harness, [{ id: 'a', things: { x: '2' } }, lines[1] as object], 'one');
    await writeDecision(harness, run, 'approve');
    await wake(harness, run);
    await deliverUntil(harness, (next) => comesFrom(next, 'guard'));
    const guard = harness.queues.takeAt(0) as Queued;
    harness.clock.advance(1000);
    const id = await started(harness, 'two', newer);
    await deliverUntil(harness, async () => (await harness.run(run.id)).progress.stopping !== undefined);
    expect((await harness.run(id)).phase).toBe('awaiting');
    return { run, guard };
  }

  test('ends superseded without replanning despite a queued approval check (P1, I12)', async () => {
    for (const moves of [false, true]) {
      const harness = createHarness();
      const { run, guard } = await stopped(harness);
      if (moves) await moveState(harness);
      await harness.deliver(guard);
      await harness.quiet();
      expect(await harness.run(run.id)).toMatchObject({ phase: 'done', outcome: 'superseded', round: 1 });
      expect((await harness.report(run.id)).problem?.message).toMatch(/Superseded by run/);
      expect(harness.provider.names()).toEqual(['x=1', 'y=2']);
      expect(harness.states.open.size).toBe(1);
    }
  });

  test.each([
    ['guarding', 'as it was'],
    ['applying', 'as it was'],
    ['applying', 'moved'],
  ] as const)('ends superseded when it is %s and the live state is %s', async (phase, world) => {
    const harness = createHarness();
    await answer(harness, await runAwaitingApproval(harness, lines, 'zero'));
    harness.clock.advance(1000);
    const run = await runAwaitingApproval(harness, [{ id: 'a', things: { x: '2' } }, lines[1] as object], 'one', {
      options: { busy: 'wait' },
    });
    const giveBack = phase === 'guarding' ? await holdScope(harness) : undefined;
    if (giveBack) await moveState(harness);
    await writeDecision(harness, run, 'approve');
    await wake(harness, run);
    await deliverUntil(harness, async () => (await harness.run(run.id)).phase === phase);
    await harness.memory.table.write(
      { pk: `RUN#${run.id}`, sk: 'META' },
      { set: { stopping: { cause: 'superseded', round: 1 }, version: 'stopped' } },
      { is: 'always' },
    );
    if (world === 'moved') await recordStale(harness.world(), run, 'b', 'drift');
    await giveBack?.();
    await harness.quiet();
    await harness.sweep();
    expect(await harness.run(run.id)).toMatchObject({ phase: 'done', outcome: 'superseded', round: 1 });
    expect(harness.provider.names()).toEqual(['x=1', 'y=2']);
    expect(harness.states.open.size).toBe(0);
    expect(openQuestions(harness)).toEqual([]);
  });

  test('sees a marker written during its waiting step', async () => {
    const harness = createHarness();
    const older = await runAwaitingApproval(harness, lines);
    await writeDecision(harness, older, 'approve');
    await wake(harness, older);
    await deliverUntil(harness, (next) => comesFrom(next, 'guard'));
    const guard = harness.queues.takeAt(0) as Queued;
    harness.clock.advance(1000);
    const id = await started(harness, 'two', newer);
    const { write } = harness.memory.table;
    let done = false;
    Object.assign(harness.memory.table, {
      write: async (...given: Parameters<typeof write>) => {
        const [key, change] = given;
        if (!done && key.pk === `RUN#${older.id}` && 'set' in change && change.set?.['phase'] === 'guarding') {
          done = true;
          await deliverUntil(harness, async () => (await harness.run(older.id)).progress.stopping !== undefined);
        }
        return write(...given);
      },
    });
    await harness.deliver(guard);
    await harness.quiet();
    expect(done).toBe(true);
    expect((await harness.run(older.id)).outcome).toBe('superseded');
    expect(await harness.statuses(older.id)).toEqual({ a: 'create', b: 'create' }); // The lines never started, so they are not marked as skipped.
    expect(harness.provider.names()).toEqual([]);
    expect((await harness.run(id)).phase).toBe('awaiting');
  });

  test('finishes first if it has already started applying', async () => {
    const harness = createHarness();
    const older = await runAwaitingApproval(harness, lines);
    await writeDecision(harness, older, 'approve');
    await wake(harness, older);
    await deliverUntil(harness, (next) => comesFrom(next, 'guard'));
    const guard = harness.queues.takeAt(0) as Queued;
    harness.clock.advance(1000);
    const id = await started(harness, 'two', newer);
    const { write } = harness.memory.table;
    let done = false;
    // The newer run reads the older as waiting, but marks it only after it starts applying.
    Object.assign(harness.memory.table, {
      write: async (...given: Parameters<typeof write>) => {
        const [key, change] = given;
        if (!done && key.pk === `RUN#${older.id}` && 'set' in change && change.set?.['stopping']) {
          done = true;
          await harness.deliver(guard);
          expect((await harness.run(older.id)).phase).toBe('applying');
        }
        return write(...given);
      },
    });
    await harness.quiet();
    expect(done).toBe(true);
    expect([(await harness.run(older.id)).outcome, await harness.statuses(older.id)]).toEqual([
      'complete',
      { a: 'applied', b: 'applied' },
    ]);
    expect((await harness.run(id)).phase).toBe('awaiting');
  });
});

async function moveState(harness: Harness, line = 'b'): Promise<void> {
  const item = harness.memory.items().find((one) => one.sk === `LEDGER#${line}`);
  if (item)
    await harness.memory.table.write(
      { pk: item.pk, sk: item.sk },
      { set: { version: 'moved', lastRun: 'another' } },
      { is: 'always' },
    );
}
