import { describe, expect, test } from 'vitest';
import { damageCiphertexts } from '../../../test/support/faults/damage.ts';
import { createHarness, type Harness, repository, scopeOf } from '../../../test/support/harness/harness.ts';
import { hintOf } from '../../advice/sentences.ts';
import type { Problem } from '../../errors/error.ts';
import type { Run } from '../../model/run/run.ts';
import type { RequestedApproval } from '../../model/run/run-approval.ts';
import { recordDecision } from '../../store/approvals/decision.ts';
import { readLedgerLine } from '../../store/ledger/ledger-line.ts';
import { recordOverrideForRun } from '../../store/overrides/adoption.ts';
import { overrideForLineCommand } from '../../store/overrides/line-command.ts';
import type { NewOverride } from '../../store/overrides/override.ts';
import { runIdOf } from '../../store/runs/create-run.ts';

const lines = (value = 'ours') => [{ id: 'a', things: { x: value } }];
const first = 'the first value';

/** Creates a resource by hand and runs `adopt` for line `a`. */
async function adoptExisting(
  harness: Harness,
  found = first,
  at = new Date(harness.clock.now()).toISOString(),
): Promise<Run> {
  harness.provider.edit('x', found);
  harness.pull(7, 'one', lines());
  const start = 'a command';
  const run = runIdOf(start, { plan: { name: 'main' }, environment: 'preview' });
  const by = { name: 'kim', through: 'github' } as const;
  await recordOverrideForRun(
    harness.world(),
    scopeOf(7),
    start,
    run,
    overrideForLineCommand({ verb: 'adopt', line: 'a' }, by, at) as NewOverride,
  );
  await harness.command({
    start,
    commit: 'one',
    scope: 'pr-7',
    branch: 'feat-7',
    pullRequest: 7,
    options: { busy: 'fail', adopt: 'a' },
  });
  await harness.quiet();
  return harness.run(run);
}

const entry = async (harness: Harness) => (await readLedgerLine(harness.memory.table, scopeOf(7), 'a'))?.entries[0];
const everything = (harness: Harness) =>
  JSON.stringify([
    harness.memory.items(),
    harness.bucket.keys().map((key) => harness.bucket.bodies(key)),
    harness.logged,
    [...harness.code.comments],
    [...harness.code.checks],
  ]);

async function approve(harness: Harness, run: Run): Promise<Run> {
  const { q, digest } = run.approval.request as RequestedApproval;
  await recordDecision(
    harness.world(),
    { q, digest, run: run.id },
    { verdict: 'approve', person: { name: 'kim', through: 'github' }, at: '2026-01-01T00:00:00.000Z' },
  );
  await harness.world().queues.control({ format: 1, run: run.id, group: repository.id });
  await harness.quiet();
  return harness.run(run.id);
}

async function production(harness: Harness, value = 'ours'): Promise<Run> {
  harness.pull(7, 'one', lines(value));
  const id = await harness.command({ commit: 'one', environment: 'production', scope: 'main' });
  await harness.quiet();
  return harness.run(id);
}

describe('an existing unmanaged resource', () => {
  test('is not overwritten without approval, and the error lists the options', async () => {
    const harness = createHarness();
    harness.provider.edit('x', first);
    const run = await harness.release(7, 'one', lines());
    const [line] = (await harness.report(run.id)).lines;
    expect(line).toMatchObject({
      status: 'blocked',
      problem: { code: 'ADOPT_REQUIRED', details: { line: 'a', key: 'thing:x', restorable: true } },
    });
    expect(hintOf(line?.problem as Problem)).toContain('`lockkeeper resource adopt a --pr 7`');
    expect(harness.provider.names()).toEqual([`x=${first}`]);
  });

  test('gets a warning if its value cannot be restored', async () => {
    const harness = createHarness();
    harness.provider.edit('x', 'hidden');
    const run = await harness.release(7, 'one', lines());
    expect((await harness.report(run.id)).lines[0]?.problem?.message).toContain('cannot be restored once overwritten');
  });

  test('is adopted once with an override', async () => {
    const harness = createHarness();
    const run = await adoptExisting(harness);
    expect(run.outcome).toBe('complete');
    expect((await harness.report(run.id)).lines[0]).toMatchObject({ status: 'applied', notes: { adopted: 'thing x' } });
    expect(await entry(harness)).toMatchObject({ createdBy: 'adopted', lift: { by: 'kim' }, updatedBy: run.id });
    harness.provider.edit('y', 'another');
    const next = await harness.release(7, 'two', [{ id: 'a', things: { x: 'ours', y: 'too' } }]);
    expect((await harness.report(next.id)).lines[0]).toMatchObject({
      status: 'blocked',
      problem: { code: 'ADOPT_REQUIRED' },
    });
  });

  test('is not adopted with a day-old override', async () => {
    const harness = createHarness();
    const late = await adoptExisting(harness, first, new Date(harness.clock.now() - 24 * 3_600_000).toISOString());
    expect((await harness.report(late.id)).lines[0]).toMatchObject({
      status: 'blocked',
      problem: { code: 'ADOPT_REQUIRED' },
    });
    expect(harness.provider.names()).toEqual([`x=${first}`]);
  });

  test('gets its original value back on destroy, even after several updates [MUT-20]', async () => {
    const harness = createHarness();
    await adoptExisting(harness);
    await harness.release(7, 'two', lines('ours again'));
    expect(harness.provider.names()).toEqual(['x=ours again']);
    const run = await harness.close(7, 'two');
    expect(harness.provider.names()).toEqual([`x=${first}`]);
    expect(await harness.report(run.id)).toMatchObject({
      status: 'complete',
      managed: 0,
      kept: ['thing x (original value restored)'],
    });
  });

  test('keeps and reports a later outside change on destroy [MUT-21]', async () => {
    const harness = createHarness();
    await adoptExisting(harness);
    harness.provider.edit('x', 'by hand');
    const run = await harness.close(7, 'one');
    expect(harness.provider.names()).toEqual(['x=by hand']);
    expect((await harness.report(run.id)).kept).toEqual(['thing x (changed outside Lockkeeper, left unchanged)']);
  });

  test('is left alone if recreated outside Lockkeeper, even with our value', async () => {
    const harness = createHarness();
    await adoptExisting(harness);
    harness.provider.remove('x');
    harness.provider.edit('x', 'ours');
    await harness.close(7, 'one');
    expect(harness.provider.names()).toEqual(['x=ours']);
  });

  test('stays managed if its stored original is damaged, until it is set by hand', async () => {
    const harness = createHarness();
    await adoptExisting(harness);
    await damageCiphertexts(harness.memory);
    const { lines, managed } = await harness.report((await harness.close(7, 'one')).id);
    expect([lines[0]?.problem, managed]).toMatchObject([
      { message: expect.stringMatching(/thing x .*ledger item is damaged/), hint: expect.stringContaining('by hand') },
      1,
    ]);
    harness.provider.edit('x', first);
    expect((await harness.close(7, 'one')).outcome).toBe('complete');
    expect(harness.provider.names()).toEqual([`x=${first}`]);
  });

  test('keeps our value, with a note, if the original was unreadable', async () => {
    const harness = createHarness();
    await adoptExisting(harness, 'hidden');
    const run = await harness.close(7, 'one');
    expect(harness.provider.names()).toEqual(['x=ours']);
    expect((await harness.report(run.id)).kept).toEqual(['thing x (original value could not be read, left unchanged)']);
  });

  test('adopted unchanged is captured at its first overwrite', async () => {
    const harness = createHarness();
    harness.provider.edit('x', first);
    await harness.release(7, 'one', [{ id: 'a', things: { x: { keep: true } } }]);
    expect(await entry(harness)).toMatchObject({ createdBy: 'adopted' });
    expect(await entry(harness)).not.toHaveProperty('original');
    await harness.release(7, 'two', [{ id: 'a', things: { x: 'ours' } }]);
    expect(harness.provider.names()).toEqual(['x=ours']);
    await harness.close(7, 'two');
    expect(harness.provider.names()).toEqual([`x=${first}`]);
  });

  test('keeps its original value on record as an orphan', async () => {
    const harness = createHarness();
    await adoptExisting(harness);
    await harness.release(7, 'two', []);
    expect(await entry(harness)).toMatchObject({ createdBy: 'adopted', orphan: true });
    await harness.close(7, 'two');
    expect(harness.provider.names()).toEqual([`x=${first}`]);
  });

  test('recreated outside and reconciled gets the outside value back on destroy', async () => {
    const harness = createHarness();
    await harness.release(7, 'one', lines());
    harness.provider.remove('x');
    harness.provider.edit('x', 'theirs');
    harness.clock.advance(1000);
    await harness.command({
      commit: 'one',
      scope: 'pr-7',
      branch: 'feat-7',
      pullRequest: 7,
      options: { busy: 'fail', reconcile: ['a'] },
    });
    await harness.quiet();
    expect(harness.provider.names()).toEqual(['x=ours']);
    await harness.close(7, 'one');
    expect(harness.provider.names()).toEqual(['x=theirs']);
  });
});

describe('an adopted resource', () => {
  test('has its original value stored only in encrypted form (I1) [SEC-31]', async () => {
    const harness = createHarness();
    const run = await adoptExisting(harness);
    expect((await entry(harness))?.original?.sealed).toMatch(/^lk1\./);
    const receipt = JSON.stringify(
      harness.bucket
        .keys()
        .filter((key) => key.includes('receipts/'))
        .map((key) => harness.bucket.bodies(key)),
    );
    expect(receipt).toContain((await entry(harness))?.original?.sealed);
    await harness.close(7, 'one');
    expect(run.outcome).toBe('complete');
    expect(everything(harness)).not.toContain(first);
  });
});

describe('adoption in a protected environment', () => {
  test('is shown in the plan and happens after approval', async () => {
    const harness = createHarness();
    harness.provider.edit('x', first);
    const run = await production(harness);
    expect(await harness.statuses(run.id)).toEqual({ a: 'adopt' });
    expect((await harness.lines(run.id))['a']?.result?.effects).toMatchObject([
      { action: 'adopt', paths: [{ path: 'value' }] },
    ]);
    expect(harness.provider.names()).toEqual([`x=${first}`]);
    expect((await approve(harness, run)).outcome).toBe('complete');
    expect(harness.provider.names()).toEqual(['x=ours']);
  });

  test('is also shown by a plan-only run', async () => {
    const harness = createHarness();
    harness.provider.edit('x', 'hidden');
    harness.pull(7, 'one', lines());
    const id = await harness.command({ commit: 'one', environment: 'production', scope: 'main', intent: 'plan' });
    await harness.quiet();
    const [line] = (await harness.report(id)).lines;
    expect(line).toMatchObject({
      status: 'adopt',
      notes: { adopts: expect.stringContaining('cannot be restored once overwritten') },
    });
  });

  test('stops if the value changes after approval (I7)', async () => {
    const harness = createHarness();
    harness.provider.edit('x', first);
    const run = await production(harness);
    harness.provider.edit('x', 'another first value');
    const again = await approve(harness, run);
    expect(again).toMatchObject({ phase: 'awaiting', approval: { request: { q: 2 } } });
    expect(harness.provider.names()).toEqual(['x=another first value']);
  });
});
