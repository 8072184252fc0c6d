import { expect, test } from 'vitest';
import { commitOf, type Harness, planOf, planPath, repository } from '../../../test/support/harness/harness.ts';
import {
  edited,
  harnessWithDashboard,
  pushed,
  requestsNow,
  rowsNow,
  selecting,
  setPolicy,
} from '../../reporting/dashboard/dashboard.fixture.ts';
import { rowState } from '../../store/dashboard/row.ts';
import { startScan } from '../../store/scans/start-scan.ts';

const staging = '{drift: {enabled: true}}';
let scans = 0;

async function scanned(harness: Harness): Promise<void> {
  harness.clock.advance(60_000);
  const commit = harness.code.tips.get('main') as string;
  const scan = { by: 'schedule', slot: `slot ${++scans}` } as const;
  await startScan(harness.world(), {
    repository,
    plan: { name: 'main', path: planPath },
    environment: 'staging',
    commit,
    scan,
  });
  await harness.quiet();
}

/** Creates drift and an unapplied commit, then scans both. */
async function drifted(
  before: readonly object[],
  edits: readonly string[],
  after: readonly object[],
): Promise<Harness> {
  const harness = harnessWithDashboard(staging);
  harness.code.people.set('mona', 'write');
  await pushed(harness, 'one', before);
  for (const name of edits) harness.provider.edit(name, 'by hand');
  const tip = commitOf('two');
  harness.code.history.push(tip);
  harness.code.commit(tip, planPath, planOf(after, { environments: ['staging'] }));
  harness.code.tips.set('main', tip);
  setPolicy(harness, staging);
  await scanned(harness);
  return harness;
}

async function selectCheckbox(harness: Harness, box: string): Promise<void> {
  await edited(harness, 'mona', selecting(box));
  await harness.quiet();
  expect(requestsNow(harness)).toMatchObject([{ box, state: 'done' }]);
}

const found = (harness: Harness, line: string) => harness.memory.items().find(({ sk }) => sk === `DRIFT#${line}`);
const notices = (harness: Harness): number =>
  harness.logged.filter(({ level, message }) => level === 'bus' && message === 'drift.found').length;
const state = (harness: Harness): string => rowsNow(harness).map(rowState).join();

test.each([
  [
    'a line that it only looked at',
    [
      { id: 'a', things: { x: '1' } },
      { id: 'b', things: { y: '1' }, depends_on: ['a'] },
    ],
    [
      { id: 'a', things: { x: '1' } },
      { id: 'b', things: { y: '2' }, depends_on: ['a'] },
    ],
  ],
  [
    'another resource of the line',
    [{ id: 'a', things: { x: '1', y: '1' } }],
    [{ id: 'a', things: { x: '1', y: '2' } }],
  ],
])('unrepaired drift in %s remains and is not reported twice', async (_what, before, after) => {
  const harness = await drifted(before, ['x'], after);
  const known = found(harness, 'a');
  expect(known).toMatchObject({ drifted: [{ key: 'thing:x' }], told: [expect.any(String)] });
  await selectCheckbox(harness, 'apply');
  expect(harness.provider.names()).toEqual(['x=by hand', 'y=2']);
  expect(found(harness, 'a')).toMatchObject({ drifted: known?.['drifted'], told: known?.['told'] });
  expect(state(harness)).toBe('drift');
  await scanned(harness);
  expect(notices(harness)).toBe(1);
});

test('applying a pending change also clears drift on that resource', async () => {
  const harness = await drifted(
    [{ id: 'a', things: { x: '1', y: '1' } }],
    ['x'],
    [{ id: 'a', things: { x: '2', y: '1' } }],
  );
  await selectCheckbox(harness, 'apply');
  expect(harness.provider.names()).toEqual(['x=2', 'y=1']);
  expect(state(harness)).toBe('in-sync');
  expect(found(harness, 'a')).not.toHaveProperty('drifted');
});

test('a repair skips a resource with pending changes and the row still shows its drift', async () => {
  const harness = await drifted(
    [{ id: 'a', things: { x: '1', y: '1' } }],
    ['x', 'y'],
    [{ id: 'a', things: { x: '2', y: '1' } }],
  );
  await selectCheckbox(harness, 'repair');
  expect(harness.provider.names()).toEqual(['x=by hand', 'y=1']);
  expect(rowsNow(harness)).toMatchObject([
    { pending: { changes: [{ change: { label: 'thing x' }, drifted: 'changed' }] } },
  ]);
  expect(rowsNow(harness)[0]).not.toHaveProperty('drift');
  await scanned(harness);
  expect(notices(harness)).toBe(1);
});
