import { expect, it } from 'vitest';
import { registry } from '../../../test/simulation/crash/stories/redeploy.ts';
import { openWorkbench, scopeOf, type Workbench } from '../../../test/support/ports/workbench.ts';
import { withinSize } from '../../model/ledger/previous-value.ts';
import type { RunReport } from '../../model/run/report.ts';
import type { Run } from '../../model/run/run.ts';
import { readPlan } from '../../plan/read.ts';
import { readLedgerLine } from '../../store/ledger/ledger-line.ts';
import { undoRun } from '../../store/runs/undo.ts';

const release = (bench: Workbench, commit: string, things: object): Promise<Run> => bench.release(7, commit, [{ id: 'app', things }]);

async function undo(bench: Workbench, run: Run): Promise<RunReport> {
  const id = await undoRun(bench.world(), run, { restore: true });
  await bench.quiet();
  return JSON.parse(bench.bucket.bodies((await bench.run(id)).report ?? '').at(-1) ?? '') as RunReport;
}

it('names a value that a later run changed, and redeploys the latest commit', async () => {
  const bench = openWorkbench('embedded', { registry });
  await release(bench, 'one', { a: '1', b: '1' });
  const second = await release(bench, 'two', { a: '2', b: '2' });
  const third = await release(bench, 'three', { a: '3', b: '2' });
  expect((await undo(bench, second)).notUndone).toEqual([`thing a (changed by run ${third.id.slice(0, 12)})`]);
  expect(bench.provider.builds.at(-1)).toEqual({ sha: third.commit, values: { a: '3', b: '1' } });
});

it('undoes two updates newest first, and a repeated undo changes nothing', async () => {
  const bench = openWorkbench();
  await release(bench, 'one', { a: '1' });
  const second = await release(bench, 'two', { a: '2' });
  await undo(bench, await release(bench, 'three', { a: '3' }));
  expect(bench.provider.names()).toEqual(['a=2']);
  await undo(bench, second);
  expect(await undo(bench, second)).toMatchObject({ status: 'complete', lines: [], notUndone: [] });
  expect(bench.provider.names()).toEqual(['a=1']);
});

it('leaves an outside edit that a later plan took on', async () => {
  const bench = openWorkbench();
  await release(bench, 'one', { a: '1' });
  const second = await release(bench, 'two', { a: '2' });
  bench.provider.edit('a', 'hotfix');
  await release(bench, 'three', { a: 'hotfix' });
  expect((await undo(bench, second)).notUndone).toEqual(['thing a']);
  expect(bench.provider.names()).toEqual(['a=hotfix']);
});

it('does not point a value back at a resource that the run recreated', async () => {
  const bench = openWorkbench();
  await bench.release(7, 'one', [
    { id: 'db', things: { db: '1' } },
    { id: 'app', things: { url: { from: 'db.id' } } },
  ]);
  const id = await bench.command({ commit: 'one', scope: 'pr-7', branch: 'feat-7', pullRequest: 7, options: { busy: 'fail', recreate: ['db'] } });
  await bench.quiet();
  const recreated = bench.provider.names();
  expect((await undo(bench, await bench.run(id))).lines[0]?.notes?.['unrestored']).toContain('an output of line db');
  expect(bench.provider.names()).toEqual(recreated);
});

it('keeps a previous value encrypted in the ledger and out of receipts (I1) [SEC-32]', async () => {
  const bench = openWorkbench();
  await release(bench, 'one', { a: 'the old value' });
  const { report = '' } = await release(bench, 'two', { a: '2' });
  const line = await readLedgerLine(bench.memory.table, scopeOf(7), 'app');
  expect(line?.entries[0]?.previous?.sealed).toMatch(/^lk1\./);
  expect(JSON.stringify(line)).not.toContain('the old value');
  expect(bench.bucket.bodies(report)).toEqual([expect.not.stringContaining('lk1.')]);
});

it('gives up previous values that do not fit into the ledger item', async () => {
  const bench = openWorkbench();
  await release(bench, 'one', { a: 'x'.repeat(5000) });
  await release(bench, 'two', { a: '2' });
  const entries = (await readLedgerLine(bench.memory.table, scopeOf(7), 'app'))?.entries ?? [];
  expect(withinSize(entries, 10_000)).toEqual(entries);
  expect(JSON.stringify(withinSize(entries, 2000)).length).toBeLessThan(2000);
  expect(withinSize(entries, 100)).toEqual([{ ...entries[0], previous: undefined }]);
});

it.each(['restor', 'true', '[restore]'])('refuses `rollback: %s` and names the choices', (value) => {
  const { problems } = readPlan(`version: 1\nrollback: ${value}\nchanges: []\n`, 'release.plan.yaml', registry);
  expect(problems).toMatchObject([{ code: 'PLAN_INVALID', message: expect.stringMatching(/remove.*restore/), at: { line: 2 } }]);
});
