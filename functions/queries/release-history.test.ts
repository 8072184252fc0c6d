import { expect, it } from 'vitest';
import { commitOf, type Harness, repository } from '../../test/support/harness/harness.ts';
import { createRollbacks, setting } from '../../test/support/harness/rollbacks.ts';
import { marksOf } from './history-text.ts';
import { readHistories } from './release-history.ts';

async function releasesIn(harness: Harness) {
  const production = { plan: 'main', environment: 'production', current: { state: 'never' } };
  const [history] = await readHistories({ store: harness.world(), repository } as never, [production] as never, {});
  return history?.releases ?? [];
}

it('without a clone, gives a rollback the subject that its release has recorded', async () => {
  const { release, rollBack, harness } = createRollbacks();
  Object.assign(harness.code.host, {
    commits: async (_: unknown, { commit }: { commit: string }) => [
      { sha: commit, subject: 'Raise the price', authors: [] },
    ],
  });
  for (const commit of ['1', '2', '3']) await release(commit, [setting('price', commit)]);
  await rollBack();

  const subjects = (await releasesIn(harness))
    .filter(({ commit }) => commit === commitOf('2'))
    .map(({ subject }) => subject);
  expect(subjects).toEqual(['Raise the price', 'Raise the price']);
});

it('names the first rollback that took a release back', async () => {
  const { release, rollBack, harness } = createRollbacks();
  for (const commit of ['1', '2', '3']) await release(commit, [setting('price', commit)]);
  const first = await rollBack();
  await rollBack();
  await rollBack({ to: commitOf('2') });

  const faulty = (await releasesIn(harness)).find(({ commit }) => commit === commitOf('3'));

  expect(faulty?.takenBackBy?.run).toBe(first.run);
});

it('marks a release of only some lines as partial', async () => {
  const { release, merge, command, approved, harness } = createRollbacks();
  await release('1', [setting('price', 1), setting('tax', 1)]);
  await merge('2', [setting('price', 2), setting('tax', 2)]);
  await approved(await command('2', { purpose: { name: 'partial-apply', selection: { only: ['price'] } } }));

  const releases = await releasesIn(harness);

  expect(harness.provider.names()).toEqual(['price=2', 'tax=1']);
  expect(releases.map((one) => [one.commit, one.only, marksOf(one).some(({ text }) => text === 'partial')])).toEqual([
    [commitOf('2'), ['price'], true],
    [commitOf('1'), undefined, false],
  ]);
});
