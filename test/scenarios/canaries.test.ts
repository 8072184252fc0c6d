import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type Tally, tallyText } from '../support/canaries/search.ts';
import { canaries } from '../support/canaries/values.ts';
import { type ClockedCloud, openCloud } from '../support/harness/cloud.ts';
import type { ScenarioFixture } from './fixture.ts';
import { playForLeaks } from './play.ts';
import { scenarioFiles } from './run-files.ts';
import { readScenario } from './scenario.ts';
import { withCanaries, withCanariesInStacks } from './with-canaries.ts';

let cloud: ClockedCloud;
const tally: Tally = new Map();
let [played, carried, quoting] = [0, 0, 0];

beforeAll(async () => {
  cloud = await openCloud();
});
afterAll(async () => {
  await cloud.stop();
  process.stderr.write(
    `searched for ${canaries.length} canaries in ${played} scenarios, of which ${carried} wrote them and ${quoting} had them quoted:\n${tallyText(tally)}\n`,
  );
});

const scenarios = scenarioFiles().flatMap((file, number) => {
  const scenario = withCanaries(readScenario(join(import.meta.dirname, file)), number);
  return scenario ? [{ file, scenario }] : [];
});

it.each(scenarios)('$file leaks no canary (I1)', async ({ scenario }) => {
  const written = new Set<string>();
  const { leaks, fixture } = await playForLeaks(cloud, scenario, tally);
  for (const { body } of fixture.house.sim.requests({ provider: 'vercel' }))
    for (const { name } of canaries) if (body.includes(`"${name}"`)) written.add(name);
  played += 1;
  if (everything(fixture).some((text) => /refused .{0,40}\[REDACTED\]/.test(text))) quoting += 1;
  if (written.size === canaries.length) carried += 1;
  expect(leaks).toEqual([]);
});

/** One scenario per stack outcome, because each outcome stores and shows different data. */
const stacks = scenarioFiles().flatMap((file) => {
  const scenario =
    /^stacks\/(killed|removal-approved|secrets|state-changed)/.test(file) &&
    withCanariesInStacks(readScenario(join(import.meta.dirname, file)));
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
  expect(quoting / played).toBeGreaterThan(0.4);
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
