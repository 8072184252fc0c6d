import { describe, expect, it } from 'vitest';
import { requestNightlyCleanup } from '../../../functions/schedule/nightly.ts';
import { secondPull } from './shared-installation.ts';
import { about, dayMs, upgraded } from './upgraded-installation.ts';

const usedByProduction = about.filter((story) => story.startsWith('production uses'));
const shared = ['reports', 'mode=on'];

describe.each([0, 200])('an installation upgraded from 0.1.0 after %i idle days', (days) => {
  it.each(usedByProduction)('keeps what production uses when the pull request closes first: %s', async (story) => {
    const { close, live, destroyProduction, claims } = await upgraded(story, days);
    const before = live();
    await close(1);
    expect(live()).toEqual(before);
    expect(await destroyProduction()).toMatchObject({ outcome: 'complete' });
    expect([live(), claims()]).toEqual([[], []]);
  });

  it.each(usedByProduction)('refuses the pull request an update of what production uses: %s', async (story) => {
    const { harness, commit, setPull, live } = await upgraded(story, days);
    commit('changed', [{ id: 'setting', things: { mode: 'off' } }]);
    setPull(1, 'changed', true);
    const run = await harness.event('synchronize', 1, 'changed');
    await harness.quiet();
    expect((await harness.report(run)).lines).toMatchObject([
      { id: 'setting', problem: { code: 'OWNED_BY_OTHER_SCOPE' } },
    ]);
    expect(live()).toEqual(expect.arrayContaining(shared));
  });

  it('keeps what production uses when the pull request prunes it', async () => {
    const { harness, commit, pull, live } = await upgraded('production uses a preview', days);
    const before = live();
    commit('emptied', []);
    await pull(1, 'emptied');
    await harness.command({
      intent: 'prune',
      commit: 'emptied',
      scope: 'pr-1',
      pullRequest: 1,
      branch: 'feat-1',
      options: { busy: 'fail', confirmed: true },
    });
    await harness.quiet();
    expect(live()).toEqual(before);
  });

  it('refuses the pull request a recreate of what production uses', async () => {
    const { harness, sim } = await upgraded('production uses a preview', days);
    const run = await harness.command({
      commit: 'shared',
      scope: 'pr-1',
      pullRequest: 1,
      branch: 'feat-1',
      options: { busy: 'fail', recreate: ['db'] },
    });
    await harness.quiet();
    expect([(await harness.run(run)).outcome, sim.writes()]).toEqual(['failed', []]);
  });

  it('keeps what production uses when the nightly clean-up finds the pull request closed', async () => {
    const { harness, setPull, live, destroyProduction } = await upgraded('production uses a preview', days);
    const before = live();
    setPull(1, 'shared', false);
    harness.clock.advance(2 * dayMs);
    await requestNightlyCleanup(harness.world());
    await harness.quiet();
    expect(live()).toEqual(before);
    await destroyProduction();
    expect(live()).toEqual([]);
  });

  it('releases to production again without changing a provider', async () => {
    const { harness, sim, approved, close, live } = await upgraded('production uses a preview', days);
    const before = live();
    expect(await approved(await harness.push('using'))).toMatchObject({ outcome: 'complete' });
    await close(1);
    expect([live(), harness.provider.writes, sim.writes()]).toEqual([before, [], []]);
  });

  it.each([
    ['a preview uses a preview', 1, 2, [...shared, 'own=1']],
    ['a preview uses a preview', 2, 1, shared],
    ['a preview uses a preview, then fails', 1, 2, [...shared, 'own=1']],
    ['a second repository uses a default name', 5, secondPull + 5, ['lockkeeper/preview/pr-5']],
    ['a second repository uses a default name', secondPull + 5, 5, ['lockkeeper/preview/pr-5']],
  ])('%s: closing %i keeps the resources, and closing %i deletes them', async (story, first, last, between) => {
    const { close, live, claims } = await upgraded(story, days);
    await close(first);
    expect(live()).toEqual(between);
    await close(last);
    expect([live(), claims()]).toEqual([[], []]);
  });

  it('never gives production’s resources to a preview that uses them', async () => {
    const { close, live, destroyProduction, claims } = await upgraded('a preview uses production', days);
    expect(await destroyProduction()).toMatchObject({ outcome: 'complete' });
    expect(live()).toEqual(['own=1']);
    await close(2);
    expect([live(), claims()]).toEqual([[], []]);
  });

  it('keeps production’s resources when a preview that uses them closes', async () => {
    const { close, live } = await upgraded('a preview uses production', days);
    await close(2);
    expect(live()).toEqual(shared);
  });

  it('does not keep a resource for a pull request that has closed', async () => {
    const { close, live, claims } = await upgraded('a closed preview used a preview', days);
    await close(1);
    expect([live(), claims()]).toEqual([[], []]);
  });

  it('leaves nothing when production is destroyed before the pull request closes', async () => {
    const { close, live, destroyProduction, claims } = await upgraded('production uses a preview', days);
    expect(await destroyProduction()).toMatchObject({ outcome: 'complete' });
    await close(1);
    expect([live(), claims()]).toEqual([[], []]);
  });
});
