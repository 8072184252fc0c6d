/** Opens the recorded installations of 0.1.0 with the current code. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { onTestFinished } from 'vitest';
import type { Run } from '../../../shared/model/run/run.ts';
import { answer, throughAws } from '../../support/harness/approvals.ts';
import { commitOf } from '../../support/harness/harness.ts';
import { fixtureOptions, loadStores } from '../restore.ts';
import { openSharedInstallation, sharedFixture } from './shared-installation.ts';

const fixtures = sharedFixture
  .array()
  .parse(JSON.parse(String(gunzipSync(readFileSync(join(import.meta.dirname, '5683c354/shared-resources.json.gz'))))));
export const about = fixtures.map(({ made }) => made.about);
export const dayMs = 86_400_000;

/** @param days how long the installation was idle. After 180 days, only items without a lifetime and receipts are left. */
export async function upgraded(story: string, days: number) {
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
    objects: Object.fromEntries(
      Object.entries(recorded.objects).filter(([key]) => days === 0 || key.startsWith('receipts/')),
    ),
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
      approved(
        await harness.command({
          intent: 'destroy',
          commit: recorded.main,
          environment: 'production',
          scope: 'main',
          branch: 'main',
        }),
      ),
    /** Everything at the providers, except Neon's root branch. */
    live: () => [
      ...(sim.state().neon.projects[0]?.branches ?? []).slice(1).map(({ name }) => name),
      ...harness.provider.names(),
    ],
    claims: () => harness.memory.items().filter(({ sk }) => sk === 'CLAIM'),
  };
}
