import { expect, test } from 'vitest';
import { allowedDifferences } from './allowed.ts';
import { releases } from './releases.ts';
import { releasedScenarios } from './scenarios/released-scenarios.ts';
import { hosts } from './workflows/story.ts';

// No other test would find such an entry stale.
test('each allowed difference names scenarios or workflows that the guard plays', async () => {
  const played = new Set<string>();
  for (const release of releases) {
    const files = release.scenarios ? (await releasedScenarios(release)).files : [];
    for (const subject of [...files, ...Object.keys(hosts)]) played.add(`${release.version} ${subject}`);
  }
  const named = allowedDifferences.flatMap(({ release, steps }) =>
    Object.keys(steps).map((name) => `${release} ${name}`),
  );

  expect(played.size).toBeGreaterThan(1_000);
  expect(named.filter((name) => !played.has(name))).toEqual([]);
});
