import { expect } from 'vitest';
import { mayFail, type Part, runUntilIdle, sweepFaults } from '../../../test/support/harness/fault-sweep.ts';
import { commitOf } from '../../../test/support/harness/harness.ts';
import type { ReportedCheck } from '../../ports/code-host.ts';
import { passedChecksKey } from '../../table/keys.ts';
import { pushWaiting, reportTest, runsIn } from './ci.fixture.ts';

const policy = {
  events: { push: ['staging'] },
  environments: { staging: { wait_for: ['test'], wait_for_timeout: '12h' } },
};

const report =
  (state: ReportedCheck['state'], outcomes: readonly string[]): Part =>
  async (harness, id) => {
    expect(harness.provider.writes).toEqual([]);
    reportTest(harness, state);
    for (const minutes of [30, 30]) await harness.sweep(minutes);
    await runUntilIdle(harness);
    if (!mayFail(harness)) expect(runsIn(harness, 'staging').map(({ outcome }) => outcome)).toEqual(outcomes);
    return id;
  };

const findPass: Part = async (harness, id) => {
  const key = passedChecksKey('7101', commitOf('a'));
  if (!mayFail(harness)) expect((await harness.memory.table.get(key))?.['passed']).toEqual(new Set(['//test']));
  return id;
};

const push: Part = (harness) => pushWaiting(harness, 'a', {}, policy);

sweepFaults('with one fault and no webhook', {
  'a release waits for its check': [push, report('passed', ['complete']), findPass],
  'a re-run continues a stopped release once': [
    push,
    report('failed', ['failed']),
    report('passed', ['failed', 'complete']),
  ],
});
