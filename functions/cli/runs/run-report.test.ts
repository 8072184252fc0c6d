import { expect, it } from 'vitest';
import { setFreeze } from '../../../shared/approvals/set-freeze.ts';
import { policyOf } from '../../../shared/policy/policy.ts';
import { openWorkbench, repository } from '../../../test/support/ports/workbench.ts';
import { loadRunReport } from './run-report.ts';

it('reports the current freeze, even if the run’s copy is out of date', async () => {
  const bench = openWorkbench();
  bench.pull(7, 'one', [{ id: 'a', things: { x: '1' } }]);
  const id = await bench.command({ commit: 'one', environment: 'production', scope: 'main' });
  await bench.quiet();
  const run = await bench.run(id);
  expect(run).toMatchObject({ phase: 'awaiting' });
  expect(run.frozen).toBeUndefined();

  const world = bench.world();
  const about = { policy: policyOf(), repository, environment: 'production' };
  const word = { by: { name: 'kim', through: 'machine' as const }, start: 'freeze', at: new Date(bench.clock.now()).toISOString() };
  await setFreeze(world, about, { until: '2h', reason: 'year end' }, word);
  expect((await loadRunReport(world, run)).frozen).toMatchObject({ environment: 'production', reason: 'year end' });

  await bench.quiet();
  const told = await bench.run(id);
  expect(told.frozen).toBeDefined();
  await setFreeze(world, about, 'thaw', { ...word, start: 'unfreeze' });
  expect((await loadRunReport(world, told)).frozen).toBeUndefined();
});
