import { expect, test } from 'vitest';
import { repository, type Workbench } from '../../../test/support/ports/workbench.ts';
import { benchWithBoard, bodyNow, boxesNow, edited, pushed, theIssue, ticking, ticksNow, told } from '../../reporting/dashboard/dashboard-bench.fixture.ts';
import { startScan } from '../../store/scans/start-scan.ts';

/** Sets up a row with drift. */
async function drifted(): Promise<Workbench> {
  const bench = benchWithBoard('{drift: {enabled: true}}');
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

const comments = (bench: Workbench): string => [...bench.code.comments.values()].join('\n');

/** Saves an outdated copy of the body with a checkbox selected, overwriting newer edits. */
function saved(bench: Workbench, login: string, opened: string, box: string): void {
  bench.code.issues.edit(theIssue(bench).number, login, () => ticking(box)(opened));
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
  await told(bench);
  await bench.quiet();
  expect(bench.provider.names()).toEqual(['x=1']);
  expect(comments(bench)).toMatch(/@sam: .*NOT_AN_APPROVER/);
  expect(
    ticksNow(bench)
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
  await told(bench);
  await bench.quiet();
  expect(new Set(ticksNow(bench).map(({ started }) => started)).size).toBe(1);
  expect(ticksNow(bench)).toMatchObject([
    { by: { login: 'mona' }, state: 'done' },
    { by: { login: 'kim' }, state: 'done' },
  ]);
  expect(bench.provider.writes).toHaveLength(2);
});

test('a request from an outdated page is refused with a comment', async () => {
  const bench = await drifted();
  const opened = bodyNow(bench);
  await edited(bench, 'sam', ticking('repair'));
  await bench.quiet();
  saved(bench, 'mona', opened, 'repair');
  await told(bench);
  await bench.quiet();
  expect(bench.provider.names()).toEqual(['x=by hand']);
  expect(comments(bench)).toMatch(/@mona: .*TICK_STALE/);
  expect(boxesNow(bench).filter(({ ticked }) => ticked)).toEqual([]);
  await told(bench);
  await bench.quiet();
  expect(ticksNow(bench)).toHaveLength(2);
});

test('clearing the checkbox withdraws both unprocessed requests', async () => {
  const bench = await drifted();
  const opened = bodyNow(bench);
  saved(bench, 'mona', opened, 'repair');
  bench.code.issues.edit(theIssue(bench).number, 'lockkeeper[bot]', () => opened);
  saved(bench, 'kim', opened, 'repair');
  saved(bench, 'kim', opened, 'none');
  await told(bench);
  await bench.quiet();
  expect(bench.provider.names()).toEqual(['x=by hand']);
});
