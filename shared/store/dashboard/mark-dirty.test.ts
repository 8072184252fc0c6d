import { expect, test } from 'vitest';
import { repository } from '../../../test/support/ports/workbench.ts';
import { benchWithBoard, issueNow, pushed } from '../../reporting/dashboard/dashboard-bench.fixture.ts';
import { markDashboardDirty } from './mark-dirty.ts';

test('a mark set while the previous one is cleared still triggers a write', async () => {
  const bench = benchWithBoard();
  await pushed(bench, 'one', [{ id: 'a', things: { x: '1' } }]);
  await markDashboardDirty(bench.world(), repository);
  bench.fates.plan(0, 'frozen', (name) => name === 'table.write');
  const still = bench.fates.frozen();
  const second = markDashboardDirty(bench.world(), repository);
  await still;
  await bench.quiet();
  expect(issueNow(bench).dirty).toBeUndefined();
  bench.fates.thaw();
  await second;
  await bench.quiet();
  expect(issueNow(bench).dirty).toBeUndefined();
});

test('several marks send one message', async () => {
  const bench = benchWithBoard();
  await pushed(bench, 'one', [{ id: 'a', things: { x: '1' } }]);
  for (let times = 0; times < 3; times += 1) await markDashboardDirty(bench.world(), repository);
  expect(bench.queues.waiting()).toHaveLength(1);
});
