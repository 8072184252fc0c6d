import { describe, expect, test } from 'vitest';
import type { Harness } from '../../../test/support/harness/harness.ts';
import type { Run } from '../../model/run/run.ts';
import { requestsNow } from '../../reporting/dashboard/dashboard.fixture.ts';
import {
  approveElsewhere,
  check,
  driftEverywhere,
  linesOf,
  liveValues,
  merged,
  releasedRows,
  requestedRuns,
  stagingWith,
} from './several-rows.fixture.ts';

const outcomes = (harness: Harness) => requestedRuns(harness).map(({ outcome }) => outcome);

async function checkInTurn(harness: Harness, login: string, edits: string[][]): Promise<void> {
  for (const boxes of edits) {
    await check(harness, login, ...boxes);
    await harness.quiet();
  }
}

describe.each([
  { boxes: ['repair net', 'repair db'], next: {}, live: { net: '1', db: '1', app: 'x=by hand,y=1' } },
  { boxes: ['repair app', 'repair net'], next: {}, live: { net: '1', db: 'by hand', app: 'x=1,y=1' } },
  { boxes: ['apply net', 'apply db'], next: { net: '2', db: '2' }, live: { net: '2', db: '2', app: 'x=by hand,y=1' } },
  { boxes: ['apply app', 'repair app'], next: { y: '2' }, live: { net: 'by hand', db: 'by hand', app: 'x=1,y=2' } },
])('$boxes', ({ boxes, next, live }) => {
  async function shown(required?: number) {
    const self = await releasedRows();
    await driftEverywhere(self);
    await merged(self.harness, 'two', linesOf(next), stagingWith(required));
    return { self, harness: self.harness };
  }
  const apart = boxes.map((box) => [box]);

  test.each([undefined, 1])('both run after one edit, with %s approvals required', async (required) => {
    const { self, harness } = await shown(required);
    await checkInTurn(harness, 'kim', [boxes]);
    expect([outcomes(harness), liveValues(self)]).toEqual([['complete', 'complete'], live]);
    expect(requestsNow(harness).map(({ state, say }) => say ?? state)).toEqual(['done', 'done']);
  });

  test.each([
    ['together', [boxes], [boxes]],
    ['in opposite orders', apart, apart.toReversed()],
  ])('two approvers check both %s', async (_how, first, second) => {
    const { self, harness } = await shown(2);
    await checkInTurn(harness, 'kim', first);
    expect(outcomes(harness)).toEqual([undefined, undefined]);
    await checkInTurn(harness, 'robin', second);
    expect([outcomes(harness), liveValues(self)]).toEqual([['complete', 'complete'], live]);
  });

  test.each(['older', 'newer'])('each keeps its approval request when the %s is approved first', async (first) => {
    const { self, harness } = await shown(2);
    await checkInTurn(harness, 'kim', apart);
    const runs = requestedRuns(harness);
    for (const run of first === 'older' ? runs : runs.toReversed())
      expect(await approveElsewhere(harness, run, 'robin')).toMatchObject({
        outcome: 'complete',
        approval: { request: { q: 1 } },
      });
    expect(liveValues(self)).toEqual(live);
  });
});

test.each([
  ['asks again, because its saved plan may hold an old output of', { variables: { b: '1', c: { from: 'app.id' } } }, 2],
  ['keeps its request, because it only comes after', { depends_on: ['app'] }, 1],
])('a stack %s a line that was repaired meanwhile', async (_how, ofDb, q) => {
  const self = await releasedRows(stagingWith(2), linesOf({}, ofDb));
  const { harness } = self;
  await driftEverywhere(self);
  await checkInTurn(harness, 'kim', [['repair db'], ['repair app']]);
  const [db, app] = requestedRuns(harness) as [Run, Run];
  await approveElsewhere(harness, app, 'robin');
  for (let asked = 0; asked < q; asked += 1) await approveElsewhere(harness, db, 'robin');
  expect(await harness.run(db.id)).toMatchObject({ outcome: 'complete', approval: { request: { q } } });
  expect(liveValues(self)).toMatchObject({ db: '1', app: 'x=1,y=1' });
});

describe('Repair all and one of its rows', () => {
  const repaired = { net: '1', db: '1', app: 'x=1,y=1' };

  async function drifted(required?: number) {
    const self = await releasedRows(stagingWith(required));
    await driftEverywhere(self);
    return { self, harness: self.harness };
  }

  test.each([undefined, 1])('succeed after one edit, with %s approvals required', async (required) => {
    const { self, harness } = await drifted(required);
    await checkInTurn(harness, 'kim', [['repair-all', 'repair net']]);
    expect([outcomes(harness), liveValues(self)]).toEqual([['complete', 'complete'], repaired]);
  });

  test('the row’s waiting request ends once Repair all has done its work', async () => {
    const { self, harness } = await drifted(2);
    await checkInTurn(harness, 'kim', [['repair net'], ['repair-all']]);
    expect(outcomes(harness)).toEqual([undefined, undefined]);
    await checkInTurn(harness, 'robin', [['repair-all']]);
    expect([outcomes(harness), liveValues(self)]).toEqual([['superseded', 'complete'], repaired]);
    expect(requestsNow(harness).find(({ line }) => line === 'net')?.say).toMatch(
      /has made these changes, as part of Repair all.*No action needed/,
    );
  });

  test('Repair all goes on with the other rows if the row is repaired first', async () => {
    const { self, harness } = await drifted(2);
    await checkInTurn(harness, 'kim', [['repair-all'], ['repair net']]);
    await checkInTurn(harness, 'robin', [['repair net']]);
    const [all] = requestedRuns(harness) as [Run];
    expect(await approveElsewhere(harness, all, 'robin')).toMatchObject({ approval: { partial: { by: ['kim'] } } });
    expect(await approveElsewhere(harness, all, 'robin')).toMatchObject({ outcome: 'complete' });
    expect(liveValues(self)).toEqual(repaired);
  });
});
