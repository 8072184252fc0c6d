import { expect } from 'vitest';
import { sweepFaults } from '../../../test/support/harness/fault-sweep.ts';
import type { Harness } from '../../../test/support/harness/harness.ts';
import { bodyNow, edited, enableDashboard, issueNow, pushed, requestsNow, selecting } from './dashboard.fixture.ts';

let before: string;

async function setUp(harness: Harness): Promise<void> {
  enableDashboard(harness);
  await pushed(harness, 'one', [{ id: 'a', things: { x: '1' } }]);
  before = bodyNow(harness);
}

/** An unauthorized user selects a checkbox and edits the text. The request must be refused once and the body restored. */
async function unauthorizedEdit(harness: Harness): Promise<void> {
  await edited(harness, 'eve', (body) => `${selecting('rescan')(body)}\r\nhello`);
  await harness.quiet();
  for (
    let times = 0;
    times < 6 && (issueNow(harness).dirty !== undefined || requestsNow(harness).some(({ state }) => state === 'asked'));
    times += 1
  )
    await harness.sweep();
  expect(requestsNow(harness)).toMatchObject([
    { box: 'rescan', by: { login: 'eve' }, state: 'refused', notified: true },
  ]);
  expect(issueNow(harness).dirty).toBeUndefined();
  expect(bodyNow(harness).replace('no="1"', 'no="0"')).toBe(before);
  expect(harness.code.issues.kept).toHaveLength(1);
  const notices = [...harness.code.comments].filter(([, body]) => body.includes('@eve'));
  expect(notices).toHaveLength(1);
}

sweepFaults(
  'taken in and the body rebuilt, wherever one fault falls (I10, I11)',
  { 'an edit of the dashboard': unauthorizedEdit },
  { first: setUp },
);
