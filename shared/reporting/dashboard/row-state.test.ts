import { describe, expect, it } from 'vitest';
import { type Harness, repository } from '../../../test/support/harness/harness.ts';
import { LockkeeperError } from '../../errors/error.ts';
import { rowState } from '../../store/dashboard/row.ts';
import { queueStep } from '../../store/runs/phase.ts';
import { startScan } from '../../store/scans/start-scan.ts';
import { bodyNow, edited, harnessWithDashboard, pushed, rowsNow, selecting } from './dashboard.fixture.ts';

const released = [
  { id: 'a', things: { x: '1' } },
  { id: 'b', things: { y: '2' } },
];
const newer = [released[0] as object, { id: 'b', things: { y: '3' } }];
const refused = new LockkeeperError({ code: 'PROVIDER_AUTH', message: 'The provider refuses the key.' });

let slots = 0;
async function scanned(bench: Harness): Promise<void> {
  bench.clock.advance(60_000);
  const commit = bench.code.tips.get('main') ?? '';
  slots += 1;
  const scan = { by: 'schedule', slot: `slot ${slots}` } as const;
  await startScan(bench.world(), { repository, plan: { name: 'main', path: 'release.plan.yaml' }, environment: 'staging', commit, scan });
  await bench.quiet();
}

const benchWithScans = (staging = '{drift: {enabled: true}}'): Harness => {
  const bench = harnessWithDashboard(staging);
  bench.code.people.set('mona', 'write');
  return bench;
};

/** Drift in `x` blocked a push and was then repaired, leaving `y` pending. */
async function pendingAfterRepair(): Promise<Harness> {
  const bench = benchWithScans();
  await pushed(bench, 'one', released);
  bench.provider.edit('x', 'by hand');
  await pushed(bench, 'two', newer);
  await scanned(bench);
  await edited(bench, 'mona', selecting('repair'));
  await bench.quiet();
  return bench;
}

const stateNow = (bench: Harness): string => rowsNow(bench).map(rowState).join();

describe('a row', () => {
  it('keeps its pending changes and checkbox while scans fail (R2.9)', async () => {
    const bench = await pendingAfterRepair();
    const [before] = rowsNow(bench);
    expect(before?.pending?.digest).toBeDefined();
    for (const times of [1, 2]) {
      bench.provider.faults.fail(() => true, refused, 500);
      await scanned(bench);
      bench.provider.faults.clear();
      const [row] = rowsNow(bench);
      expect(row).toMatchObject({ pending: before?.pending, seen: before?.seen, check: { code: 'PROVIDER_AUTH', times } });
      expect(bodyNow(bench)).toContain('### Pending (1)');
      expect(bodyNow(bench)).toContain('with `PROVIDER_AUTH`. This row may be out of date.');
      expect(bodyNow(bench)).toContain(`digest="${before?.pending?.digest}"`);
    }
    await scanned(bench);
    expect(rowsNow(bench)[0]?.check).toBeUndefined();
    expect(stateNow(bench)).toBe('pending');
  });

  it('is not in sync if its first scan failed (R2.9)', async () => {
    const bench = benchWithScans();
    await pushed(bench, 'one', released);
    await bench.memory.table.write({ pk: `DASH#${repository.id}`, sk: 'ROW#main#staging' }, { remove: ['seen', 'applied'] }, { is: 'always' });
    bench.provider.faults.fail(() => true, refused, 500);
    await scanned(bench);
    expect(stateNow(bench)).toBe('unknown');
    bench.provider.faults.clear();
    await scanned(bench);
    expect(stateNow(bench)).toBe('in-sync');
  });

  it('keeps a plan failure until every line is scanned', async () => {
    const bench = benchWithScans();
    await pushed(bench, 'one', released);
    await pushed(bench, 'two', [{ id: 'a', op: 'nonsense' }]);
    expect(stateNow(bench)).toBe('preview-failed');
    bench.code.tips.set('main', bench.code.history[0] ?? '');
    bench.provider.faults.fail(() => true, refused, 500);
    await scanned(bench);
    expect(stateNow(bench)).toBe('preview-failed');
  });

  it('is rescanned after a destroy', async () => {
    const bench = harnessWithDashboard();
    await pushed(bench, 'one', released);
    await bench.command({ intent: 'destroy', commit: 'one', environment: 'staging', scope: 'main', branch: 'main' });
    await bench.quiet();
    expect(bench.provider.names()).toEqual([]);
    expect(stateNow(bench)).toBe('pending');
    expect(rowsNow(bench)[0]?.pending?.counts).toEqual({ create: 2 });
    expect(bodyNow(bench)).not.toContain('Recently deployed');
  });

  it('is rescanned exactly once when a crash interrupts the end of a run (P1)', async () => {
    const bench = harnessWithDashboard();
    await pushed(bench, 'one', released);
    const id = await bench.command({ intent: 'destroy', commit: 'one', environment: 'staging', scope: 'main', branch: 'main' });
    await bench.quiet();
    const looks = () => bench.memory.items().filter(({ sk, kind }) => sk === 'META' && kind === 'drift');
    const [look, ...others] = looks();
    expect(others).toEqual([]);
    await bench.memory.table.write({ pk: String(look?.pk), sk: 'META' }, { delete: true }, { is: 'always' });
    for (const _again of [1, 2]) {
      await queueStep(bench.world(), { id, repository });
      await bench.quiet();
    }
    expect(looks().map(({ pk }) => pk)).toEqual([look?.pk]);
  });

  it('is rescanned for pending changes after a failed apply', async () => {
    const bench = harnessWithDashboard();
    await pushed(bench, 'one', released);
    bench.provider.faults.fail(({ method }) => method !== 'GET', refused, 1);
    await pushed(bench, 'two', newer);
    const [row] = rowsNow(bench);
    expect(row?.lastFailed).toMatchObject({ status: 'failed' });
    expect(row?.pending).toMatchObject({ counts: { update: 1 } });
    expect(bodyNow(bench)).toMatch(/\*\*Apply\*\* 1 pending change/);
  });

  it('is not in sync if that rescan fails', async () => {
    const bench = harnessWithDashboard();
    await pushed(bench, 'one', released);
    bench.provider.faults.fail(({ method }) => method !== 'GET', refused, 500);
    await pushed(bench, 'two', newer);
    expect(stateNow(bench)).not.toBe('in-sync');
  });

  it('shows pending changes, not a plan failure, when known drift blocks a push (R2.18)', async () => {
    const bench = benchWithScans();
    await pushed(bench, 'one', released);
    bench.provider.edit('x', 'by hand');
    await scanned(bench);
    await pushed(bench, 'two', newer);
    expect(stateNow(bench)).toBe('pending');
    expect(bodyNow(bench)).toMatch(/❌ The last run, .*, ended with status `failed` \(`DRIFT_CHANGED`\)/);
    expect(bodyNow(bench)).toContain('**Repair** 1 drifted resource');
    expect(rowsNow(bench)).toMatchObject([{ pending: { counts: { update: 1 } }, drift: { counts: { changed: 1 } } }]);
  });

  it('is rescanned once when new drift blocks a push, even with scheduled scans off', async () => {
    const bench = harnessWithDashboard();
    await pushed(bench, 'one', released);
    bench.provider.edit('x', 'by hand');
    await pushed(bench, 'two', newer);
    expect(rowsNow(bench)).toMatchObject([{ pending: { counts: { update: 1 } }, drift: { counts: { changed: 1 } } }]);
    expect(bodyNow(bench)).toContain('**Repair** 1 drifted resource only');
    expect(bench.memory.items().filter(({ sk, kind }) => sk === 'META' && kind === 'drift')).toHaveLength(1);
  });

  it('does not record a repair as a deployment', async () => {
    const bench = await pendingAfterRepair();
    expect(bench.provider.find('x')?.value).toBe('1');
    expect(rowsNow(bench)[0]?.applied?.commit).toBe(bench.code.history[0]);
  });

  it('shows the last repair until the next deployment', async () => {
    const bench = await pendingAfterRepair();
    expect(rowsNow(bench)[0]).toMatchObject({ repaired: { by: 'mona' } });
    expect(bodyNow(bench)).toMatch(/🔧 Drift repaired by `mona` in run `\w{12}` on .*\./);
    await edited(bench, 'mona', selecting('apply'));
    await bench.quiet();
    expect(bodyNow(bench)).not.toContain('🔧');
  });

  it('keeps the last deployment after a no-op run', async () => {
    const bench = harnessWithDashboard();
    await pushed(bench, 'one', released);
    const [before] = rowsNow(bench);
    bench.clock.advance(60_000);
    await pushed(bench, 'two', released);
    const [row] = rowsNow(bench);
    expect(row?.seen?.run).not.toBe(before?.seen?.run);
    expect(row?.applied).toEqual(before?.applied);
  });

  it('counts orphans', async () => {
    const bench = benchWithScans();
    await pushed(bench, 'one', released);
    await pushed(bench, 'two', released.slice(0, 1));
    expect(bodyNow(bench)).toContain('🧹 1 resource is no longer in the plan. Run `lockkeeper prune --env staging --branch main` to list it.');
    await scanned(bench);
    expect(rowsNow(bench)[0]?.orphans).toBe(1);
    await pushed(bench, 'three', released);
    expect(rowsNow(bench)[0]?.orphans).toBeUndefined();
  });
});
