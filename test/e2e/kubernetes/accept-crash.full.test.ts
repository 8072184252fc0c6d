/** Injects a fault at each call of `drift accept`, and of the release that ends the acceptance. The clusters are in memory. */
import { expect } from 'vitest';
import { recordOverrideForRun } from '../../../shared/store/overrides/adoption.ts';
import { listAcceptances } from '../../../shared/store/overrides/override.ts';
import { runIdOf } from '../../../shared/store/runs/create-run.ts';
import { isoNow, isoTime } from '../../../shared/time/timestamps.ts';
import { clustersOn, releaseLine, withHelm } from '../../support/harness/clusters.ts';
import { runUntilIdle, sweepFaults } from '../../support/harness/fault-sweep.ts';
import { type Harness, maintainer, scopeOf } from '../../support/harness/harness.ts';
import type { FakeRelease } from '../../support/ports/fake-clusters.ts';

const releases = new WeakMap<Harness, FakeRelease | undefined>();
const preview = { scope: 'pr-7', branch: 'feat-7' };

async function first(harness: Harness): Promise<void> {
  const clusters = clustersOn(harness);
  harness.pull(7, 'one', [releaseLine({ a: '1', b: '1' })]);
  await harness.command({ commit: 'one', ...preview });
  await harness.quiet();
  releases.set(harness, clusters.at('one').releases.get('web/shop'));
  delete releases.get(harness)?.live['a'];
}

async function acceptAndRelease(harness: Harness): Promise<void> {
  const [start, { table }] = ['a command', harness.memory];
  const run = runIdOf(start, { plan: { name: 'main' }, environment: 'preview' });
  const times = { at: isoNow(harness.clock), until: isoTime(harness.clock.now() + 86_400_000) };
  const acceptance = { kind: 'accept', line: 'app', by: maintainer, reason: 'outage', ...times } as const;
  await recordOverrideForRun({ table, ids: harness.world().ids }, scopeOf(7), start, run, acceptance);
  await harness.command({ start, commit: 'one', ...preview, options: { busy: 'fail', accept: 'app' } });
  await runUntilIdle(harness);
  expect(releases.get(harness)?.live).toEqual({ b: '1' });
  expect(await listAcceptances(table, scopeOf(7))).toMatchObject([{ found: { length: 1 } }]);

  harness.pull(7, 'two', [releaseLine({ a: '1', b: '1' })]);
  Object.assign(releases.get(harness)?.live ?? {}, { a: '1' });
  const next = await harness.command({ commit: 'two', ...preview });
  await runUntilIdle(harness);
  expect(await harness.statuses(next)).toEqual({ app: 'unchanged' });
  expect(await listAcceptances(table, scopeOf(7))).toEqual([]);
}

sweepFaults('with one fault at each call', { 'An accepted deletion': acceptAndRelease }, { first, registry: withHelm });
