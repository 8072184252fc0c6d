import { expect, it } from 'vitest';
import { commitOf, repository } from '../../../test/support/harness/harness.ts';
import { createRollbacks, setting } from '../../../test/support/harness/rollbacks.ts';
import { readHistories } from './release-history.ts';

it('without a clone, gives a rollback the subject that its release has recorded', async () => {
  const { release, rollBack, harness } = createRollbacks();
  Object.assign(harness.code.host, {
    commits: async (_: unknown, { commit }: { commit: string }) => [
      { sha: commit, subject: 'Raise the price', authors: [] },
    ],
  });
  for (const commit of ['1', '2', '3']) await release(commit, [setting('price', commit)]);
  await rollBack();
  const production = { plan: 'main', environment: 'production', current: { state: 'never' } };

  const [history] = await readHistories({ store: harness.world(), repository } as never, [production] as never, {});

  const subjects = history?.releases.filter(({ commit }) => commit === commitOf('2')).map(({ subject }) => subject);
  expect(subjects).toEqual(['Raise the price', 'Raise the price']);
});
