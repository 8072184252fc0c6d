/** Each moment is an installation with work left. Today's code must finish it as the release did. */
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { brokenChains } from '../../scenarios/invariants.ts';
import { type ClockedCloud, openCloud } from '../../support/harness/cloud.ts';
import { moment, playRest, resume } from './moment.ts';
import { readJsonFixture, releases } from './release-folder.ts';

let cloud: ClockedCloud;
beforeAll(async () => {
  cloud = await openCloud('direct');
});
afterAll(() => cloud.stop());

describe.each(releases)('an installation upgraded from %s goes on', (_version, folder) => {
  for (const recorded of moment.array().parse(readJsonFixture(folder, 'installation.json.br')))
    test(recorded.title, async () => {
      const fixture = await resume(cloud, recorded);
      expect(await playRest(fixture)).toEqual(recorded.next.map(({ result }) => result));
      expect(await brokenChains(fixture, false)).toEqual([]);
      expect(fixture.house.queues.waiting()).toEqual([]);
    });
});
