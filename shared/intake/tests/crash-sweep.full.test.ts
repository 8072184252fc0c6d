import { expect } from 'vitest';
import { mayFail, runUntilIdle, sweepFaults } from '../../../test/support/harness/fault-sweep.ts';
import { commitOf, type Harness, mona } from '../../../test/support/harness/harness.ts';
import type { Run } from '../../model/run/run.ts';
import { decodeRun } from '../../model/run/run-codec.ts';

const lines = [{ id: 'a', things: { x: '1' } }];
const runsOf = (harness: Harness): Run[] =>
  harness.memory
    .items()
    .filter((item) => item['item'] === 'run')
    .map(decodeRun);
const events = (harness: Harness) => harness.memory.items().filter((item) => item['kind'] === 'intake');

/** Drains the queues, then runs the schedule a few times while work is pending. */
async function settled(harness: Harness, isPending: () => boolean): Promise<void> {
  await harness.quiet();
  for (let times = 0; times < 4 && isPending(); times += 1) await harness.sweep();
  expect(events(harness).filter((intake) => intake['status'] !== 'done')).toEqual([]);
  expect(harness.logged.filter(({ message }) => / died$/.test(message))).toEqual([]);
}

const hasUnprocessedEvent = (harness: Harness) => events(harness).some((intake) => intake['status'] !== 'done');

/** Creates a failed pull request run to retry. */
async function failed(harness: Harness): Promise<Run> {
  harness.provider.faults.fail((call) => call.method === 'POST', new Error('refused'), 40);
  const run = await harness.release(7, 'one', lines);
  harness.provider.faults.clear();
  return run;
}

sweepFaults('wherever one fault falls (P6, I10, I11)', {
  'a push creates one approval request, shown on its commit and on the merged pull request': async (harness) => {
    harness.code.merged.set(commitOf('one'), 7);
    const id = await harness.push('one', lines);
    await settled(
      harness,
      () => hasUnprocessedEvent(harness) || !runsOf(harness).some((run) => run.phase === 'awaiting'),
    );
    if ((await harness.run(id)).outcome === 'failed' && mayFail(harness)) return;
    expect(runsOf(harness)).toMatchObject([{ id, phase: 'awaiting', approval: { request: { q: 1 } } }]);
    expect(harness.code.checks.get(`${commitOf('one')} lockkeeper / production`)).toMatchObject({
      conclusion: 'action_required',
      externalId: id,
    });
    expect([...harness.code.comments.keys()]).toEqual([
      expect.stringContaining('7 <!-- lockkeeper after the merge: main/production'),
    ]);
    expect(harness.provider.writes).toEqual([]);
  },

  'a broken policy is a failed check and starts nothing': async (harness) => {
    harness.code.commit(commitOf('one'), 'lockkeeper.yaml', 'version: 2\n');
    await harness.push('one', lines);
    await settled(harness, () => hasUnprocessedEvent(harness));
    expect(runsOf(harness)).toEqual([]);
    expect([...harness.code.checks.values()]).toMatchObject([{ name: 'lockkeeper / policy', conclusion: 'failure' }]);
  },

  'a re-run runs once': async (harness) => {
    const first = await failed(harness);
    await harness.happens({
      format: 2,
      event: 'check_run',
      action: 'rerequested',
      ...mona,
      check: { sha: commitOf('one'), externalId: first.id },
    });
    await settled(harness, () => hasUnprocessedEvent(harness) || runsOf(harness).some((run) => run.phase !== 'done'));
    await runUntilIdle(harness);
    const again = runsOf(harness).filter(({ request }) => request.retryOf === first.id);
    expect(again).toHaveLength(1);
    if (again[0]?.outcome === 'failed' && mayFail(harness)) return;
    expect(harness.provider.names()).toEqual(['x=1']);
    expect(harness.code.checks.get(`${commitOf('one')} lockkeeper / preview`)).toMatchObject({ status: 'completed' });
  },

  'a pull request whose webhook was lost is released once, however often the schedule polls': async (harness) => {
    await harness.happens({ format: 2, event: 'push', ...mona, push: { branch: 'elsewhere', sha: commitOf('zero') } });
    await settled(harness, () => hasUnprocessedEvent(harness));
    harness.pull(7, 'one', lines);
    harness.code.updated.set(7, harness.clock.now() - 20 * 60_000);
    for (let times = 0; times < 3; times += 1) {
      harness.queues.deliver({
        queue: 'control',
        at: harness.clock.now(),
        message: { format: 3, look: 'lost', group: 'schedule' },
      });
      await settled(harness, () => hasUnprocessedEvent(harness) || runsOf(harness).some((run) => run.phase !== 'done'));
    }
    await runUntilIdle(harness);
    expect(runsOf(harness)).toHaveLength(1);
    if (runsOf(harness)[0]?.outcome === 'failed' && mayFail(harness)) return;
    expect(harness.provider.names()).toEqual(['x=1']);
  },
});
