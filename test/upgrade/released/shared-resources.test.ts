import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { Run } from '../../../shared/model/run/run.ts';
import { answer, throughAws } from '../../support/harness/approvals.ts';
import { commitOf } from '../../support/harness/harness.ts';
import { fixtureOptions, loadStores } from '../restore.ts';
import { openSharedInstallation, secondPull, sharedFixture } from './shared-installation.ts';

const fixtures = sharedFixture.array().parse(JSON.parse(String(gunzipSync(readFileSync(join(import.meta.dirname, '5683c354/shared-resources.json.gz'))))));
const about = fixtures.map(({ made }) => made.about);
const dayMs = 86_400_000;

/** @param days how long the installation was idle. After 180 days, only items without a lifetime and receipts are left. */
async function upgraded(story: string, days: number) {
  const recorded = fixtures[about.indexOf(story)];
  if (!recorded) throw new Error(`there is no fixture "${story}"`);
  const now = recorded.now + days * dayMs;
  const installation = await openSharedInstallation(join(import.meta.dirname, '../../..'), fixtureOptions);
  const { harness, sim, commit, setPull, pull, pulls } = installation;
  onTestFinished(sim.stop);
  await loadStores(harness, {
    ...recorded,
    now,
    items: recorded.items.filter(({ ttl }) => typeof ttl !== 'number' || ttl * 1000 > now),
    objects: Object.fromEntries(Object.entries(recorded.objects).filter(([key]) => days === 0 || key.startsWith('receipts/'))),
  });
  sim.control.reset({ ...sim.state(), ...recorded.cloud });
  for (const [name, changes] of Object.entries(recorded.commits)) commit(name, changes);
  for (const [key, { commit: name, open }] of Object.entries(recorded.pulls)) setPull(Number(key), name, open);
  harness.code.tips.set('main', commitOf(recorded.main));

  async function approved(id: string): Promise<Run> {
    await harness.quiet();
    const run = await harness.run(id);
    return run.phase === 'awaiting' ? answer(harness, run, 'approve', throughAws('kim')) : run;
  }
  return {
    ...installation,
    recorded,
    approved,
    close: (key: number) => pull(key, pulls[key]?.commit ?? '', false),
    destroyProduction: async () =>
      approved(await harness.command({ intent: 'destroy', commit: recorded.main, environment: 'production', scope: 'main', branch: 'main' })),
    /** Everything at the providers, except Neon's root branch. */
    live: () => [...(sim.state().neon.projects[0]?.branches ?? []).slice(1).map(({ name }) => name), ...harness.provider.names()],
    claims: () => harness.memory.items().filter(({ sk }) => sk === 'CLAIM'),
  };
}

const usedByProduction = about.filter((story) => story.startsWith('production uses'));
const shared = ['reports', 'mode=on'];

describe.each([0, 200])('an installation upgraded from 5683c354 after %i idle days', (days) => {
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
    expect((await harness.report(run)).lines).toMatchObject([{ id: 'setting', problem: { code: 'OWNED_BY_OTHER_SCOPE' } }]);
    expect(live()).toEqual(expect.arrayContaining(shared));
  });

  it('keeps what production uses when the pull request prunes it', async () => {
    const { harness, commit, pull, live } = await upgraded('production uses a preview', days);
    const before = live();
    commit('emptied', []);
    await pull(1, 'emptied');
    await harness.command({ intent: 'prune', commit: 'emptied', scope: 'pr-1', pullRequest: 1, branch: 'feat-1', options: { busy: 'fail', confirmed: true } });
    await harness.quiet();
    expect(live()).toEqual(before);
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
