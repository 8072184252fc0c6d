import { expect } from 'vitest';
import { type ExtraState, mayFail, runUntilIdle, sweepFaults } from '../../../test/support/harness/fault-sweep.ts';
import type { Harness } from '../../../test/support/harness/harness.ts';
import type { StackHarness } from '../../../test/support/harness/stacks.ts';
import { stacksOn, withRoot } from '../../../test/support/harness/stacks.ts';
import { requestsNow, sendIssueEvent } from '../../reporting/dashboard/dashboard.fixture.ts';
import { isActiveRequest } from '../../store/dashboard/dashboard-request.ts';
import { check, liveValues, releasedRows, requestedRuns, scan, stagingWith } from './several-rows.fixture.ts';

const benches = new WeakMap<Harness, StackHarness>();

const statesOf = (harness: Harness) => (benches.get(harness) as StackHarness).states;

const extra: ExtraState = {
  describe: (harness) => [...statesOf(harness).values()].map(({ serial, live }) => [serial, [...live]]),
  keep(harness) {
    const kept = structuredClone(statesOf(harness));
    return () => {
      for (const [key, state] of structuredClone(kept)) statesOf(harness).set(key, state);
    };
  },
};

async function first(harness: Harness): Promise<void> {
  const self = await releasedRows(stagingWith(1), undefined, stacksOn(harness));
  benches.set(harness, self);
  self.state('infra/net').live.set('thing.a', 'by hand');
  harness.provider.edit('x', 'by hand');
  await scan(harness);
}

/** The edit's webhook arrives twice. Each checkbox must start exactly one run. */
const repairedBy =
  (...boxes: string[]) =>
  async (harness: Harness): Promise<void> => {
    await check(harness, 'kim', ...boxes).catch(() => undefined);
    await sendIssueEvent(harness, 'kim').catch(() => undefined);
    await runUntilIdle(harness);
    const isOver = () =>
      !requestsNow(harness).some(isActiveRequest) && requestedRuns(harness).every((run) => run.outcome);
    for (let times = 0; times < 4 && !(isOver() && requestsNow(harness).length > 0); times += 1) await harness.sweep();
    const runs = requestedRuns(harness);
    expect(
      requestsNow(harness)
        .map(({ started }) => started)
        .sort(),
    ).toEqual(runs.map(({ id }) => id).sort());
    if (mayFail(harness)) return expect(runs).toHaveLength(boxes.length);
    expect(runs.map(({ outcome }) => outcome)).toEqual(boxes.map(() => 'complete'));
    expect(liveValues(benches.get(harness) as StackHarness)).toEqual({ net: '1', db: '1', app: 'x=1,y=1' });
  };

sweepFaults(
  'repairs both rows, wherever one fault falls',
  { 'Repair all': [repairedBy('repair-all')], 'Checking two boxes': [repairedBy('repair app', 'repair net')] },
  { first, extra, registry: withRoot },
);
