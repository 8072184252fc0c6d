import { afterAll, test } from 'vitest';
import { root } from '../release-tree.ts';
import { releases } from '../releases.ts';
import { expectSameBehavior } from '../verdict.ts';
import { observe } from './observe.ts';
import { playerIn } from './player.ts';
import { releasedScenarios } from './released-scenarios.ts';

const parts = 2;

/** Registers a test for every second scenario of each release, so that two workers share them. */
export async function testPart(part: 1 | 2): Promise<void> {
  const today = playerIn(root);
  afterAll(today.stop);
  for (const release of releases.filter(({ scenarios }) => scenarios)) {
    const { files, released, playWith, stop } = await releasedScenarios(release);
    afterAll(stop);
    for (const file of files.filter((_file, index) => index % parts === part - 1))
      test(`${release.version} ${file}`, async () => {
        expectSameBehavior(release, file, observe(await released(file)), observe(await playWith(today, file)));
      });
  }
}
