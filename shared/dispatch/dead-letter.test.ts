import { describe, expect, test } from 'vitest';
import { createHarness, type Harness } from '../../test/support/harness/harness.ts';
import { consistencyViolations } from '../../test/support/invariants/consistency.ts';
import { exampleRegistry, things } from '../../test/support/ports/example-op.ts';
import type { Op } from '../model/op/op.ts';
import type { Run } from '../model/run/run.ts';
import { claimStep } from '../store/runs/run-store.ts';
import { handleDeadLine, handleDeadStep } from './dead-letter.ts';

const chain = [
  { id: 'a', things: { a: '1' } },
  { id: 'b', things: { b: { from: 'a.id' } } },
];

/** Makes every job for this line crash. */
const kills = (harness: Harness, phase: string, line: string) =>
  harness.memory.faults.fail(
    (call) =>
      call.op === 'write' &&
      call.key.sk === `LINE#${line}` &&
      'set' in call.change &&
      call.change.set?.['result'] !== undefined &&
      phaseOf(call.when) === phase,
    new Error('the function died'),
    5,
  );

const phaseOf = (when: unknown): string | undefined =>
  /"attribute":"phase","value":"([^"]+)"/.exec(JSON.stringify(when))?.[1];

/** Delivers until the run's phase is `phase`. */
async function until(harness: Harness, id: string, phase: string): Promise<Run> {
  for (;;) {
    const run = await harness.run(id).catch(() => undefined);
    if (run?.phase === phase) return run;
    const next = harness.queues.take();
    if (!next) throw new Error(`the run never came to ${phase}`);
    await harness.deliver(next);
  }
}

describe('a dead-lettered line (P1)', () => {
  test('fails the apply and triggers a rollback (I2, I11)', async () => {
    const harness = createHarness();
    kills(harness, 'applying', 'b');
    const run = await harness.release(7, 'one', chain);
    expect(run.outcome).toBe('failed');
    expect(await harness.statuses(run.id)).toEqual({ a: 'rolled_back', b: 'failed' });
    expect((await harness.report(run.id)).lines[1]?.problem?.code).toBe('INTERRUPTED');
    expect(harness.provider.names()).toEqual([]);
    expect(consistencyViolations(harness)).toEqual([]);
  });

  test('fails its rollback, and the run still ends', async () => {
    const harness = createHarness();
    harness.provider.edit('b', 'in the way');
    kills(harness, 'rolling-back', 'a');
    const run = await harness.release(7, 'one', chain);
    expect(run.outcome).toBe('failed');
    expect(await harness.statuses(run.id)).toEqual({ a: 'rollback_failed', b: 'blocked' });
  });

  test('fails a redeploy, which undoes nothing (P8)', async () => {
    const redeploy = { group: () => 'site', run: async () => true, outputs: async () => undefined };
    const op = { ...things, redeploy } as Op;
    const harness = createHarness(undefined, { registry: { ...exampleRegistry, find: () => op } });
    kills(harness, 'applying', 'redeploy%3A1');
    const run = await harness.release(7, 'one', [{ id: 'a', things: { a: '1' } }]);
    expect(run.outcome).toBe('failed');
    expect((await harness.report(run.id)).lines).toMatchObject([
      { status: 'applied', problem: { code: 'REDEPLOY_FAILED' } },
    ]);
    expect(harness.provider.names()).toEqual(['a=1']);
    expect(consistencyViolations(harness)).toEqual([]);
  });

  test('fails a destroy, which the sweep tries again until it is done (I8)', async () => {
    const harness = createHarness();
    await harness.release(7, 'one', chain);
    kills(harness, 'applying', 'a');
    const run = await harness.close(7, 'one');
    expect(run.outcome).toBe('failed');
    await harness.sweep();
    expect((await harness.run(run.id)).outcome).toBe('complete');
    expect(harness.provider.names()).toEqual([]);
    expect(consistencyViolations(harness)).toEqual([]);
  });

  test('is an error in planning, and blocks what needs it', async () => {
    const harness = createHarness();
    harness.memory.faults.fail(
      (call) =>
        call.op === 'write' &&
        call.key.sk === 'LINE#a' &&
        'set' in call.change &&
        call.change.set?.['result'] !== undefined,
      new Error('the function died'),
      5,
    );
    harness.pull(7, 'one', chain);
    const id = await harness.command({ commit: 'one', intent: 'plan' });
    await harness.quiet();
    expect(await harness.statuses(id)).toEqual({ a: 'error', b: 'blocked' });
    expect((await harness.run(id)).outcome).toBe('failed');
  });

  test('is left to the worker that holds its claim', async () => {
    const harness = createHarness();
    harness.pull(7, 'one', chain);
    const id = await harness.event('opened', 7, 'one');
    await until(harness, id, 'applying');
    const message = { format: 1 as const, run: id, round: 1, phase: 'applying' as const, line: 'a', group: '7101' };
    harness.provider.faults.before(
      (call) => call.method === 'POST',
      () => expect(handleDeadLine(harness.world(), message)).rejects.toMatchObject({ name: 'Again' }),
    );
    await harness.quiet();
    expect((await harness.run(id)).outcome).toBe('complete');
  });

  test('releases its dependents if it had already finished', async () => {
    const harness = createHarness();
    const run = await harness.release(7, 'one', chain);
    const items = harness.memory.items();
    await handleDeadLine(harness.world(), {
      format: 1,
      run: run.id,
      round: 1,
      phase: 'applying',
      line: 'a',
      group: '7101',
    });
    expect(harness.memory.items()).toEqual(items);
  });
});

describe('a dead-lettered control step (P1)', () => {
  const dies = (run: string) => ({ format: 1 as const, run, group: '7101' });

  test('during preparation fails the run without writes', async () => {
    const harness = createHarness();
    harness.pull(7, 'one', chain);
    const id = await harness.event('opened', 7, 'one');
    await until(harness, id, 'preparing');
    harness.queues.take();
    await handleDeadStep(harness.world(), dies(id));
    await harness.quiet();
    expect(await harness.run(id)).toMatchObject({
      phase: 'done',
      outcome: 'failed',
      progress: { stopping: { cause: 'died' } },
    });
    expect(harness.provider.writes).toEqual([]);
    expect(consistencyViolations(harness)).toEqual([]);
  });

  test('waits for running lines, then rolls back', async () => {
    const harness = createHarness();
    harness.pull(7, 'one', chain);
    const id = await harness.event('opened', 7, 'one');
    await until(harness, id, 'applying');
    const line = harness.queues.take('lines');
    if (!line) throw new Error('no line');
    await harness.deliver(line);
    await handleDeadStep(harness.world(), dies(id));
    await harness.quiet();
    expect(await harness.run(id)).toMatchObject({ phase: 'done', outcome: 'failed' });
    expect(harness.provider.writes.map((one) => `${one.method} ${one.name}`)).toEqual(['POST a', 'DELETE a']);
    expect(consistencyViolations(harness)).toEqual([]);
  });

  test('still rolls back when delivered twice (I2, I10)', async () => {
    const harness = createHarness();
    harness.provider.edit('b', 'in the way');
    harness.pull(7, 'one', chain);
    const id = await harness.event('opened', 7, 'one');
    await until(harness, id, 'applying');
    for (let line = harness.queues.take('lines'); line; line = harness.queues.take('lines'))
      await harness.deliver(line);
    await handleDeadStep(harness.world(), dies(id));
    await handleDeadStep(harness.world(), dies(id));
    await harness.quiet();
    expect(await harness.run(id)).toMatchObject({ phase: 'done', outcome: 'failed' });
    expect(harness.provider.names()).toEqual(['b=in the way']);
  });

  test.each([false, true])(
    'is left to the schedule after six hours (claimed the step before crashing: %s)',
    async (claimed) => {
      const harness = createHarness();
      harness.pull(7, 'one', chain);
      const id = await harness.event('opened', 7, 'one');
      await until(harness, id, 'applying');
      const requeued = [];
      for (const hours of [0, 5, 2]) {
        harness.clock.advance(hours * 3_600_000);
        while (harness.queues.take());
        if (claimed)
          await claimStep(
            { ...harness.world(), clock: { ...harness.clock, now: () => harness.clock.now() - 60_000 } },
            await harness.run(id),
          );
        await handleDeadStep(harness.world(), dies(id));
        requeued.push(harness.queues.waiting().length);
      }
      expect(requeued).toEqual([1, 1, 0]);
      await harness.sweep();
      expect(await harness.run(id)).toMatchObject({ phase: 'done', outcome: 'failed' });
    },
  );

  test('is ignored for a finished or waiting run', async () => {
    const harness = createHarness();
    const run = await harness.release(7, 'one', chain);
    const items = harness.memory.items();
    await handleDeadStep(harness.world(), dies(run.id));
    expect(harness.memory.items()).toEqual(items);
  });

  test('removes its inbound event from the sweep', async () => {
    const harness = createHarness();
    harness.pull(7, 'one', chain);
    await harness.event('opened', 7, 'one');
    const queued = harness.queues.take();
    if (queued?.queue !== 'control') throw new Error('no intake');
    await handleDeadStep(harness.world(), queued.message);
    await harness.sweep();
    expect(harness.memory.items().filter((item) => item['item'] === 'run')).toEqual([]);
    expect(harness.logged).toContainEqual(
      expect.objectContaining({ level: 'error', message: 'inbound event was dead-lettered' }),
    );
  });

  test('ends the run the second time (I11)', async () => {
    const harness = createHarness();
    harness.memory.faults.fail(
      (call) => call.op === 'write' && call.key.sk === 'HEAD' && 'set' in call.change,
      new Error('this head cannot be written'),
      1_000,
    );
    harness.pull(7, 'one', chain);
    const id = await harness.event('opened', 7, 'one');
    await harness.quiet();
    expect(await harness.run(id)).toMatchObject({ phase: 'done', outcome: 'failed' });
    harness.memory.faults.clear();
    expect((await harness.release(7, 'two', chain)).outcome).toBe('complete');
    expect(consistencyViolations(harness)).toEqual([]);
  });
});
