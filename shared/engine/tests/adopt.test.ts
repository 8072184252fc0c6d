import { describe, expect, test } from 'vitest';
import { openWorkbench, repository, scopeOf, type Workbench } from '../../../test/support/ports/workbench.ts';
import type { Run } from '../../model/run/run.ts';
import { recordDecision } from '../../store/approvals/decision.ts';
import { readLedgerLine } from '../../store/ledger/ledger-line.ts';
import { recordOverrideForRun } from '../../store/overrides/adoption.ts';
import { overrideForLineCommand } from '../../store/overrides/line-command.ts';
import type { NewOverride } from '../../store/overrides/override.ts';
import { runIdOf } from '../../store/runs/create-run.ts';

const lines = (value = 'ours') => [{ id: 'a', things: { x: value } }];
const first = 'the first value';

/** Creates a resource by hand and runs `adopt` for line `a`. */
async function lifted(bench: Workbench, found = first, at = new Date(bench.clock.now()).toISOString()): Promise<Run> {
  bench.provider.edit('x', found);
  bench.pull(7, 'one', lines());
  const start = 'a command';
  const run = runIdOf(start, { plan: { name: 'main' }, environment: 'preview' });
  const by = { name: 'kim', through: 'machine' } as const;
  await recordOverrideForRun(bench.world(), scopeOf(7), start, run, overrideForLineCommand({ verb: 'adopt', line: 'a' }, by, at) as NewOverride);
  await bench.command({ start, commit: 'one', scope: 'pr-7', branch: 'feat-7', pullRequest: 7, options: { busy: 'fail', adopt: 'a' } });
  await bench.quiet();
  return bench.run(run);
}

const entry = async (bench: Workbench) => (await readLedgerLine(bench.memory.table, scopeOf(7), 'a'))?.entries[0];
const everything = (bench: Workbench) =>
  JSON.stringify([
    bench.memory.items(),
    bench.bucket.keys().map((key) => bench.bucket.bodies(key)),
    bench.logged,
    [...bench.code.comments],
    [...bench.code.checks],
  ]);

async function approve(bench: Workbench, run: Run): Promise<Run> {
  const { q, digest } = run.question as NonNullable<Run['question']>;
  await recordDecision(
    bench.world(),
    { q, digest, run: run.id },
    { verdict: 'approve', person: { name: 'kim', through: 'machine' }, at: '2026-01-01T00:00:00.000Z' },
  );
  await bench.world().queues.control({ format: 1, run: run.id, group: repository.id });
  await bench.quiet();
  return bench.run(run.id);
}

async function production(bench: Workbench, value = 'ours'): Promise<Run> {
  bench.pull(7, 'one', lines(value));
  const id = await bench.command({ commit: 'one', environment: 'production', scope: 'main' });
  await bench.quiet();
  return bench.run(id);
}

describe('an existing unmanaged resource', () => {
  test('is not overwritten without approval, and the error lists the options', async () => {
    const bench = openWorkbench();
    bench.provider.edit('x', first);
    const run = await bench.release(7, 'one', lines());
    const [line] = (await bench.report(run.id)).lines;
    expect(line).toMatchObject({ status: 'blocked', problem: { code: 'ADOPT_REQUIRED', details: { line: 'a', key: 'thing:x', restorable: true } } });
    expect(line?.problem?.hint).toContain('`lockkeeper adopt a --pr 7`');
    expect(bench.provider.names()).toEqual([`x=${first}`]);
  });

  test('gets a warning if its value cannot be restored', async () => {
    const bench = openWorkbench();
    bench.provider.edit('x', 'hidden');
    const run = await bench.release(7, 'one', lines());
    expect((await bench.report(run.id)).lines[0]?.problem?.message).toContain('cannot be restored once overwritten');
  });

  test('is adopted once with an override', async () => {
    const bench = openWorkbench();
    const run = await lifted(bench);
    expect(run.outcome).toBe('complete');
    expect((await bench.report(run.id)).lines[0]).toMatchObject({ status: 'applied', notes: { adopted: 'thing x' } });
    expect(await entry(bench)).toMatchObject({ createdBy: 'adopted', lift: { by: 'kim' }, updatedBy: run.id });
    bench.provider.edit('y', 'another');
    const next = await bench.release(7, 'two', [{ id: 'a', things: { x: 'ours', y: 'too' } }]);
    expect((await bench.report(next.id)).lines[0]).toMatchObject({ status: 'blocked', problem: { code: 'ADOPT_REQUIRED' } });
  });

  test('is not adopted with a day-old override', async () => {
    const bench = openWorkbench();
    const late = await lifted(bench, first, new Date(bench.clock.now() - 24 * 3_600_000).toISOString());
    expect((await bench.report(late.id)).lines[0]).toMatchObject({ status: 'blocked', problem: { code: 'ADOPT_REQUIRED' } });
    expect(bench.provider.names()).toEqual([`x=${first}`]);
  });

  test('gets its original value back on destroy, even after several updates (R1.69) [MUT-20]', async () => {
    const bench = openWorkbench();
    await lifted(bench);
    await bench.release(7, 'two', lines('ours again'));
    expect(bench.provider.names()).toEqual(['x=ours again']);
    const run = await bench.close(7, 'two');
    expect(bench.provider.names()).toEqual([`x=${first}`]);
    expect(await bench.report(run.id)).toMatchObject({ status: 'complete', managed: 0, kept: ['thing x (original value restored)'] });
  });

  test('keeps and reports a later outside change on destroy [MUT-21]', async () => {
    const bench = openWorkbench();
    await lifted(bench);
    bench.provider.edit('x', 'by hand');
    const run = await bench.close(7, 'one');
    expect(bench.provider.names()).toEqual(['x=by hand']);
    expect((await bench.report(run.id)).kept).toEqual(['thing x (changed outside Lockkeeper, left unchanged)']);
  });

  test('is left alone if recreated outside Lockkeeper, even with our value', async () => {
    const bench = openWorkbench();
    await lifted(bench);
    bench.provider.remove('x');
    bench.provider.edit('x', 'ours');
    await bench.close(7, 'one');
    expect(bench.provider.names()).toEqual(['x=ours']);
  });

  test('keeps our value, with a note, if the original was unreadable', async () => {
    const bench = openWorkbench();
    await lifted(bench, 'hidden');
    const run = await bench.close(7, 'one');
    expect(bench.provider.names()).toEqual(['x=ours']);
    expect((await bench.report(run.id)).kept).toEqual(['thing x (original value could not be read, left unchanged)']);
  });

  test('adopted unchanged is captured at its first overwrite', async () => {
    const bench = openWorkbench();
    bench.provider.edit('x', first);
    await bench.release(7, 'one', [{ id: 'a', things: { x: { keep: true } } }]);
    expect(await entry(bench)).toMatchObject({ createdBy: 'adopted' });
    expect(await entry(bench)).not.toHaveProperty('original');
    await bench.release(7, 'two', [{ id: 'a', things: { x: 'ours' } }]);
    expect(bench.provider.names()).toEqual(['x=ours']);
    await bench.close(7, 'two');
    expect(bench.provider.names()).toEqual([`x=${first}`]);
  });

  test('keeps its original value on record as an orphan', async () => {
    const bench = openWorkbench();
    await lifted(bench);
    await bench.release(7, 'two', []);
    expect(await entry(bench)).toMatchObject({ createdBy: 'adopted', orphan: true });
    await bench.close(7, 'two');
    expect(bench.provider.names()).toEqual([`x=${first}`]);
  });

  test('recreated outside and reconciled gets the outside value back on destroy (R0.12)', async () => {
    const bench = openWorkbench();
    await bench.release(7, 'one', lines());
    bench.provider.remove('x');
    bench.provider.edit('x', 'theirs');
    bench.clock.advance(1000);
    await bench.command({ commit: 'one', scope: 'pr-7', branch: 'feat-7', pullRequest: 7, options: { busy: 'fail', reconcile: ['a'] } });
    await bench.quiet();
    expect(bench.provider.names()).toEqual(['x=ours']);
    await bench.close(7, 'one');
    expect(bench.provider.names()).toEqual(['x=theirs']);
  });
});

describe('an adopted resource', () => {
  test('has its original value stored only in encrypted form (I1) [SEC-31]', async () => {
    const bench = openWorkbench();
    const run = await lifted(bench);
    expect((await entry(bench))?.original?.sealed).toMatch(/^lk1\./);
    const receipt = JSON.stringify(
      bench.bucket
        .keys()
        .filter((key) => key.includes('receipts/'))
        .map((key) => bench.bucket.bodies(key)),
    );
    expect(receipt).toContain((await entry(bench))?.original?.sealed);
    await bench.close(7, 'one');
    expect(run.outcome).toBe('complete');
    expect(everything(bench)).not.toContain(first);
  });
});

describe('adoption in a protected environment', () => {
  test('is shown in the plan and happens after approval', async () => {
    const bench = openWorkbench();
    bench.provider.edit('x', first);
    const run = await production(bench);
    expect(await bench.statuses(run.id)).toEqual({ a: 'adopt' });
    expect((await bench.lines(run.id))['a']?.result?.effects).toMatchObject([{ action: 'adopt', paths: [{ path: 'value' }] }]);
    expect(bench.provider.names()).toEqual([`x=${first}`]);
    expect((await approve(bench, run)).outcome).toBe('complete');
    expect(bench.provider.names()).toEqual(['x=ours']);
  });

  test('is also shown by a plan-only run (R1.36)', async () => {
    const bench = openWorkbench();
    bench.provider.edit('x', 'hidden');
    bench.pull(7, 'one', lines());
    const id = await bench.command({ commit: 'one', environment: 'production', scope: 'main', intent: 'plan' });
    await bench.quiet();
    const [line] = (await bench.report(id)).lines;
    expect(line).toMatchObject({ status: 'adopt', notes: { adopts: expect.stringContaining('cannot be restored once overwritten') } });
  });

  test('stops if the value changes after approval (I7)', async () => {
    const bench = openWorkbench();
    bench.provider.edit('x', first);
    const run = await production(bench);
    bench.provider.edit('x', 'another first value');
    const again = await approve(bench, run);
    expect(again).toMatchObject({ phase: 'awaiting', question: { q: 2 } });
    expect(bench.provider.names()).toEqual(['x=another first value']);
  });
});
