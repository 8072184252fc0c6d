/** The guard catches breaks that are planted in today's product, and ignores a change of wording. */
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { guardMutants } from '../../../mutation/guard-mutants.ts';
import { allowedDifferences } from '../allowed.ts';
import { type Difference, differences, violations } from '../compare.ts';
import { root } from '../release-tree.ts';
import { type Release, releases } from '../releases.ts';
import { observe } from './observe.ts';
import { type Plant, type Player, playerIn } from './player.ts';
import type { Recording } from './recorder.ts';
import { releasedScenarios } from './released-scenarios.ts';

const release = releases.find(({ version }) => version === '0.3.0') as Release;
const { released, playWith, stop } = await releasedScenarios(release);
afterAll(stop);

function playerWith(plant?: Plant): Player {
  const player = playerIn(root, plant);
  onTestFinished(player.stop);
  return player;
}

const differencesIn = async (file: string, today: Recording): Promise<Difference[]> =>
  differences(observe(await released(file)), observe(today));

const violationsIn = (file: string, found: readonly Difference[]): string[] =>
  violations(release.version, file, found, allowedDifferences);

test.each(guardMutants)('the guard fails if $name', async ({ name, scenarios, field }) => {
  const preload = new URL('../../../mutation/register.ts', import.meta.url);
  const player = playerWith({ preload, variables: { LOCKKEEPER_MUTANT: name } });
  for (const file of scenarios) {
    const found = await differencesIn(file, await playWith(player, file));
    const planted = found.filter((difference) => field.test(difference.field));
    const others = found.filter((difference) => !planted.includes(difference));

    expect(violationsIn(file, found), file).not.toEqual([]);
    expect(violationsIn(file, others), file).toEqual([]);
  }
});

test('the guard passes if messages, buttons and checkboxes are reworded', async () => {
  const [plain, reworded] = [playerWith(), playerWith({ preload: new URL('reword.ts', import.meta.url) })];
  const files = [
    'adoption/another-scope-owns-it.yaml',
    'approval/button-approves.yaml',
    'approval/expired.yaml',
    'dashboard/forged-request.yaml',
    'holds/by-hand-soak.yaml',
  ];
  const messages = ({ steps }: Recording) => JSON.stringify(steps).match(/"message":"[^"]*"/g);
  for (const file of files)
    expect(violationsIn(file, await differencesIn(file, await playWith(reworded, file)))).toEqual([]);

  const [first = ''] = files;
  expect(messages(await playWith(reworded, first))).not.toEqual(messages(await playWith(plain, first)));
});
