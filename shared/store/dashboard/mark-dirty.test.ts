import { expect, test } from 'vitest';
import { repository } from '../../../test/support/harness/harness.ts';
import { harnessWithDashboard, issueNow, pushed } from '../../reporting/dashboard/dashboard.fixture.ts';
import { markDashboardDirty } from './issue-item.ts';

test('a mark set while the previous one is cleared still triggers a write', async () => {
  const harness = harnessWithDashboard();
  await pushed(harness, 'one', [{ id: 'a', things: { x: '1' } }]);
  await markDashboardDirty(harness.world(), repository);
  harness.fates.plan(0, 'frozen', (name) => name === 'table.write');
  const still = harness.fates.frozen();
  const second = markDashboardDirty(harness.world(), repository);
  await still;
  await harness.quiet();
  expect(issueNow(harness).dirty).toBeUndefined();
  harness.fates.thaw();
  await second;
  await harness.quiet();
  expect(issueNow(harness).dirty).toBeUndefined();
});

test('several marks send one message', async () => {
  const harness = harnessWithDashboard();
  await pushed(harness, 'one', [{ id: 'a', things: { x: '1' } }]);
  for (let times = 0; times < 3; times += 1) await markDashboardDirty(harness.world(), repository);
  expect(harness.queues.waiting()).toHaveLength(1);
});
