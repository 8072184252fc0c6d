import { expect } from 'vitest';
import { sweepFaults } from '../../../test/support/harness/fault-sweep.ts';
import type { Harness } from '../../../test/support/harness/harness.ts';
import { bodyNow, edited, enableDashboard, issueNow, pushed, requestsNow, selecting } from './dashboard.fixture.ts';

let before: string;

async function setUp(bench: Harness): Promise<void> {
  enableDashboard(bench);
  await pushed(bench, 'one', [{ id: 'a', things: { x: '1' } }]);
  before = bodyNow(bench);
}

/** An unauthorized user selects a checkbox and edits the text. The request must be refused once and the body restored. */
async function unauthorizedEdit(bench: Harness): Promise<void> {
  await edited(bench, 'kim', (body) => `${selecting('rescan')(body)}\r\nhello`);
  await bench.quiet();
  for (let times = 0; times < 6 && (issueNow(bench).dirty !== undefined || requestsNow(bench).some(({ state }) => state === 'asked')); times += 1)
    await bench.sweep();
  expect(requestsNow(bench)).toMatchObject([{ box: 'rescan', by: { login: 'kim' }, state: 'refused', told: true }]);
  expect(issueNow(bench).dirty).toBeUndefined();
  expect(bodyNow(bench).replace('no="1"', 'no="0"')).toBe(before);
  expect(bench.code.issues.kept).toHaveLength(1);
  const told = [...bench.code.comments].filter(([, body]) => body.includes('@kim'));
  expect(told).toHaveLength(1);
}

sweepFaults('taken in and the body rebuilt, wherever one fault falls (I10, I11)', { 'an edit of the dashboard': unauthorizedEdit }, { first: setUp });
