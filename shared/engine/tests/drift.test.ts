import { describe, expect, test } from 'vitest';
import { createHarness, type Harness, scopeOf } from '../../../test/support/harness/harness.ts';
import { consistencyViolations } from '../../../test/support/invariants/consistency.ts';
import { codedError } from '../../errors/error.ts';
import { entryCodec } from '../../model/ledger/codec.ts';
import { present } from '../../ports/table.ts';
import { readLedgerLine } from '../../store/ledger/ledger-line.ts';
import { ledgerKey } from '../../table/keys.ts';

const lines = (value = '1') => [{ id: 'a', things: { x: value } }];

async function command(harness: Harness, commit: string, more: object = {}) {
  const id = await harness.command({ commit, scope: 'pr-7', branch: 'feat-7', pullRequest: 7, ...more });
  await harness.quiet();
  return harness.run(id);
}
const isRead = ({ method }: { method: string }) => method === 'GET';
const entry = async (harness: Harness, line = 'a') =>
  (await readLedgerLine(harness.memory.table, scopeOf(7), line))?.entries[0];

describe('a resource changed outside Lockkeeper', () => {
  test('is refused with DRIFT_CHANGED and left as it is', async () => {
    const harness = createHarness();
    await harness.release(7, 'one', lines());
    harness.provider.edit('x', 'by hand');
    const run = await harness.release(7, 'two', lines('2'));
    const report = await harness.report(run.id);
    expect(report.lines[0]).toMatchObject({ status: 'blocked', problem: { code: 'DRIFT_CHANGED' } });
    expect(report.drift).toMatchObject([{ kind: 'changed', line: 'a', resource: { key: 'thing:x' } }]);
    expect(harness.provider.names()).toEqual(['x=by hand']);
    expect(consistencyViolations(harness)).toEqual([]);
  });

  test('is reported by a plan', async () => {
    const harness = createHarness();
    await harness.release(7, 'one', lines());
    harness.provider.edit('x', 'by hand');
    const run = await command(harness, 'one', { intent: 'plan' });
    expect((await harness.report(run.id)).lines[0]).toMatchObject({
      status: 'blocked',
      problem: { code: 'DRIFT_CHANGED' },
    });
  });

  test('is overwritten by --reconcile, with a note', async () => {
    const harness = createHarness();
    await harness.release(7, 'one', lines());
    harness.provider.edit('x', 'by hand');
    const run = await command(harness, 'one', { options: { busy: 'fail', reconcile: true } });
    expect(run.outcome).toBe('complete');
    expect((await harness.report(run.id)).lines[0]?.notes).toEqual({ reconciled: 'true' });
    expect(harness.provider.names()).toEqual(['x=1']);
  });

  test.each([
    ['not reverted', ({ provider }: Harness) => provider.faults.before(isRead, () => provider.edit('x', 'by hand'))],
    ['not read again', ({ provider }: Harness) => provider.faults.fail(isRead, codedError('PROVIDER_AUTH', 'no'))],
  ])('is noted as "%s" if the read after --reconcile does not show the planned value', async (note, afterWrite) => {
    const harness = createHarness();
    await harness.release(7, 'one', lines());
    harness.provider.edit('x', 'by hand');
    harness.provider.faults.before(
      ({ method }) => method === 'PATCH',
      () => afterWrite(harness),
    );
    const run = await command(harness, 'one', { options: { busy: 'fail', reconcile: true } });
    expect(run.outcome).toBe('complete');
    expect((await harness.report(run.id)).lines[0]?.notes?.[note]).toContain('x');
  });

  test('is accepted silently if it now matches the plan', async () => {
    const harness = createHarness();
    await harness.release(7, 'one', lines());
    harness.provider.edit('x', '2');
    const writes = harness.provider.writes.length;
    const run = await harness.release(7, 'two', lines('2'));
    expect(await harness.statuses(run.id)).toEqual({ a: 'unchanged' });
    expect((await harness.report(run.id)).drift).toEqual([]);
    expect(harness.provider.writes.length).toBe(writes);
    expect((await harness.release(7, 'three', lines('3'))).outcome).toBe('complete');
  });
});

describe('a resource recreated outside Lockkeeper', () => {
  test('is refused', async () => {
    const harness = createHarness();
    await harness.release(7, 'one', lines());
    harness.provider.remove('x');
    harness.provider.edit('x', 'other');
    const run = await harness.release(7, 'two', lines('2'));
    expect((await harness.report(run.id)).drift).toMatchObject([{ kind: 'changed', replaced: true }]);
    expect(run.outcome).toBe('failed');
  });

  test('is adopted by a reconcile, so a destroy restores it', async () => {
    const harness = createHarness();
    await harness.release(7, 'one', lines());
    harness.provider.remove('x');
    harness.provider.edit('x', 'other');
    await command(harness, 'one', { options: { busy: 'fail', reconcile: true } });
    expect(harness.provider.names()).toEqual(['x=1']);
    expect(await entry(harness)).toMatchObject({ createdBy: 'adopted' });
    await harness.close(7, 'one');
    expect(harness.provider.names()).toEqual(['x=other']);
  });
});

describe('a resource that is gone', () => {
  test('is created again, and reported as missing', async () => {
    const harness = createHarness();
    await harness.release(7, 'one', lines());
    harness.provider.remove('x');
    const run = await harness.release(7, 'two', lines());
    expect((await harness.report(run.id)).drift).toMatchObject([{ kind: 'missing' }]);
    expect(harness.provider.names()).toEqual(['x=1']);
    expect(consistencyViolations(harness)).toEqual([]);
  });
});

describe('an unmanaged resource', () => {
  test('is adopted if it matches the plan', async () => {
    const harness = createHarness();
    harness.provider.edit('x', '1');
    const run = await harness.release(7, 'one', lines());
    expect(await harness.statuses(run.id)).toEqual({ a: 'unchanged' });
    expect(await entry(harness)).toMatchObject({ createdBy: 'adopted', id: harness.provider.find('x')?.id });
    expect(harness.provider.writes).toEqual([]);
  });

  test('is refused with ADOPT_REQUIRED where the line would change it (I5)', async () => {
    const harness = createHarness();
    harness.provider.edit('x', 'theirs');
    const run = await harness.release(7, 'one', lines());
    expect((await harness.report(run.id)).lines[0]?.problem?.code).toBe('ADOPT_REQUIRED');
    expect(harness.provider.names()).toEqual(['x=theirs']);
  });

  test('not even --reconcile touches it', async () => {
    const harness = createHarness();
    await harness.release(7, 'one', [{ id: 'b', things: { b: '1' } }]);
    harness.provider.edit('x', 'theirs');
    harness.pull(7, 'two', lines());
    const run = await command(harness, 'two', { options: { busy: 'fail', reconcile: true } });
    expect(run.outcome).toBe('failed');
    expect(harness.provider.find('x')?.value).toBe('theirs');
  });

  test('is listed as unmanaged by a plan, and what other scopes own is not', async () => {
    const harness = createHarness();
    harness.provider.edit('stranger', '1');
    await harness.release(8, 'eight', [{ id: 'o', things: { others: '1' } }]);
    await harness.release(7, 'one', lines());
    const run = await command(harness, 'one', { intent: 'plan' });
    expect((await harness.report(run.id)).drift).toMatchObject([
      { kind: 'unmanaged', resource: { key: 'thing:stranger' } },
    ]);
  });

  test('is listed up to the limit, also behind many that other scopes own', async () => {
    const harness = createHarness();
    const names = (prefix: string): string[] => Array.from({ length: 25 }, (_, index) => `${prefix}${index + 10}`);
    await harness.release(8, 'eight', [{ id: 'o', things: Object.fromEntries(names('o').map((one) => [one, '1'])) }]);
    for (const name of names('s')) harness.provider.edit(name, '1');
    await harness.release(7, 'one', lines());
    const run = await command(harness, 'one', { intent: 'plan' });
    const listed = names('thing:s').slice(0, 20);
    expect((await harness.report(run.id)).drift).toMatchObject(listed.map((key) => ({ resource: { key } })));
  });
});

test('a fingerprint under an unknown key stops the run', async () => {
  const harness = createHarness();
  await harness.release(7, 'one', lines());
  const older = [entryCodec.encode({ ...(await entry(harness)), fingerprint: { key: 'older', mac: 'x' } })];
  await harness.memory.table.write(ledgerKey(scopeOf(7), 'a'), { set: { entries: older } }, present);
  expect(await harness.release(7, 'two', lines('2'))).toMatchObject({
    outcome: 'failed',
    progress: { problem: { code: 'KEY_CHANGED' } },
  });
  expect(harness.provider.names()).toEqual(['x=1']);
});
