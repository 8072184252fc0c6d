import { expect, test } from 'vitest';
import { repository } from '../../../test/support/harness/harness.ts';
import { bodyNow, boxesNow, edited, requestsNow, rowsNow } from '../../reporting/dashboard/dashboard.fixture.ts';
import { rowState } from '../../store/dashboard/row.ts';
import { freeze } from '../../store/freezes/freeze.ts';
import {
  approveElsewhere,
  check,
  driftEverywhere,
  linesOf,
  liveValues,
  merged,
  releasedRows,
  requestedRuns,
  scan,
  stagingWith,
} from './several-rows.fixture.ts';

const repaired = { net: '1', db: '1', app: 'x=1,y=1' };
const untouched = { net: 'by hand', db: 'by hand', app: 'x=by hand,y=1' };

async function drifted(staging = stagingWith(), lines = linesOf()) {
  const self = await releasedRows(staging, lines);
  await driftEverywhere(self);
  return { self, harness: self.harness };
}

test('Repair all appears with the second Repair checkbox, and says what it recreates', async () => {
  const self = await releasedRows();
  self.state('infra/net').live.set('thing.a', 'by hand');
  await scan(self.harness);
  expect(bodyNow(self.harness)).not.toContain('Repair all');
  self.state('infra/db').live.delete('thing.b');
  await scan(self.harness);
  expect(bodyNow(self.harness)).toContain(
    '- [ ] **Repair all** of `main` in `staging`: 2 drifted resources in 2 rows, recreates 1 missing resource <!--',
  );
});

test('one run repairs every row', async () => {
  const { self, harness } = await drifted();
  await check(harness, 'mona', 'repair-all');
  await harness.quiet();
  expect(liveValues(self)).toEqual(repaired);
  expect(requestedRuns(harness)).toMatchObject([{ outcome: 'complete' }]);
  expect(rowsNow(harness).map((row) => [rowState(row), row.repaired?.by])).toEqual(Array(3).fill(['in-sync', 'mona']));
  expect(requestsNow(harness)).toMatchObject([{ box: 'repair-all', state: 'done' }]);
  expect(boxesNow(harness).map(({ marker }) => marker.box)).toEqual(['rescan']);
});

test('a stack is repaired with a line that it depends on', async () => {
  const { self, harness } = await drifted(stagingWith(1), linesOf({}, { depends_on: ['app'] }));
  await check(harness, 'kim', 'repair-all');
  await harness.quiet();
  expect(liveValues(self)).toEqual(repaired);
});

test.each(['checks the same box', 'approves elsewhere'])(
  'one approval request lists everything, and a second approver %s',
  async (how) => {
    const { self, harness } = await drifted(stagingWith(2));
    await check(harness, 'kim', 'repair-all');
    await harness.quiet();
    const [run] = requestedRuns(harness);
    if (!run) throw new Error('no run was started');
    const { lines } = await harness.report(run.id);
    const listed = lines.flatMap(({ changes }) => changes.filter(({ kind }) => kind !== 'unchanged'));
    expect(listed.map(({ label }) => label).sort()).toEqual(['thing x', 'thing.a', 'thing.b']);
    expect(liveValues(self)).toEqual(untouched);
    expect(bodyNow(harness).match(/changed · .* is waiting for approval/g)).toHaveLength(3);
    await (how === 'approves elsewhere'
      ? approveElsewhere(harness, run, 'robin')
      : check(harness, 'robin', 'repair-all'));
    await harness.quiet();
    expect(requestedRuns(harness)).toMatchObject([{ outcome: 'complete', approval: { request: { q: 1 } } }]);
    expect(liveValues(self)).toEqual(repaired);
  },
);

test('pending changes stay pending, and a stack that has some is left out', async () => {
  const { self, harness } = await drifted();
  await merged(harness, 'two', linesOf({ db: '2', y: '2' }), stagingWith());
  expect(bodyNow(harness)).toContain('2 drifted resources in 2 rows');
  await check(harness, 'mona', 'repair-all');
  await harness.quiet();
  expect(liveValues(self)).toEqual({ ...repaired, db: 'by hand' });
  expect(rowsNow(harness).filter(({ pending }) => pending)).toHaveLength(2);
});

test.each([
  ['a user without push access', undefined, 'sam', 'NOT_AN_APPROVER'],
  ['a user who is no approver', 1, 'mona', 'NOT_AN_APPROVER'],
  ['the commit’s author', 1, 'alex', 'NOT_AN_APPROVER'],
])('%s is refused', async (_who, required, login, code) => {
  const { harness } = await drifted(stagingWith(required));
  await check(harness, login, 'repair-all', 'repair net');
  await harness.quiet();
  const [single, all] = requestsNow(harness).toSorted((a, b) => a.box.length - b.box.length);
  expect(all).toMatchObject({
    state: 'refused',
    say: expect.stringContaining(`Repair all of **main** in **staging**`),
  });
  expect(all?.say?.replace(/.*?: /, '')).toBe(single?.say?.replace(/.*?: /, ''));
  expect([all?.say?.includes(code), requestedRuns(harness)]).toEqual([true, []]);
});

test('a freeze refuses it', async () => {
  const { harness } = await drifted(stagingWith(1));
  const at = new Date(harness.clock.now()).toISOString();
  const by = { name: 'ada', through: 'aws' } as const;
  await freeze(harness.world(), repository.id, 'staging', { by, start: 'freeze', at }, '2h', 'year end');
  await check(harness, 'kim', 'repair-all');
  await harness.quiet();
  expect(requestsNow(harness)).toMatchObject([{ state: 'refused', say: expect.stringContaining('is frozen until') }]);
});

test('a further edit of one row stops the whole run', async () => {
  const { self, harness } = await drifted();
  self.state('infra/db').live.set('thing.b', 'again');
  await check(harness, 'mona', 'repair-all');
  await harness.quiet();
  expect(requestsNow(harness)).toMatchObject([{ state: 'refused', say: expect.stringContaining('TICK_STALE') }]);
  expect(liveValues(self)).toEqual({ ...untouched, db: 'again' });
});

test('a page that listed other rows starts nothing', async () => {
  const self = await releasedRows();
  const { harness } = self;
  self.state('infra/net').live.set('thing.a', 'by hand');
  harness.provider.edit('x', 'by hand');
  await scan(harness);
  const page = bodyNow(harness);
  await driftEverywhere(self);
  await edited(harness, 'mona', () => page.replace('- [ ] **Repair all**', '- [x] **Repair all**'));
  await harness.quiet();
  expect(requestsNow(harness)).toMatchObject([{ state: 'refused', say: expect.stringContaining('TICK_STALE') }]);
  expect([requestedRuns(harness), liveValues(self)]).toEqual([[], untouched]);
});
