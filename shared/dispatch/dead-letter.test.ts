import { describe, expect, test } from 'vitest';
import { disagreements } from '../../test/support/ports/agreement.ts';
import { exampleRegistry, things } from '../../test/support/ports/example-op.ts';
import { openWorkbench, type Workbench } from '../../test/support/ports/workbench.ts';
import type { Op } from '../model/op/op.ts';
import type { Run } from '../model/run/run.ts';
import { claimStep } from '../store/runs/run-store.ts';
import { handleDeadLine, handleDeadStep } from './dead-letter.ts';

const chain = [
  { id: 'a', things: { a: '1' } },
  { id: 'b', things: { b: { from: 'a.id' } } },
];

/** Makes every job for this line crash. */
const kills = (bench: Workbench, phase: string, line: string) =>
  bench.memory.faults.fail(
    (call) =>
      call.op === 'write' &&
      call.key.sk === `LINE#${line}` &&
      'set' in call.change &&
      call.change.set?.['result'] !== undefined &&
      phaseOf(call.when) === phase,
    new Error('the function died'),
    5,
  );

const phaseOf = (when: unknown): string | undefined => /"attribute":"phase","value":"([^"]+)"/.exec(JSON.stringify(when))?.[1];

/** Delivers until the run's phase is `phase`. */
async function until(bench: Workbench, id: string, phase: string): Promise<Run> {
  for (;;) {
    const run = await bench.run(id).catch(() => undefined);
    if (run?.phase === phase) return run;
    const next = bench.queues.take();
    if (!next) throw new Error(`the run never came to ${phase}`);
    await bench.deliver(next);
  }
}

describe('a dead-lettered line (P1)', () => {
  test('fails the apply and triggers a rollback (I2, I11)', async () => {
    const bench = openWorkbench();
    kills(bench, 'applying', 'b');
    const run = await bench.release(7, 'one', chain);
    expect(run.outcome).toBe('failed');
    expect(await bench.statuses(run.id)).toEqual({ a: 'rolled_back', b: 'failed' });
    expect((await bench.report(run.id)).lines[1]?.problem?.code).toBe('INTERRUPTED');
    expect(bench.provider.names()).toEqual([]);
    expect(disagreements(bench)).toEqual([]);
  });

  test('fails its rollback, and the run still ends', async () => {
    const bench = openWorkbench();
    bench.provider.edit('b', 'in the way');
    kills(bench, 'rolling-back', 'a');
    const run = await bench.release(7, 'one', chain);
    expect(run.outcome).toBe('failed');
    expect(await bench.statuses(run.id)).toEqual({ a: 'rollback_failed', b: 'blocked' });
  });

  test('fails a redeploy, which undoes nothing (P8)', async () => {
    const redeploy = { group: () => 'site', run: async () => true, outputs: async () => undefined };
    const op = { ...things, redeploy } as Op;
    const bench = openWorkbench(undefined, { registry: { ...exampleRegistry, find: () => op } });
    kills(bench, 'applying', 'redeploy%3A1');
    const run = await bench.release(7, 'one', [{ id: 'a', things: { a: '1' } }]);
    expect(run.outcome).toBe('failed');
    expect((await bench.report(run.id)).lines).toMatchObject([{ status: 'applied', problem: { code: 'REDEPLOY_FAILED' } }]);
    expect(bench.provider.names()).toEqual(['a=1']);
    expect(disagreements(bench)).toEqual([]);
  });

  test('fails a destroy, which the sweep tries again until it is done (I8)', async () => {
    const bench = openWorkbench();
    await bench.release(7, 'one', chain);
    kills(bench, 'applying', 'a');
    const run = await bench.close(7, 'one');
    expect(run.outcome).toBe('failed');
    await bench.sweep();
    expect((await bench.run(run.id)).outcome).toBe('complete');
    expect(bench.provider.names()).toEqual([]);
    expect(disagreements(bench)).toEqual([]);
  });

  test('is an error in planning, and blocks what needs it', async () => {
    const bench = openWorkbench();
    bench.memory.faults.fail(
      (call) => call.op === 'write' && call.key.sk === 'LINE#a' && 'set' in call.change && call.change.set?.['result'] !== undefined,
      new Error('the function died'),
      5,
    );
    bench.pull(7, 'one', chain);
    const id = await bench.command({ commit: 'one', intent: 'plan' });
    await bench.quiet();
    expect(await bench.statuses(id)).toEqual({ a: 'error', b: 'blocked' });
    expect((await bench.run(id)).outcome).toBe('failed');
  });

  test('is left to the worker that holds its claim', async () => {
    const bench = openWorkbench();
    bench.pull(7, 'one', chain);
    const id = await bench.event('opened', 7, 'one');
    await until(bench, id, 'applying');
    const message = { format: 1 as const, run: id, round: 1, phase: 'applying' as const, line: 'a', group: '7101' };
    bench.provider.faults.before(
      (call) => call.method === 'POST',
      () => expect(handleDeadLine(bench.world(), message)).rejects.toMatchObject({ name: 'Again' }),
    );
    await bench.quiet();
    expect((await bench.run(id)).outcome).toBe('complete');
  });

  test('releases its dependents if it had already finished', async () => {
    const bench = openWorkbench();
    const run = await bench.release(7, 'one', chain);
    const items = bench.memory.items();
    await handleDeadLine(bench.world(), { format: 1, run: run.id, round: 1, phase: 'applying', line: 'a', group: '7101' });
    expect(bench.memory.items()).toEqual(items);
  });
});

describe('a dead-lettered control step (P1)', () => {
  const dies = (run: string) => ({ format: 1 as const, run, group: '7101' });

  test('during preparation fails the run without writes', async () => {
    const bench = openWorkbench();
    bench.pull(7, 'one', chain);
    const id = await bench.event('opened', 7, 'one');
    await until(bench, id, 'preparing');
    bench.queues.take();
    await handleDeadStep(bench.world(), dies(id));
    await bench.quiet();
    expect(await bench.run(id)).toMatchObject({ phase: 'done', outcome: 'failed', stopping: { cause: 'died' } });
    expect(bench.provider.writes).toEqual([]);
    expect(disagreements(bench)).toEqual([]);
  });

  test('waits for running lines, then rolls back', async () => {
    const bench = openWorkbench();
    bench.pull(7, 'one', chain);
    const id = await bench.event('opened', 7, 'one');
    await until(bench, id, 'applying');
    const line = bench.queues.take('lines');
    if (!line) throw new Error('no line');
    await bench.deliver(line);
    await handleDeadStep(bench.world(), dies(id));
    await bench.quiet();
    expect(await bench.run(id)).toMatchObject({ phase: 'done', outcome: 'failed' });
    expect(bench.provider.writes.map((one) => `${one.method} ${one.name}`)).toEqual(['POST a', 'DELETE a']);
    expect(disagreements(bench)).toEqual([]);
  });

  test('still rolls back when delivered twice (I2, I10)', async () => {
    const bench = openWorkbench();
    bench.provider.edit('b', 'in the way');
    bench.pull(7, 'one', chain);
    const id = await bench.event('opened', 7, 'one');
    await until(bench, id, 'applying');
    for (let line = bench.queues.take('lines'); line; line = bench.queues.take('lines')) await bench.deliver(line);
    await handleDeadStep(bench.world(), dies(id));
    await handleDeadStep(bench.world(), dies(id));
    await bench.quiet();
    expect(await bench.run(id)).toMatchObject({ phase: 'done', outcome: 'failed' });
    expect(bench.provider.names()).toEqual(['b=in the way']);
  });

  test.each([false, true])('is left to the schedule after six hours (claimed the step before crashing: %s)', async (claimed) => {
    const bench = openWorkbench();
    bench.pull(7, 'one', chain);
    const id = await bench.event('opened', 7, 'one');
    await until(bench, id, 'applying');
    const requeued = [];
    for (const hours of [0, 5, 2]) {
      bench.clock.advance(hours * 3_600_000);
      while (bench.queues.take());
      if (claimed) await claimStep({ ...bench.world(), clock: { ...bench.clock, now: () => bench.clock.now() - 60_000 } }, await bench.run(id));
      await handleDeadStep(bench.world(), dies(id));
      requeued.push(bench.queues.waiting().length);
    }
    expect(requeued).toEqual([1, 1, 0]);
    await bench.sweep();
    expect(await bench.run(id)).toMatchObject({ phase: 'done', outcome: 'failed' });
  });

  test('is ignored for a finished or waiting run', async () => {
    const bench = openWorkbench();
    const run = await bench.release(7, 'one', chain);
    const items = bench.memory.items();
    await handleDeadStep(bench.world(), dies(run.id));
    expect(bench.memory.items()).toEqual(items);
  });

  test('removes its inbound event from the sweep', async () => {
    const bench = openWorkbench();
    bench.pull(7, 'one', chain);
    await bench.event('opened', 7, 'one');
    const queued = bench.queues.take();
    if (queued?.queue !== 'control') throw new Error('no intake');
    await handleDeadStep(bench.world(), queued.message);
    await bench.sweep();
    expect(bench.memory.items().filter((item) => item['item'] === 'run')).toEqual([]);
    expect(bench.logged).toContainEqual(expect.objectContaining({ level: 'error', message: 'inbound event was dead-lettered' }));
  });

  test('ends the run the second time (I11)', async () => {
    const bench = openWorkbench();
    bench.memory.faults.fail((call) => call.op === 'write' && call.key.sk === 'HEAD' && 'set' in call.change, new Error('this head cannot be written'), 1_000);
    bench.pull(7, 'one', chain);
    const id = await bench.event('opened', 7, 'one');
    await bench.quiet();
    expect(await bench.run(id)).toMatchObject({ phase: 'done', outcome: 'failed' });
    bench.memory.faults.clear();
    expect((await bench.release(7, 'two', chain)).outcome).toBe('complete');
    expect(disagreements(bench)).toEqual([]);
  });
});
