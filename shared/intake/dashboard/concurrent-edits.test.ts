import { expect, test } from 'vitest';
import { type Harness, repository } from '../../../test/support/harness/harness.ts';
import {
  bodyNow,
  boxesNow,
  edited,
  harnessWithDashboard,
  pushed,
  requestsNow,
  selecting,
  sendIssueEvent,
  theIssue,
} from '../../reporting/dashboard/dashboard.fixture.ts';
import { startScan } from '../../store/scans/start-scan.ts';

/** Sets up a row with drift. */
async function drifted(): Promise<Harness> {
  const harness = harnessWithDashboard('{drift: {enabled: true}}');
  harness.code.people.set('mona', 'write').set('kim', 'write').set('sam', 'read');
  await pushed(harness, 'one', [{ id: 'a', things: { x: '1' } }]);
  harness.provider.edit('x', 'by hand');
  harness.clock.advance(60_000);
  const commit = harness.code.tips.get('main') as string;
  const scan = { by: 'schedule', slot: 'first' } as const;
  await startScan(harness.world(), {
    repository,
    plan: { name: 'main', path: 'release.plan.yaml' },
    environment: 'staging',
    commit,
    scan,
  });
  await harness.quiet();
  return harness;
}

const comments = (harness: Harness): string => [...harness.code.comments.values()].join('\n');

/** Saves an outdated copy of the body with a checkbox selected, overwriting newer edits. */
function saved(harness: Harness, login: string, opened: string, box: string): void {
  harness.code.issues.edit(theIssue(harness).number, login, () => selecting(box)(opened));
  harness.clock.advance(1000);
}

test.each([
  ['mona', 'sam'],
  ['sam', 'mona'],
])('two users who select one checkbox get separate requests: %s, then %s', async (first, second) => {
  const harness = await drifted();
  const opened = bodyNow(harness);
  saved(harness, first, opened, 'repair');
  harness.code.issues.edit(theIssue(harness).number, 'lockkeeper[bot]', () => opened);
  saved(harness, second, opened, 'repair');
  await sendIssueEvent(harness);
  await harness.quiet();
  expect(harness.provider.names()).toEqual(['x=1']);
  expect(comments(harness)).toMatch(/@sam: .*NOT_AN_APPROVER/);
  expect(
    requestsNow(harness)
      .map(({ by, state }) => `${by?.login} ${state}`)
      .toSorted(),
  ).toEqual(['mona done', 'sam refused']);
});

test('two authorized requesters share one run', async () => {
  const harness = await drifted();
  const opened = bodyNow(harness);
  saved(harness, 'mona', opened, 'repair');
  harness.code.issues.edit(theIssue(harness).number, 'lockkeeper[bot]', () => opened);
  saved(harness, 'kim', opened, 'repair');
  await sendIssueEvent(harness);
  await harness.quiet();
  expect(new Set(requestsNow(harness).map(({ started }) => started)).size).toBe(1);
  expect(requestsNow(harness)).toMatchObject([
    { by: { login: 'mona' }, state: 'done' },
    { by: { login: 'kim' }, state: 'done' },
  ]);
  expect(harness.provider.writes).toHaveLength(2);
});

test('a request from an outdated page is refused with a comment', async () => {
  const harness = await drifted();
  const opened = bodyNow(harness);
  await edited(harness, 'sam', selecting('repair'));
  await harness.quiet();
  saved(harness, 'mona', opened, 'repair');
  await sendIssueEvent(harness);
  await harness.quiet();
  expect(harness.provider.names()).toEqual(['x=by hand']);
  expect(comments(harness)).toMatch(/@mona: .*TICK_STALE/);
  expect(boxesNow(harness).filter(({ checked }) => checked)).toEqual([]);
  await sendIssueEvent(harness);
  await harness.quiet();
  expect(requestsNow(harness)).toHaveLength(2);
});

test('clearing the checkbox withdraws both unprocessed requests', async () => {
  const harness = await drifted();
  const opened = bodyNow(harness);
  saved(harness, 'mona', opened, 'repair');
  harness.code.issues.edit(theIssue(harness).number, 'lockkeeper[bot]', () => opened);
  saved(harness, 'kim', opened, 'repair');
  saved(harness, 'kim', opened, 'none');
  await sendIssueEvent(harness);
  await harness.quiet();
  expect(harness.provider.names()).toEqual(['x=by hand']);
});
