import { afterAll, beforeAll, expect, it } from 'vitest';
import { type ClockedCloud, openCloud } from '../../support/harness/cloud.ts';
import { createFixture } from '../fixture.ts';
import type { Step } from '../options.ts';
import { playStep } from '../play.ts';
import { scenarioSchema } from '../scenario.ts';

let cloud: ClockedCloud;
beforeAll(async () => {
  cloud = await openCloud('direct');
});
afterAll(() => cloud.stop());

const scenario = scenarioSchema.parse({
  name: 'A reset on every push',
  plan: [
    { id: 'db', adapter: 'neon', op: 'branch', reset_on: '${ctx.git.sha}' },
    { id: 'env', adapter: 'vercel', op: 'env', values: { URL: { from: 'db.connection_string' } } },
  ],
  settings: { vercel: { builds: 'never' } },
  steps: [{ open: 'feat' }],
});

it.each(['provider.fetch', 'table.write'])(
  'a crash after any %s of a reset leaves one reset and a working variable',
  async (of) => {
    const fixture = createFixture(cloud, scenario);
    await playStep(fixture, scenario.steps[0] as Step);
    let after = 0;
    do {
      const { seen } = await playStep(fixture, { push: true, fault: { of, line: 'db', after, is: 'after' } } as Step);
      const { neon, vercel } = cloud.sim.state();
      const [parent, own] = (neon.projects[0]?.branches ?? []).map(({ roles }) => roles[0]?.password);
      const resets = seen.writes.filter(({ path }) => path.endsWith('/restore'));
      expect([seen.run?.outcome, resets.length, own === parent], `after ${after}`).toEqual(['complete', 1, false]);
      expect(vercel.projects[0]?.variables.at(-1)?.value).toContain(own);
      after++;
    } while (fixture.house.fates.met() !== undefined);
    expect(after).toBeGreaterThan(3);
  },
);
