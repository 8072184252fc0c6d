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
async function scanned(harness: Harness): Promise<void> {
  harness.clock.advance(60_000);
  const commit = harness.code.tips.get('main') as string;
  const scan = { by: 'schedule', slot: `slot ${++scans}` } as const;
  await startScan(harness.world(), {
    repository,
    plan: { name: 'main', path: 'release.plan.yaml' },
    environment: 'staging',
    commit,
    scan,
  });
  await harness.quiet();
}

async function released(): Promise<Harness> {
  const harness = harnessWithDashboard('{drift: {enabled: true}}');
  harness.code.people.set('mona', 'write').set('sam', 'read');
  await pushed(harness, 'one', plan);
  expect(harness.provider.names()).toEqual(['x=1', 'y=2']);
  return harness;
}

const states = (harness: Harness): string[] => rowsNow(harness).map(rowState);

test('a scan finds drift and a repair brings the row back in sync', async () => {
  const harness = await released();
  harness.provider.edit('x', 'by hand');
  await scanned(harness);
  expect(states(harness)).toEqual(['drift']);
  await edited(harness, 'mona', selecting('repair'));
  await harness.quiet();
  expect(harness.provider.names()).toEqual(['x=1', 'y=2']);
  expect(states(harness)).toEqual(['in-sync']);
  expect(requestsNow(harness)).toMatchObject([{ box: 'repair', state: 'done', by: { login: 'mona' } }]);
  expect(boxesNow(harness).filter(({ checked }) => checked)).toEqual([]);
});

test('a stale repair refreshes the row, clears the checkbox and notifies the requester once', async () => {
  const harness = await released();
  harness.provider.edit('x', 'by hand');
  await scanned(harness);
  const [before] = rowsNow(harness);
  harness.provider.edit('x', 'by somebody else');
  await edited(harness, 'mona', selecting('repair'));
  await harness.quiet();
  expect(harness.provider.names()).toEqual(['x=by somebody else', 'y=2']);
  const [after] = rowsNow(harness);
  expect(after?.drift?.digest).toMatch(/^[0-9a-f]{64}$/);
  expect(after?.drift?.digest).not.toBe(before?.drift?.digest);
  expect(boxesNow(harness).filter(({ checked }) => checked)).toEqual([]);
  expect(
    [...harness.code.comments.values()].filter((body) => body.includes('@mona') && body.includes('TICK_STALE')),
  ).toHaveLength(1);
  await edited(harness, 'mona', selecting('repair'));
  await harness.quiet();
  expect(harness.provider.names()).toEqual(['x=1', 'y=2']);
  expect(states(harness)).toEqual(['in-sync']);
});

test('an unauthorized request is refused and its checkbox cleared', async () => {
  const harness = await released();
  harness.provider.edit('x', 'by hand');
  await scanned(harness);
  await edited(harness, 'sam', selecting('repair'));
  await harness.quiet();
  expect(harness.provider.names()).toEqual(['x=by hand', 'y=2']);
  expect(states(harness)).toEqual(['drift']);
  expect(boxesNow(harness).filter(({ checked }) => checked)).toEqual([]);
  expect([...harness.code.comments.values()].join()).toContain('NOT_AN_APPROVER');
});

test('a rescan covers every row and clears its checkbox', async () => {
  const harness = await released();
  harness.provider.edit('x', 'by hand');
  harness.clock.advance(60_000);
  await edited(harness, 'mona', selecting('rescan'));
  await harness.quiet();
  expect(states(harness)).toEqual(['drift']);
  expect(boxesNow(harness).filter(({ checked }) => checked)).toEqual([]);
});

test('a checkbox does nothing after the dashboard is disabled', async () => {
  const harness = await released();
  harness.provider.edit('x', 'by hand');
  await scanned(harness);
  setPolicy(harness, '{drift: {enabled: true}}', '{enabled: false}');
  await edited(harness, 'mona', selecting('repair'));
  await harness.quiet();
  expect(harness.provider.names()).toEqual(['x=by hand', 'y=2']);
  expect(theIssue(harness).number).toBeGreaterThan(0);
  expect(requestsNow(harness)).toEqual([]);
  expect(bodyNow(harness)).toContain('This dashboard is disabled');
});
