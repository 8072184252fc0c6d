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
  const bench = harnessWithDashboard('{drift: {enabled: true}}');
  bench.code.people.set('mona', 'write').set('kim', 'write').set('sam', 'read');
  await pushed(bench, 'one', [{ id: 'a', things: { x: '1' } }]);
  bench.provider.edit('x', 'by hand');
  bench.clock.advance(60_000);
  const commit = bench.code.tips.get('main') as string;
  const scan = { by: 'schedule', slot: 'first' } as const;
  await startScan(bench.world(), { repository, plan: { name: 'main', path: 'release.plan.yaml' }, environment: 'staging', commit, scan });
  await bench.quiet();
  return bench;
}

const comments = (bench: Harness): string => [...bench.code.comments.values()].join('\n');

/** Saves an outdated copy of the body with a checkbox selected, overwriting newer edits. */
function saved(bench: Harness, login: string, opened: string, box: string): void {
  bench.code.issues.edit(theIssue(bench).number, login, () => selecting(box)(opened));
  bench.clock.advance(1000);
}

test.each([
  ['mona', 'sam'],
  ['sam', 'mona'],
])('two users who select one checkbox get separate requests: %s, then %s', async (first, second) => {
  const bench = await drifted();
  const opened = bodyNow(bench);
  saved(bench, first, opened, 'repair');
  bench.code.issues.edit(theIssue(bench).number, 'lockkeeper[bot]', () => opened);
  saved(bench, second, opened, 'repair');
  await sendIssueEvent(bench);
  await bench.quiet();
  expect(bench.provider.names()).toEqual(['x=1']);
  expect(comments(bench)).toMatch(/@sam: .*NOT_AN_APPROVER/);
  expect(
    requestsNow(bench)
      .map(({ by, state }) => `${by?.login} ${state}`)
      .toSorted(),
  ).toEqual(['mona done', 'sam refused']);
});

test('two authorized requesters share one run', async () => {
  const bench = await drifted();
  const opened = bodyNow(bench);
  saved(bench, 'mona', opened, 'repair');
  bench.code.issues.edit(theIssue(bench).number, 'lockkeeper[bot]', () => opened);
  saved(bench, 'kim', opened, 'repair');
  await sendIssueEvent(bench);
  await bench.quiet();
  expect(new Set(requestsNow(bench).map(({ started }) => started)).size).toBe(1);
  expect(requestsNow(bench)).toMatchObject([
    { by: { login: 'mona' }, state: 'done' },
    { by: { login: 'kim' }, state: 'done' },
  ]);
  expect(bench.provider.writes).toHaveLength(2);
});

test('a request from an outdated page is refused with a comment', async () => {
  const bench = await drifted();
  const opened = bodyNow(bench);
  await edited(bench, 'sam', selecting('repair'));
  await bench.quiet();
  saved(bench, 'mona', opened, 'repair');
  await sendIssueEvent(bench);
  await bench.quiet();
  expect(bench.provider.names()).toEqual(['x=by hand']);
  expect(comments(bench)).toMatch(/@mona: .*TICK_STALE/);
  expect(boxesNow(bench).filter(({ ticked }) => ticked)).toEqual([]);
  await sendIssueEvent(bench);
  await bench.quiet();
  expect(requestsNow(bench)).toHaveLength(2);
});

test('clearing the checkbox withdraws both unprocessed requests', async () => {
  const bench = await drifted();
  const opened = bodyNow(bench);
  saved(bench, 'mona', opened, 'repair');
  bench.code.issues.edit(theIssue(bench).number, 'lockkeeper[bot]', () => opened);
  saved(bench, 'kim', opened, 'repair');
  saved(bench, 'kim', opened, 'none');
  await sendIssueEvent(bench);
  await bench.quiet();
  expect(bench.provider.names()).toEqual(['x=by hand']);
});
