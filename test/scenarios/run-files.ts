import { globSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, it } from 'vitest';
import { type ClockedCloud, openCloud } from '../support/harness/cloud.ts';
import { play } from './play.ts';
import { readScenario } from './scenario.ts';

/** Sorted paths, relative to the scenarios folder. */
export const scenarioFiles = (): string[] =>
  globSync('**/*.yaml', { cwd: import.meta.dirname, exclude: ['decisions/table.yaml'] }).sort();

/** Registers the even or odd scenarios, so that two workers can share them. */
export function playHalf(half: 0 | 1): void {
  let cloud: ClockedCloud;
  beforeAll(async () => {
    cloud = await openCloud();
  });
  afterAll(() => cloud.stop());

  const mine = scenarioFiles().filter((_, index) => index % 2 === half);
  for (const [area, files] of Map.groupBy(mine, (file) => file.split('/')[0] ?? '')) {
    describe(area, () => {
      for (const file of files) {
        const scenario = readScenario(join(import.meta.dirname, file));
        const cited = scenario.rules.length > 0 ? ` (${scenario.rules.join(', ')})` : '';
        it(`${scenario.name}${cited}`, () => play(cloud, scenario));
      }
    });
  }
}
