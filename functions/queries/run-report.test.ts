import { expect, it } from 'vitest';
import { setFreeze } from '../../shared/approvals/set-freeze.ts';
import { policyOf } from '../../shared/policy/policy.ts';
import { createHarness, repository } from '../../test/support/harness/harness.ts';
import { loadRunReport } from './run-report.ts';

it('reports the current freeze, even if the run’s copy is out of date', async () => {
  const harness = createHarness();
  harness.pull(7, 'one', [{ id: 'a', things: { x: '1' } }]);
  const id = await harness.command({ commit: 'one', environment: 'production', scope: 'main' });
  await harness.quiet();
  const run = await harness.run(id);
  expect(run).toMatchObject({ phase: 'awaiting' });
  expect(run.approval.freeze).toBeUndefined();

  const world = harness.world();
  const about = { policy: policyOf(), repository, environment: 'production' };
  const word = {
    by: { name: 'kim', through: 'machine' as const },
    start: 'freeze',
    at: new Date(harness.clock.now()).toISOString(),
  };
  await setFreeze(world, about, { until: '2h', reason: 'year end' }, word);
  expect((await loadRunReport(world, run)).frozen).toMatchObject({ environment: 'production', reason: 'year end' });

  await harness.quiet();
  const stored = await harness.run(id);
  expect(stored.approval.freeze).toBeDefined();
  await setFreeze(world, about, 'thaw', { ...word, start: 'unfreeze' });
  expect((await loadRunReport(world, stored)).frozen).toBeUndefined();
});
