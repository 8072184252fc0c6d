import { expect, it } from 'vitest';
import { registry } from '../../../test/simulation/crash/scenarios/redeploy.ts';
import { damageCiphertexts } from '../../../test/support/faults/damage.ts';
import { createHarness, type Harness, scopeOf } from '../../../test/support/harness/harness.ts';
import { withinSize } from '../../model/ledger/previous-value.ts';
import type { RunReport } from '../../model/run/report.ts';
import { reportOfJson } from '../../model/run/report-codec.ts';
import type { Run } from '../../model/run/run.ts';
import { readPlan } from '../../plan/read.ts';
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
