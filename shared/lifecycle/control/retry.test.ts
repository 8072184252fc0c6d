import { expect, test } from 'vitest';
import { commitOf, createHarness } from '../../../test/support/harness/harness.ts';
import { retryRun } from './retry.ts';

const one = [{ id: 'a', things: { x: '1' } }];
const broken = [{ id: 'a', thngs: { x: '1' } }];

test('a failed run is run again as a new one, for the same commit, plan, environment, scope and options (P6)', async () => {
  const harness = createHarness();
  harness.pull(7, 'one', [{ id: 'a', things: { x: { secret: 'env://NOT_THERE' } } }]);
  const id = await harness.command({ commit: 'one', options: { busy: 'fail', reconcile: true } });
  await harness.quiet();
  const failed = await harness.run(id);
  expect(failed.outcome).toBe('failed');
  harness.secrets.set('NOT_THERE', 'it is there now');
  const again = await retryRun(harness.world(), failed);
  await harness.quiet();
  expect(again).not.toBe(id);
  expect(await harness.run(again)).toMatchObject({
    outcome: 'complete',
    request: { intent: 'apply', options: { busy: 'fail', reconcile: true } },
    commit: commitOf('one'),
    scope: 'branch-x',
  });
  expect(await harness.run(id)).toMatchObject({ outcome: 'failed' });
});

test('a duplicate event starts only one retry (I10)', async () => {
  const harness = createHarness();
  const run = await harness.release(7, 'one', broken);
  const ids = [await retryRun(harness.world(), run, 'an intake'), await retryRun(harness.world(), run, 'an intake')];
  expect(new Set(ids).size).toBe(1);
  expect(await retryRun(harness.world(), run)).not.toBe(ids[0]);
});

test('a retry of an outdated commit applies nothing', async () => {
  const harness = createHarness();
  const old = await harness.release(7, 'one', broken);
  await harness.release(7, 'two', [{ id: 'a', things: { y: '2' } }]);
  const again = await retryRun(harness.world(), old);
  await harness.quiet();
  expect((await harness.run(again)).outcome).toBe('superseded');
  expect(harness.provider.names()).toEqual(['y=2']);
});

test('a waiting run resumes in its next round', async () => {
  const harness = createHarness();
  const run = await harness.release(7, 'one', [
    { id: 'a', things: { x: '1' } },
    { id: 'b', things: { y: { from: 'a.url' } } },
  ]);
  expect(run.phase).toBe('waiting');
  expect(await retryRun(harness.world(), run)).toBe(run.id);
  expect(await harness.run(run.id)).toMatchObject({ round: 2, phase: 'preparing' });
});

test('a run in progress or awaiting approval is refused with a hint', async () => {
  const harness = createHarness();
  harness.pull(7, 'one', one);
  const id = await harness.command({ commit: 'one', environment: 'production', scope: 'main' });
  await expect(retryRun(harness.world(), await harness.run(id))).rejects.toMatchObject({
    problem: { code: 'RUN_NOT_OVER' },
  });
  await harness.quiet();
  const asking = await harness.run(id);
  const digest = asking.approval.request?.digest.slice(0, 12);
  const next = [
    { verb: 'approve', digest },
    { verb: 'reject', digest },
  ];
  await expect(retryRun(harness.world(), asking)).rejects.toMatchObject({ problem: { code: 'RUN_NOT_OVER', next } });
});
