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
async function scanned(harness: Harness): Promise<void> {
  harness.clock.advance(60_000);
  const commit = harness.code.tips.get('main') ?? '';
  slots += 1;
  const scan = { by: 'schedule', slot: `slot ${slots}` } as const;
  await startScan(harness.world(), {
    repository,
    plan: { name: 'main', path: 'release.plan.yaml' },
    environment: 'staging',
    commit,
    scan,
  });
  await harness.quiet();
}

const benchWithScans = (staging = '{drift: {enabled: true}}'): Harness => {
  const harness = harnessWithDashboard(staging);
  harness.code.people.set('mona', 'write');
  return harness;
};

/** Drift in `x` blocked a push and was then repaired, leaving `y` pending. */
async function pendingAfterRepair(): Promise<Harness> {
  const harness = benchWithScans();
  await pushed(harness, 'one', released);
  harness.provider.edit('x', 'by hand');
  await pushed(harness, 'two', newer);
  await scanned(harness);
  await edited(harness, 'mona', selecting('repair'));
  await harness.quiet();
  return harness;
}

const stateNow = (harness: Harness): string => rowsNow(harness).map(rowState).join();

describe('a row', () => {
  it('keeps its pending changes and checkbox while scans fail', async () => {
    const harness = await pendingAfterRepair();
    const [before] = rowsNow(harness);
    expect(before?.pending?.digest).toBeDefined();
    for (const times of [1, 2]) {
      harness.provider.faults.fail(() => true, refused, 500);
      await scanned(harness);
      harness.provider.faults.clear();
      const [row] = rowsNow(harness);
      expect(row).toMatchObject({
        pending: before?.pending,
        lastRead: before?.lastRead,
        check: { code: 'PROVIDER_AUTH', times },
      });
      expect(bodyNow(harness)).toContain('### Pending (1)');
      expect(bodyNow(harness)).toContain('with `PROVIDER_AUTH`. This row may be out of date.');
      expect(bodyNow(harness)).toContain(`digest="${before?.pending?.digest}"`);
    }
    await scanned(harness);
    expect(rowsNow(harness)[0]?.check).toBeUndefined();
    expect(stateNow(harness)).toBe('pending');
  });

  it('is not in sync if its first scan failed', async () => {
    const harness = benchWithScans();
    await pushed(harness, 'one', released);
    await harness.memory.table.write(
      { pk: `DASH#${repository.id}`, sk: 'ROW#main#staging' },
      { remove: ['seen', 'applied'] },
      { is: 'always' },
    );
    harness.provider.faults.fail(() => true, refused, 500);
    await scanned(harness);
    expect(stateNow(harness)).toBe('unknown');
    harness.provider.faults.clear();
    await scanned(harness);
    expect(stateNow(harness)).toBe('in-sync');
  });

  it('keeps a plan failure until every line is scanned', async () => {
    const harness = benchWithScans();
    await pushed(harness, 'one', released);
    await pushed(harness, 'two', [{ id: 'a', op: 'nonsense' }]);
    expect(stateNow(harness)).toBe('preview-failed');
    harness.code.tips.set('main', harness.code.history[0] ?? '');
    harness.provider.faults.fail(() => true, refused, 500);
    await scanned(harness);
    expect(stateNow(harness)).toBe('preview-failed');
  });

  it('is rescanned after a destroy', async () => {
    const harness = harnessWithDashboard();
    await pushed(harness, 'one', released);
    await harness.command({ intent: 'destroy', commit: 'one', environment: 'staging', scope: 'main', branch: 'main' });
    await harness.quiet();
    expect(harness.provider.names()).toEqual([]);
    expect(stateNow(harness)).toBe('pending');
    expect(rowsNow(harness)[0]?.pending?.counts).toEqual({ create: 2 });
    expect(bodyNow(harness)).not.toContain('Recently deployed');
  });

  it('is rescanned exactly once when a crash interrupts the end of a run (P1)', async () => {
    const harness = harnessWithDashboard();
    await pushed(harness, 'one', released);
    const id = await harness.command({
      intent: 'destroy',
      commit: 'one',
      environment: 'staging',
      scope: 'main',
      branch: 'main',
    });
    await harness.quiet();
    const looks = () => harness.memory.items().filter(({ sk, kind }) => sk === 'META' && kind === 'drift');
    const [look, ...others] = looks();
    expect(others).toEqual([]);
    await harness.memory.table.write({ pk: String(look?.pk), sk: 'META' }, { delete: true }, { is: 'always' });
    for (const _again of [1, 2]) {
      await queueStep(harness.world(), { id, repository });
      await harness.quiet();
    }
    expect(looks().map(({ pk }) => pk)).toEqual([look?.pk]);
  });

  it('is rescanned for pending changes after a failed apply', async () => {
    const harness = harnessWithDashboard();
    await pushed(harness, 'one', released);
    harness.provider.faults.fail(({ method }) => method !== 'GET', refused, 1);
    await pushed(harness, 'two', newer);
    const [row] = rowsNow(harness);
    expect(row?.lastFailed).toMatchObject({ status: 'failed' });
    expect(row?.pending).toMatchObject({ counts: { update: 1 } });
    expect(bodyNow(harness)).toMatch(/\*\*Apply\*\* 1 pending change/);
  });

  it('is not in sync if that rescan fails', async () => {
    const harness = harnessWithDashboard();
    await pushed(harness, 'one', released);
    harness.provider.faults.fail(({ method }) => method !== 'GET', refused, 500);
    await pushed(harness, 'two', newer);
    expect(stateNow(harness)).not.toBe('in-sync');
  });

  it('shows pending changes, not a plan failure, when known drift blocks a push', async () => {
    const harness = benchWithScans();
    await pushed(harness, 'one', released);
    harness.provider.edit('x', 'by hand');
    await scanned(harness);
    await pushed(harness, 'two', newer);
    expect(stateNow(harness)).toBe('pending');
    expect(bodyNow(harness)).toMatch(/❌ The last run, .*, ended with status `failed` \(`DRIFT_CHANGED`\)/);
    expect(bodyNow(harness)).toContain('**Repair** 1 drifted resource');
    expect(rowsNow(harness)).toMatchObject([{ pending: { counts: { update: 1 } }, drift: { counts: { changed: 1 } } }]);
  });

  it('is rescanned once when new drift blocks a push, even with scheduled scans off', async () => {
    const harness = harnessWithDashboard();
    await pushed(harness, 'one', released);
    harness.provider.edit('x', 'by hand');
    await pushed(harness, 'two', newer);
    expect(rowsNow(harness)).toMatchObject([{ pending: { counts: { update: 1 } }, drift: { counts: { changed: 1 } } }]);
    expect(bodyNow(harness)).toContain('**Repair** 1 drifted resource only');
    expect(harness.memory.items().filter(({ sk, kind }) => sk === 'META' && kind === 'drift')).toHaveLength(1);
  });

  it('does not record a repair as a deployment', async () => {
    const harness = await pendingAfterRepair();
    expect(harness.provider.find('x')?.value).toBe('1');
    expect(rowsNow(harness)[0]?.applied?.commit).toBe(harness.code.history[0]);
  });

  it('shows the last repair until the next deployment', async () => {
    const harness = await pendingAfterRepair();
    expect(rowsNow(harness)[0]).toMatchObject({ repaired: { by: 'mona' } });
    expect(bodyNow(harness)).toMatch(/🔧 Drift repaired by `mona` in run `\w{12}` on .*\./);
    await edited(harness, 'mona', selecting('apply'));
    await harness.quiet();
    expect(bodyNow(harness)).not.toContain('🔧');
  });

  it('keeps the last deployment after a no-op run', async () => {
    const harness = harnessWithDashboard();
    await pushed(harness, 'one', released);
    const [before] = rowsNow(harness);
    harness.clock.advance(60_000);
    await pushed(harness, 'two', released);
    const [row] = rowsNow(harness);
    expect(row?.lastRead?.run).not.toBe(before?.lastRead?.run);
    expect(row?.applied).toEqual(before?.applied);
  });

  it('counts orphans', async () => {
    const harness = benchWithScans();
    await pushed(harness, 'one', released);
    await pushed(harness, 'two', released.slice(0, 1));
    expect(bodyNow(harness)).toContain(
      '🧹 1 resource is no longer in the plan. Once the whole plan is released, comment `/lockkeeper prune --env staging` on a merged pull request, or run `lockkeeper resource prune --env staging --branch main` to list it.',
    );
    await scanned(harness);
    expect(rowsNow(harness)[0]?.orphans).toBe(1);
    await pushed(harness, 'three', released);
    expect(rowsNow(harness)[0]?.orphans).toBeUndefined();
  });
});
