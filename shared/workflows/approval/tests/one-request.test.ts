import { describe, expect, test } from 'vitest';
import { comesFrom, deliverUntil, holdBack } from '../../../../test/support/ports/deliver-until.ts';
import type { Queued } from '../../../../test/support/ports/memory-queues.ts';
import { answer, askedRun, wake, writeAnswer } from '../../../../test/support/ports/people.ts';
import { commitOf, openWorkbench, scopeOf, type Workbench } from '../../../../test/support/ports/workbench.ts';
import type { Run } from '../../../model/run/run.ts';
import { recordStale } from '../../../store/approvals/stale-plans.ts';
import { grantLease, releaseLease } from '../../../store/lease/lease.ts';

const lines = [
  { id: 'a', things: { x: '1' } },
  { id: 'b', things: { y: '2' }, depends_on: ['a'] },
];
const newer = [{ id: 'a', things: { x: '9' } }];
const scope = scopeOf('main', 'production');

const openQuestions = (bench: Workbench): unknown[] =>
  bench.memory
    .items()
    .filter((item) => item.sk.startsWith('QUESTION#') && item['state'] === 'open')
    .map((item) => item['run']);

/** Creates a production run without delivering its messages. */
async function started(bench: Workbench, commit: string, changes: readonly object[], more: object = {}): Promise<string> {
  bench.pull(7, commit, changes);
  return bench.command({ commit, environment: 'production', scope: 'main', ...more });
}

/** Holds the lease until the returned function is called. */
async function holdScope(bench: Workbench): Promise<() => Promise<unknown>> {
  await grantLease(bench.world({ leaseTtl: 900_000 }), scope, 'another');
  return () => releaseLease(bench.world(), scope, 'another');
}

describe('only the newest run in a scope has an open approval request', () => {
  test('an older run that finishes planning late is superseded', async () => {
    const bench = openWorkbench();
    const older = await started(bench, 'one', lines);
    await deliverUntil(bench, async () => (await bench.run(older)).phase === 'planning');
    const held = holdBack(bench);
    bench.clock.advance(1000);
    const younger = await askedRun(bench, newer, 'two');
    for (const message of held) await bench.deliver(message);
    await bench.quiet();
    expect(await bench.run(older)).toMatchObject({
      phase: 'done',
      outcome: 'superseded',
      problem: { code: 'SUPERSEDED', message: `Superseded by run ${younger.id}.` },
    });
    expect(openQuestions(bench)).toEqual([younger.id]);
    expect([...bench.states.open.keys()]).toEqual([younger.execution]);
    expect((await answer(bench, younger)).outcome).toBe('complete');
    expect(bench.provider.names()).toEqual(['x=9']);
  });

  test('one of two simultaneous requests survives, in either order', async () => {
    for (const slow of [0, 1]) {
      const bench = openWorkbench();
      const ids = [await started(bench, 'one', newer)];
      bench.clock.advance(1000);
      ids.push(await started(bench, 'two', newer));
      const [late, other] = [ids[slow], ids[1 - slow]] as [string, string];
      // Pause the slow run just as it registers its request.
      let done = false;
      const { write } = bench.memory.table;
      Object.assign(bench.memory.table, {
        write: async (...given: Parameters<typeof write>) => {
          const [key, change] = given;
          if (!done && key.sk === 'HEAD' && 'add' in change && change.add?.['openRuns']?.includes(late)) {
            done = true;
            await deliverUntil(bench, async () => (await bench.run(other)).phase === 'awaiting' && openQuestions(bench).includes(other));
          }
          return write(...given);
        },
      });
      await bench.quiet();
      expect(done).toBe(true);
      expect((await bench.run(ids[0] as string)).outcome).toBe('superseded');
      expect(openQuestions(bench)).toEqual([ids[1]]);
      // A slow older run never creates a request.
      expect(bench.memory.items().filter((item) => item.sk.startsWith(`QUESTION#${ids[0]}`)).length).toBe(slow);
    }
  });

  test('an approved run waiting for the lease keeps the newer request open and makes its plan stale', async () => {
    const bench = openWorkbench();
    const older = await askedRun(bench, lines, 'one', { options: { busy: 'wait' } });
    const giveBack = await holdScope(bench);
    await writeAnswer(bench, older, 'approve');
    await wake(bench, older);
    await deliverUntil(bench, async () => (await bench.run(older.id)).phase === 'guarding');
    bench.clock.advance(1000);
    const younger = await started(bench, 'two', newer);
    await deliverUntil(bench, async () => (await bench.run(younger)).phase === 'awaiting');
    await giveBack();
    await bench.quiet();
    expect((await bench.run(older.id)).outcome).toBe('complete');
    expect(await bench.run(younger)).toMatchObject({ phase: 'awaiting', question: { q: 1 } });
    const again = await answer(bench, await bench.run(younger));
    expect(again).toMatchObject({ phase: 'awaiting', question: { q: 2 } });
    expect(openQuestions(bench)).toEqual([younger]);
    expect((await answer(bench, again)).outcome).toBe('complete');
  });

  test('a run that returns to waiting yields to a newer request', async () => {
    const bench = openWorkbench();
    const older = await askedRun(bench, lines, 'one', { options: { busy: 'wait' } });
    const giveBack = await holdScope(bench);
    await writeAnswer(bench, older, 'approve');
    await wake(bench, older);
    await deliverUntil(bench, async () => (await bench.run(older.id)).phase === 'guarding');
    bench.clock.advance(1000);
    const younger = await started(bench, 'two', newer);
    await deliverUntil(bench, async () => (await bench.run(younger)).phase === 'awaiting');
    const decision = bench.memory.items().find((item) => item.sk.startsWith(`DECISION#${older.id}`)) as { pk: string; sk: string };
    await bench.memory.table.write(decision, { delete: true }, { is: 'always' });
    await giveBack();
    await bench.quiet();
    expect(await bench.run(older.id)).toMatchObject({ phase: 'done', outcome: 'superseded' });
    expect(openQuestions(bench)).toEqual([younger]);
    expect(bench.states.open.size).toBe(1);
  });

  test('no approval is requested if the branch moved during planning (P6)', async () => {
    const bench = openWorkbench();
    const id = await bench.push('one', lines);
    await deliverUntil(bench, async () => (await bench.memory.table.get({ pk: `RUN#${id}`, sk: 'META' }))?.['phase'] === 'planning');
    bench.code.tips.set('main', commitOf('two'));
    await bench.quiet();
    expect(await bench.run(id)).toMatchObject({ phase: 'done', outcome: 'superseded' });
    expect([openQuestions(bench), bench.states.started]).toEqual([[], []]);
  });

  test('no approval is requested if the pull request closed during planning', async () => {
    const bench = openWorkbench();
    bench.pull(7, 'one', [{ id: 'a', things: { x: '1' }, environment: 'production' }]);
    const id = await bench.event('opened', 7, 'one');
    await deliverUntil(bench, async () => (await bench.memory.table.get({ pk: `RUN#${id}`, sk: 'META' }))?.['phase'] === 'planning');
    const pull = bench.code.pulls.get(7);
    if (pull) bench.code.pulls.set(7, { ...pull, open: false });
    await bench.quiet();
    expect(await bench.run(id)).toMatchObject({ phase: 'done', outcome: 'superseded' });
    expect([openQuestions(bench), bench.states.started]).toEqual([[], []]);
  });
});

describe('a run marked to stop', () => {
  /** An approved run with its Guard message held back and a stop marker from a newer run. */
  async function stopped(bench: Workbench): Promise<{ run: Run; guard: Queued }> {
    await answer(bench, await askedRun(bench, lines, 'zero'));
    bench.clock.advance(1000);
    const run = await askedRun(bench, [{ id: 'a', things: { x: '2' } }, lines[1] as object], 'one');
    await writeAnswer(bench, run, 'approve');
    await wake(bench, run);
    await deliverUntil(bench, (next) => comesFrom(next, 'guard'));
    const guard = bench.queues.takeAt(0) as Queued;
    bench.clock.advance(1000);
    const id = await started(bench, 'two', newer);
    await deliverUntil(bench, async () => (await bench.run(run.id)).stopping !== undefined);
    expect((await bench.run(id)).phase).toBe('awaiting');
    return { run, guard };
  }

  test('ends superseded without replanning despite a queued approval check (P1, I12)', async () => {
    for (const moves of [false, true]) {
      const bench = openWorkbench();
      const { run, guard } = await stopped(bench);
      if (moves) await moveState(bench);
      await bench.deliver(guard);
      await bench.quiet();
      expect(await bench.run(run.id)).toMatchObject({ phase: 'done', outcome: 'superseded', round: 1 });
      expect((await bench.report(run.id)).problem?.message).toMatch(/Superseded by run/);
      expect(bench.provider.names()).toEqual(['x=1', 'y=2']);
      expect(bench.states.open.size).toBe(1);
    }
  });

  test.each([
    ['guarding', 'as it was'],
    ['applying', 'as it was'],
    ['applying', 'moved'],
  ] as const)('ends superseded when it is %s and the live state is %s', async (phase, world) => {
    const bench = openWorkbench();
    await answer(bench, await askedRun(bench, lines, 'zero'));
    bench.clock.advance(1000);
    const run = await askedRun(bench, [{ id: 'a', things: { x: '2' } }, lines[1] as object], 'one', { options: { busy: 'wait' } });
    const giveBack = phase === 'guarding' ? await holdScope(bench) : undefined;
    if (giveBack) await moveState(bench);
    await writeAnswer(bench, run, 'approve');
    await wake(bench, run);
    await deliverUntil(bench, async () => (await bench.run(run.id)).phase === phase);
    await bench.memory.table.write(
      { pk: `RUN#${run.id}`, sk: 'META' },
      { set: { stopping: { cause: 'superseded', round: 1 }, version: 'stopped' } },
      { is: 'always' },
    );
    if (world === 'moved') await recordStale(bench.world(), run, 'b', 'drift');
    await giveBack?.();
    await bench.quiet();
    await bench.sweep();
    expect(await bench.run(run.id)).toMatchObject({ phase: 'done', outcome: 'superseded', round: 1 });
    expect(bench.provider.names()).toEqual(['x=1', 'y=2']);
    expect(bench.states.open.size).toBe(0);
    expect(openQuestions(bench)).toEqual([]);
  });

  test('sees a marker written during its waiting step', async () => {
    const bench = openWorkbench();
    const older = await askedRun(bench, lines);
    await writeAnswer(bench, older, 'approve');
    await wake(bench, older);
    await deliverUntil(bench, (next) => comesFrom(next, 'guard'));
    const guard = bench.queues.takeAt(0) as Queued;
    bench.clock.advance(1000);
    const id = await started(bench, 'two', newer);
    const { write } = bench.memory.table;
    let done = false;
    Object.assign(bench.memory.table, {
      write: async (...given: Parameters<typeof write>) => {
        const [key, change] = given;
        if (!done && key.pk === `RUN#${older.id}` && 'set' in change && change.set?.['phase'] === 'guarding') {
          done = true;
          await deliverUntil(bench, async () => (await bench.run(older.id)).stopping !== undefined);
        }
        return write(...given);
      },
    });
    await bench.deliver(guard);
    await bench.quiet();
    expect(done).toBe(true);
    expect((await bench.run(older.id)).outcome).toBe('superseded');
    expect(await bench.statuses(older.id)).toEqual({ a: 'create', b: 'create' }); // The lines never started, so they are not marked as skipped.
    expect(bench.provider.names()).toEqual([]);
    expect((await bench.run(id)).phase).toBe('awaiting');
  });

  test('finishes first if it has already started applying', async () => {
    const bench = openWorkbench();
    const older = await askedRun(bench, lines);
    await writeAnswer(bench, older, 'approve');
    await wake(bench, older);
    await deliverUntil(bench, (next) => comesFrom(next, 'guard'));
    const guard = bench.queues.takeAt(0) as Queued;
    bench.clock.advance(1000);
    const id = await started(bench, 'two', newer);
    const { write } = bench.memory.table;
    let done = false;
    // The newer run reads the older as waiting, but marks it only after it starts applying.
    Object.assign(bench.memory.table, {
      write: async (...given: Parameters<typeof write>) => {
        const [key, change] = given;
        if (!done && key.pk === `RUN#${older.id}` && 'set' in change && change.set?.['stopping']) {
          done = true;
          await bench.deliver(guard);
          expect((await bench.run(older.id)).phase).toBe('applying');
        }
        return write(...given);
      },
    });
    await bench.quiet();
    expect(done).toBe(true);
    expect([(await bench.run(older.id)).outcome, await bench.statuses(older.id)]).toEqual(['complete', { a: 'applied', b: 'applied' }]);
    expect((await bench.run(id)).phase).toBe('awaiting');
  });
});

async function moveState(bench: Workbench, line = 'b'): Promise<void> {
  const item = bench.memory.items().find((one) => one.sk === `LEDGER#${line}`);
  if (item) await bench.memory.table.write({ pk: item.pk, sk: item.sk }, { set: { version: 'moved', lastRun: 'another' } }, { is: 'always' });
}
