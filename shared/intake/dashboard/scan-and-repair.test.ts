import { expect, test } from 'vitest';
import { type Harness, repository } from '../../../test/support/harness/harness.ts';
import {
  bodyNow,
  boxesNow,
  edited,
  harnessWithDashboard,
  pushed,
  requestsNow,
  rowsNow,
  selecting,
  setPolicy,
  theIssue,
} from '../../reporting/dashboard/dashboard.fixture.ts';
import { rowState } from '../../store/dashboard/row.ts';
import { startScan } from '../../store/scans/start-scan.ts';

const plan = [
  { id: 'a', things: { x: '1' } },
  { id: 'b', things: { y: '2' } },
];

let scans = 0;

/** Runs a full scan. */
async function scanned(bench: Harness): Promise<void> {
  bench.clock.advance(60_000);
  const commit = bench.code.tips.get('main') as string;
  const scan = { by: 'schedule', slot: `slot ${++scans}` } as const;
  await startScan(bench.world(), { repository, plan: { name: 'main', path: 'release.plan.yaml' }, environment: 'staging', commit, scan });
  await bench.quiet();
}

async function released(): Promise<Harness> {
  const bench = harnessWithDashboard('{drift: {enabled: true}}');
  bench.code.people.set('mona', 'write').set('sam', 'read');
  await pushed(bench, 'one', plan);
  expect(bench.provider.names()).toEqual(['x=1', 'y=2']);
  return bench;
}

const states = (bench: Harness): string[] => rowsNow(bench).map(rowState);

test('a scan finds drift and a repair brings the row back in sync (R2.17, R2.24)', async () => {
  const bench = await released();
  bench.provider.edit('x', 'by hand');
  await scanned(bench);
  expect(states(bench)).toEqual(['drift']);
  await edited(bench, 'mona', selecting('repair'));
  await bench.quiet();
  expect(bench.provider.names()).toEqual(['x=1', 'y=2']);
  expect(states(bench)).toEqual(['in-sync']);
  expect(requestsNow(bench)).toMatchObject([{ box: 'repair', state: 'done', by: { login: 'mona' } }]);
  expect(boxesNow(bench).filter(({ ticked }) => ticked)).toEqual([]);
});

test('a stale repair refreshes the row, clears the checkbox and notifies the requester once (R2.21)', async () => {
  const bench = await released();
  bench.provider.edit('x', 'by hand');
  await scanned(bench);
  const [before] = rowsNow(bench);
  bench.provider.edit('x', 'by somebody else');
  await edited(bench, 'mona', selecting('repair'));
  await bench.quiet();
  expect(bench.provider.names()).toEqual(['x=by somebody else', 'y=2']);
  const [after] = rowsNow(bench);
  expect(after?.drift?.digest).toMatch(/^[0-9a-f]{64}$/);
  expect(after?.drift?.digest).not.toBe(before?.drift?.digest);
  expect(boxesNow(bench).filter(({ ticked }) => ticked)).toEqual([]);
  expect([...bench.code.comments.values()].filter((body) => body.includes('@mona') && body.includes('TICK_STALE'))).toHaveLength(1);
  await edited(bench, 'mona', selecting('repair'));
  await bench.quiet();
  expect(bench.provider.names()).toEqual(['x=1', 'y=2']);
  expect(states(bench)).toEqual(['in-sync']);
});

test('an unauthorized request is refused and its checkbox cleared', async () => {
  const bench = await released();
  bench.provider.edit('x', 'by hand');
  await scanned(bench);
  await edited(bench, 'sam', selecting('repair'));
  await bench.quiet();
  expect(bench.provider.names()).toEqual(['x=by hand', 'y=2']);
  expect(states(bench)).toEqual(['drift']);
  expect(boxesNow(bench).filter(({ ticked }) => ticked)).toEqual([]);
  expect([...bench.code.comments.values()].join()).toContain('NOT_AN_APPROVER');
});

test('a rescan covers every row and clears its checkbox', async () => {
  const bench = await released();
  bench.provider.edit('x', 'by hand');
  bench.clock.advance(60_000);
  await edited(bench, 'mona', selecting('rescan'));
  await bench.quiet();
  expect(states(bench)).toEqual(['drift']);
  expect(boxesNow(bench).filter(({ ticked }) => ticked)).toEqual([]);
});

test('a checkbox does nothing after the dashboard is disabled', async () => {
  const bench = await released();
  bench.provider.edit('x', 'by hand');
  await scanned(bench);
  setPolicy(bench, '{drift: {enabled: true}}', '{enabled: false}');
  await edited(bench, 'mona', selecting('repair'));
  await bench.quiet();
  expect(bench.provider.names()).toEqual(['x=by hand', 'y=2']);
  expect(theIssue(bench).number).toBeGreaterThan(0);
  expect(requestsNow(bench)).toEqual([]);
  expect(bodyNow(bench)).toContain('This dashboard is disabled');
});
