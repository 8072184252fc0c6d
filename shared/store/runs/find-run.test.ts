import { expect, it } from 'vitest';
import { createHarness, repository } from '../../../test/support/harness/harness.ts';
import { findRun } from './find-run.ts';
import { latestRuns, maxListedRuns } from './latest-runs.ts';

it('finds a run by its prefix after it has left the list', async () => {
  const harness = createHarness('installation');
  const store = harness.world();
  const push = async (name: string) => {
    harness.clock.advance(1_000);
    await harness.push(name, [], { environments: ['production'] });
    await harness.quiet();
  };
  await push('first');
  const [{ id } = { id: 'none' }] = await latestRuns(store, repository.id);
  for (let at = 0; at < maxListedRuns; at++) await push(`later-${at}`);

  expect((await latestRuns(store, repository.id)).map((run) => run.id)).not.toContain(id);
  expect((await findRun(store, repository.id, id.slice(0, 12))).id).toBe(id);
  await expect(findRun(store, repository.id, 'none')).rejects.toMatchObject({
    problem: { code: 'NOT_FOUND', hint: expect.stringContaining('whole id') },
  });
});
