import { expect, it } from 'vitest';
import { createHarness, repository } from '../../../test/support/harness/harness.ts';
import { findPlan } from '../approvals/find-plan.ts';
import { findRun } from './find-run.ts';
import { latestRuns, maxListedRuns, recentRuns } from './latest-runs.ts';

it('finds a run and its plan by their prefixes after it has left the list', async () => {
  const harness = createHarness('installation');
  const store = harness.world();
  const push = async (name: string) => {
    harness.clock.advance(1_000);
    await harness.push(name, [{ id: 'a', things: { x: name } }], { environments: ['production'] });
    await harness.quiet();
  };
  await push('first');
  const [first] = await latestRuns(store, repository.id);
  const { id = 'none', approval } = first ?? {};
  for (let at = 0; at < maxListedRuns; at++) await push(`later-${at}`);

  expect((await latestRuns(store, repository.id)).map((run) => run.id)).not.toContain(id);
  expect((await findRun(store, repository.id, id.slice(0, 12))).id).toBe(id);
  const { digest = 'none' } = approval?.request ?? {};
  expect((await findPlan(store, repository.id, digest.slice(0, 12))).digest).toBe(digest);
  const all = (await recentRuns(store.table, repository.id)).map((run) => run.id);
  const alike = all.filter((one) => one[0] === id[0]).length;
  expect(alike).toBeGreaterThan(1);
  await expect(findRun(store, repository.id, id.slice(0, 1))).rejects.toThrow(`${alike} runs begin with`);
  await expect(findRun(store, repository.id, 'none')).rejects.toMatchObject({
    problem: { code: 'NOT_FOUND', hint: expect.stringContaining('whole id') },
  });
});
