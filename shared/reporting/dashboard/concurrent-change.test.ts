import { expect, test } from 'vitest';
import { repository } from '../../../test/support/harness/harness.ts';
import { markDashboardDirty } from '../../store/dashboard/issue-item.ts';
import { harnessWithDashboard, pushed, requestsNow, selecting, theIssue } from './dashboard.fixture.ts';

test('a change made just before an update clears the dirty flag gets another update [MUT-37]', async () => {
  const harness = harnessWithDashboard();
  await pushed(harness, 'one', [{ id: 'a', things: { x: '1' } }]);
  await markDashboardDirty(harness.world(), repository);
  harness.memory.faults.before(
    (call) => /"remove":\[[^\]]*"dirty"/.test(JSON.stringify(call)),
    async () => {
      harness.code.issues.edit(theIssue(harness).number, 'kim', selecting('rescan'));
      await markDashboardDirty(harness.world(), repository);
    },
  );
  await harness.quiet();
  expect(requestsNow(harness)).toMatchObject([{ box: 'rescan', by: { login: 'kim' } }]);
});
