/** Every scenario that can carry the canaries. One play serves both its own expectations and the search for leaks. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type Tally, tallyText } from '../support/canaries/search.ts';
import { canaries } from '../support/canaries/values.ts';
import { type ClockedCloud, openCloud } from '../support/harness/cloud.ts';
import type { ScenarioFixture } from './fixture.ts';
import { play } from './play.ts';
import { type LeakPlay, playForLeaks, playForLeaksAndExpectations } from './play-for-leaks.ts';
import { quickFiles } from './quick/list.ts';
import { scenarioFiles, scenarioIn, titleOf } from './run-files.ts';
import { type CanaryScenario, withCanaries, withCanariesInStacks } from './with-canaries.ts';

let cloud: ClockedCloud;
const tally: Tally = new Map();
let [played, carried, quoting, replayed] = [0, 0, 0, 0];

beforeAll(async () => {
  cloud = await openCloud('direct');
});
afterAll(async () => {
  await cloud.stop();
  process.stderr.write(
    `searched for ${canaries.length} canaries in ${played} scenarios, of which ${carried} wrote them and ${quoting} had them quoted; ${replayed} were played again without them:\n${tallyText(tally)}\n`,
  );
});

function count({ fixture }: LeakPlay): void {
  const written = new Set<string>();
  for (const { body } of fixture.house.sim.requests({ provider: 'vercel' }))
    for (const { name } of canaries) if (body.includes(`"${name}"`)) written.add(name);
  played += 1;
  if (everything(fixture).some((text) => /refused .{0,40}\[REDACTED\]/.test(text))) quoting += 1;
  if (written.size === canaries.length) carried += 1;
}

async function search({ scenario, after }: CanaryScenario, isQuick: boolean) {
  const result = isQuick
    ? { ...(await playForLeaks(cloud, { ...scenario, steps: [...scenario.steps, ...after] }, tally)), holds: false }
    : await playForLeaksAndExpectations(cloud, { scenario, after }, tally);
  count(result);
  return { leaks: result.leaks, holds: result.holds };
}

for (const [number, file] of scenarioFiles().entries()) {
  const written = scenarioIn(file);
  const carrying = withCanaries(written, number);
  if (!carrying) continue;
  const isQuick = quickFiles.includes(file);
  let result: ReturnType<typeof search> | undefined;
  const searched = () => (result ??= search(carrying, isQuick));

  describe(file, () => {
    it('leaks no canary (I1)', async () => {
      expect((await searched()).leaks).toEqual([]);
    });

    if (isQuick) return;
    it(titleOf(written), async () => {
      if ((await searched()).holds) return;
      // More variables change a count of changes, for example. The scenario as it is written decides.
      replayed += 1;
      await play(cloud, written);
    });
  });
}

/** One scenario per stack outcome, because each outcome stores and shows different data. */
const stacks = scenarioFiles().flatMap((file) => {
  const scenario =
    /^stacks\/(killed|removal-approved|secrets|state-changed)/.test(file) && withCanariesInStacks(scenarioIn(file));
  return scenario ? [{ file, scenario }] : [];
});

it.each(stacks)(
  '$file leaks no canary through a tool’s variables, state, plan or output (I1)',
  async ({ scenario }) => {
    const { leaks, fixture } = await playForLeaks(cloud, scenario, tally);
    const given = fixture.house.stacks.runner.began.flatMap(({ work }) => Object.keys(work.variables));
    expect(canaries.filter(({ name }) => !given.includes(name))).toEqual([]);
    expect(leaks).toEqual([]);
  },
);

const everything = (fixture: ScenarioFixture): string[] =>
  fixture.house.bucket.keys().flatMap((key) => fixture.house.bucket.bodies(key));

it('most scenarios sent the canaries to Vercel, and every sink was searched (I1)', () => {
  expect(played).toBeGreaterThanOrEqual(50);
  expect(carried / played).toBeGreaterThan(0.6);
  // Not a share: a scenario without a preview has no push for Vercel to refuse.
  expect(quoting).toBeGreaterThanOrEqual(145);
  expect([...tally.keys()].sort()).toEqual([
    'GitHub',
    'Slack',
    'bucket',
    'log',
    'queues',
    'state machine',
    'table',
    'table writes',
    'terminal',
  ]);
  for (const bytes of tally.values()) expect(bytes).toBeGreaterThan(1000);
});
