import { expect, it } from 'vitest';
import { registry } from '../../../test/simulation/crash/scenarios/redeploy.ts';
import { damageCiphertexts } from '../../../test/support/faults/damage.ts';
import { createHarness, type Harness, scopeOf } from '../../../test/support/harness/harness.ts';
import { things as thingsOp } from '../../../test/support/ports/example-op.ts';
import { stackKeys } from '../../../test/support/ports/test-keys.ts';
import { createRegistry } from '../../adapters/registry.ts';
import { LockkeeperError } from '../../errors/error.ts';
import type { Entry } from '../../model/ledger/entry.ts';
import { withinSize } from '../../model/ledger/previous-value.ts';
import type { Op } from '../../model/op/op.ts';
import type { RunReport } from '../../model/run/report.ts';
import { reportOfJson } from '../../model/run/report-codec.ts';
import type { Run } from '../../model/run/run.ts';
import { readPlan } from '../../plan/read/read.ts';
import { present } from '../../ports/table.ts';
import { encryptionKey } from '../../secrets/keys.ts';
import { readLedgerLine } from '../../store/ledger/ledger-line.ts';
import { undoRun } from '../../store/runs/undo.ts';

const release = (harness: Harness, commit: string, things: object): Promise<Run> =>
  harness.release(7, commit, [{ id: 'app', things }]);

async function undo(harness: Harness, run: Run): Promise<RunReport> {
  const id = await undoRun(harness.world(), run, { restore: true });
  await harness.quiet();
  return reportOfJson(harness.bucket.bodies((await harness.run(id)).progress.report ?? '').at(-1) ?? '');
}

it('names a value that a later run changed, and redeploys the latest commit', async () => {
  const harness = createHarness('installation', { registry });
  await release(harness, 'one', { a: '1', b: '1' });
  const second = await release(harness, 'two', { a: '2', b: '2' });
  const third = await release(harness, 'three', { a: '3', b: '2' });
  expect((await undo(harness, second)).notUndone).toEqual([`thing a (changed by run ${third.id.slice(0, 12)})`]);
  expect(harness.provider.builds.at(-1)).toEqual({ sha: third.commit, values: { a: '3', b: '1' } });
});

it('undoes two updates newest first, and a repeated undo changes nothing', async () => {
  const harness = createHarness();
  await release(harness, 'one', { a: '1' });
  const second = await release(harness, 'two', { a: '2' });
  await undo(harness, await release(harness, 'three', { a: '3' }));
  expect(harness.provider.names()).toEqual(['a=2']);
  await undo(harness, second);
  expect(await undo(harness, second)).toMatchObject({ status: 'complete', lines: [], notUndone: [] });
  expect(harness.provider.names()).toEqual(['a=1']);
});

it('leaves an outside edit that a later plan took on', async () => {
  const harness = createHarness();
  await release(harness, 'one', { a: '1' });
  const second = await release(harness, 'two', { a: '2' });
  harness.provider.edit('a', 'hotfix');
  await release(harness, 'three', { a: 'hotfix' });
  expect((await undo(harness, second)).notUndone).toEqual(['thing a']);
  expect(harness.provider.names()).toEqual(['a=hotfix']);
});

it('does not point a value back at a resource that the run recreated', async () => {
  const harness = createHarness();
  await harness.release(7, 'one', [
    { id: 'db', things: { db: '1' } },
    { id: 'app', things: { url: { from: 'db.id' } } },
  ]);
  const id = await harness.command({
    commit: 'one',
    scope: 'pr-7',
    branch: 'feat-7',
    pullRequest: 7,
    options: { busy: 'fail', recreate: ['db'] },
  });
  await harness.quiet();
  const recreated = harness.provider.names();
  expect((await undo(harness, await harness.run(id))).lines[0]?.notes?.['unrestored']).toContain(
    'an output of line db',
  );
  expect(harness.provider.names()).toEqual(recreated);
});

it('keeps a previous value encrypted in the ledger and out of receipts (I1) [SEC-32]', async () => {
  const harness = createHarness();
  await release(harness, 'one', { a: 'the old value' });
  const {
    progress: { report = '' },
  } = await release(harness, 'two', { a: '2' });
  const line = await readLedgerLine(harness.memory.table, scopeOf(7), 'app');
  expect(line?.entries[0]?.previous?.sealed).toMatch(/^lk1\./);
  expect(JSON.stringify(line)).not.toContain('the old value');
  expect(harness.bucket.bodies(report)).toEqual([expect.not.stringContaining('lk1.')]);
});

it('gives up previous values that do not fit into the ledger item', async () => {
  const harness = createHarness();
  await release(harness, 'one', { a: 'x'.repeat(5000) });
  await release(harness, 'two', { a: '2' });
  const entries = (await readLedgerLine(harness.memory.table, scopeOf(7), 'app'))?.entries ?? [];
  expect(withinSize(entries, 10_000)).toEqual(entries);
  expect(JSON.stringify(withinSize(entries, 2000)).length).toBeLessThan(2000);
  expect(withinSize(entries, 100)).toEqual([{ ...entries[0], previous: undefined, literals: undefined }]);
});

it.each(['restor', 'true', '[restore]'])('refuses `rollback: %s` and names the choices', (value) => {
  const { problems } = readPlan(`version: 1\nrollback: ${value}\nchanges: []\n`, 'release.plan.yaml', registry);
  expect(problems).toMatchObject([
    { code: 'PLAN_INVALID', message: expect.stringMatching(/remove.*restore/), at: { line: 2 } },
  ]);
});

it('leaves a value whose stored copy is damaged, and says so', async () => {
  const harness = createHarness();
  await release(harness, 'one', { a: '1' });
  const second = await release(harness, 'two', { a: '2' });
  await damageCiphertexts(harness.memory);
  expect((await undo(harness, second)).lines[0]?.notes?.['unrestored']).toContain('previous value is damaged');
  expect(harness.provider.names()).toEqual(['a=2']);
});

it('leaves a value whose stored copy has a key that is lost, and says so', async () => {
  let keys = stackKeys;
  const harness = createHarness('installation', { overridePorts: () => ({ keys }) });
  await release(harness, 'one', { a: '1' });
  const second = await release(harness, 'two', { a: '2' });
  const next = encryptionKey('another sealing key that is long enough', () => Buffer.alloc(12));
  keys = { ...keys, sealing: { ...next, retired: [keys.sealing.id] } };
  expect((await undo(harness, second)).lines[0]?.notes?.['unrestored']).toContain('key of its previous value is lost');
  expect(harness.provider.names()).toEqual(['a=2']);
});

it('leaves a value that an earlier version updated without keeping the previous one', async () => {
  const harness = createHarness();
  await release(harness, 'one', { a: '1' });
  const second = await release(harness, 'two', { a: '2' });
  for (const item of harness.memory.items(({ sk }) => sk === 'LEDGER#app')) {
    const entries = (item['entries'] as Entry[]).map(({ previous: _previous, ...entry }) => entry);
    await harness.memory.table.write(item, { set: { entries } }, present);
  }
  expect((await undo(harness, second)).lines[0]?.notes?.['unrestored']).toContain('previous value was not kept');
  expect(harness.provider.names()).toEqual(['a=2']);
});

it('leaves a value whose claim another scope holds', async () => {
  const harness = createHarness();
  await release(harness, 'one', { a: '1' });
  const second = await release(harness, 'two', { a: '2' });
  for (const claim of harness.memory.items(({ sk }) => sk === 'CLAIM'))
    await harness.memory.table.write(claim, { set: { scope: scopeOf(8) } }, present);
  expect((await undo(harness, second)).lines[0]?.notes?.['unrestored']).toContain('another line manages it now');
  expect(harness.provider.names()).toEqual(['a=2']);
});

it('fails if the provider accepts the previous value but keeps the new one', async () => {
  const ignoring = createRegistry([{ ...(thingsOp as Op), restore: async () => undefined }]);
  const harness = createHarness('installation', { registry: ignoring });
  await release(harness, 'one', { a: '1' });
  const { status, lines } = await undo(harness, await release(harness, 'two', { a: '2' }));
  expect([status, lines[0]?.notes?.['restored']]).toEqual(['failed', undefined]);
  expect(lines[0]?.problem?.message).toContain('accepted the previous value but does not show it');
});

it('builds nothing from values that are only partly restored, and redeploys after the next undo', async () => {
  const harness = createHarness('installation', { registry });
  const { provider } = harness;
  await release(harness, 'one', { a: '1', b: '1' });
  const second = await release(harness, 'two', { a: '2', b: '2' });
  const built = provider.builds.length;
  provider.faults.fail(
    ({ method, name }) => method === 'PATCH' && name === 'a',
    new LockkeeperError({ code: 'PROVIDER_INVALID', message: 'refused' }),
  );
  expect((await undo(harness, second)).lines[0]?.notes?.['redeploy']).toBe('due: the next run deploys it');
  expect([provider.names(), provider.builds.length]).toEqual([['a=2', 'b=1'], built]);
  await undo(harness, second);
  expect(provider.builds.slice(built)).toMatchObject([{ values: { a: '1', b: '1' } }]);
});

it('restores the values of a run whose receipt is damaged', async () => {
  const harness = createHarness();
  await release(harness, 'one', { a: '1' });
  const second = await release(harness, 'two', { a: '2' });
  await release(harness, 'three', { a: '2', b: '1' });
  harness.bucket.plant(second.progress.report ?? '', 'not JSON');
  expect(await undo(harness, second)).toMatchObject({ status: 'complete', notUndone: [] });
  expect(harness.provider.names()).toEqual(['a=1', 'b=1']);
});
