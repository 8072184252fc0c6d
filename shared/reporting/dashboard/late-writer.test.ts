import { expect, test } from 'vitest';
import type { Harness } from '../../../test/support/harness/harness.ts';
import { bodyNow, edited, harnessWithDashboard, issueNow, pushed, selecting } from './dashboard.fixture.ts';

const plan = [{ id: 'a', things: { x: '1' } }];

/** Stalls one call past the function timeout while the scenario runs, then completes it. */
async function late(harness: Harness, call: string, scenario: () => Promise<void>): Promise<void> {
  harness.fates.plan(0, 'frozen', (name) => name === call);
  const still = harness.fates.frozen();
  const first = scenario();
  await still;
  await harness.sweep();
  await harness.sweep();
  const written = bodyNow(harness);
  harness.fates.thaw();
  await first;
  await harness.quiet();
  await harness.sweep();
  expect(issueNow(harness).dirty).toBeUndefined();
  expect(bodyNow(harness)).toBe(written);
}

const open = (harness: Harness) =>
  harness.code.issues.kept.filter(({ open, gone }) => open && !gone).map(({ number }) => number);

test.each(['table.list', 'issues.write'])('a writer stalled at %s does not leave an outdated body', async (call) => {
  const harness = harnessWithDashboard();
  harness.code.people.set('mona', 'write');
  await pushed(harness, 'one', plan);
  const look = async () => {
    await edited(harness, 'mona', selecting('rescan'));
    await harness.quiet();
  };
  await late(harness, call, look);
});

test('if two writers create an issue, the second issue is closed', async () => {
  const harness = harnessWithDashboard();
  await late(harness, 'issues.create', () => pushed(harness, 'one', plan));
  expect(open(harness)).toEqual([issueNow(harness).number]);
});
