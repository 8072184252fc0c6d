import { expect, test } from 'vitest';
import { storeEffects } from '../../model/approval/plan-document.ts';
import { parseCheckboxes } from '../../model/dashboard/marker.ts';
import { migrationsNote } from '../../model/ledger/migration-record.ts';
import type { RunLine } from '../../model/run/lines/run-line.ts';
import type { Run } from '../../model/run/run.ts';
import { updateRow } from '../../store/dashboard/row-store.ts';
import { readRun } from '../../store/runs/run-store.ts';
import {
  bodyNow,
  boxesNow,
  edited,
  harnessWithDashboard,
  pushed,
  requestsNow,
  rowsNow,
  selecting,
} from './dashboard.fixture.ts';
import { recordPlanOnDashboard } from './record-plan.ts';
import { rowAddressOf } from './record-run.ts';

const effects = [{ address: 'migrate', action: 'run', paths: [], waitsFor: [] }] as const;
const result = { effects, notes: { [migrationsNote]: '1_a.sql was edited.' } };
const lines = [{ spec: { kind: 'inline', id: 'migrate' }, result }] as unknown as RunLine[];

test.each([
  ['apply', 'older', 0],
  ['apply', 'newer', 99],
  ['repair', 'older', 0],
  ['repair', 'newer', 99],
])('a migration warning ends the %s checkbox of a scan that is %s than the plan', async (box, _, fence) => {
  const harness = harnessWithDashboard();
  const ports = harness.world();
  harness.code.people.set('mona', 'write');
  await pushed(harness, 'one', [{ id: 'a', things: { x: '1' } }]);
  const run = (await readRun(ports.table, rowsNow(harness)[0]?.applied?.run ?? '')) as Run;
  const digest = (await storeEffects(ports.objects, [{ id: 'migrate', effects }])) ?? '';
  const scan = { run: 'c'.repeat(32), commit: run.commit, asOf: { fence, at: run.request.startedAt } };
  const found =
    box === 'apply'
      ? { pending: { ...scan, digest, counts: { run: 1 }, changes: [] } }
      : { drift: { ...scan, digest, counts: { gone: 1 }, resources: [], firstSeen: scan.asOf.at } };
  await updateRow(ports, rowAddressOf(run), (before) => ({ ...before, ...found, lastRead: scan }));
  await harness.quiet();
  const openTab = bodyNow(harness);

  await recordPlanOnDashboard(ports, run, lines);
  await harness.quiet();
  const warned = bodyNow(harness);
  expect(warned).toContain('was edited');
  await recordPlanOnDashboard(ports, run, lines);
  await harness.quiet();
  expect(boxesNow(harness)).toEqual(parseCheckboxes(warned));

  await edited(harness, 'mona', () => selecting(box)(openTab));
  await harness.quiet();
  expect(requestsNow(harness)).toMatchObject([
    { state: 'refused', say: expect.stringContaining('has changed since the checkbox') },
  ]);
});
