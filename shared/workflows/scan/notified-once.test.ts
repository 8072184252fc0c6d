import { expect, test } from 'vitest';
import { commitOf, createHarness, type Harness, planPath, repository } from '../../../test/support/harness/harness.ts';
import { announced, itemsOf, released, scans } from '../../../test/support/harness/scans.ts';
import { startScan } from '../../store/scans/start-scan.ts';

async function start(harness: Harness, slot: string): Promise<void> {
  harness.clock.advance(1_000);
  const plan = { name: 'main', path: planPath };
  await startScan(harness.world(), {
    repository,
    plan,
    environment: 'preview',
    commit: commitOf('c1'),
    scan: { by: 'schedule', slot },
  });
}

/** Pauses a scan just before it stores its findings, and runs `meanwhile`. */
async function late(meanwhile: (harness: Harness) => Promise<void>): Promise<Harness> {
  const harness = createHarness('installation');
  await released(harness);
  harness.provider.edit('a', 'by hand');
  await start(harness, 'first');
  harness.fates.plan(1, 'frozen', (name) => name === 'objects.put');
  const still = harness.fates.frozen();
  const first = harness.quiet();
  await still;
  await meanwhile(harness);
  harness.fates.thaw();
  await first;
  await harness.quiet();
  expect(scans(harness).map(({ phase }) => phase)).not.toContain('planning');
  return harness;
}

test('concurrent scans report the same drift once', async () => {
  const harness = await late(async (at) => {
    await start(at, 'second');
    await at.quiet();
  });
  expect(scans(harness)).toHaveLength(2);
  expect(new Set(announced(harness)).size).toBe(1);
  expect(itemsOf(harness, 'DRIFT#a')).toMatchObject([{ told: [expect.any(String)] }]);
});

test('an older scan does not report drift that a newer one found resolved', async () => {
  const harness = await late(async (at) => {
    at.provider.edit('a', 'one');
    await start(at, 'second');
    await at.quiet();
  });
  expect(announced(harness)).toEqual([]);
});
