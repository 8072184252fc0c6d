import { beforeAll, describe, expect, test } from 'vitest';
import { dashboardMutants } from '../../mutation/dashboard-mutants.ts';
import { runScript } from '../../support/run-script.ts';
import { searchSize } from '../../support/search-size.ts';
import { play } from './interleave.ts';
import { sampleSeeds } from './sample.ts';

const here = sampleSeeds.length;
const long = searchSize({ short: 300_000, long: 1_200_000 });

test(`in ${here} interleavings, each dashboard request ends once and the issue matches the table (I4, I7, I10, I11)`, {
  timeout: long,
}, async () => {
  const tally: Record<string, number> = {};
  for (const seed of sampleSeeds) {
    const { broken, trace, tally: ends } = await play(seed);
    expect(
      broken,
      `${trace.join('\n')}\nreproduce with: node test/simulation/interleaving/run.ts --seed ${seed}`,
    ).toEqual([]);
    for (const [end, times] of Object.entries(ends)) tally[end] = (tally[end] ?? 0) + times;
  }
  expect(tally['applied']).toBeGreaterThan(here / 4);
  expect(tally['refused']).toBeGreaterThan(here / 4);
  expect(tally['taken back']).toBeGreaterThan(0);
});

describe('the same seeds catch each mutant', () => {
  let found: Readonly<Record<string, string>>;
  beforeAll(async () => {
    found = await runScript('test/simulation/interleaving/run-mutants.ts');
  });

  test.each(dashboardMutants.map(({ name, codes }) => [name, codes] as const))('%s', (name, codes) => {
    const said = found[name] ?? '';
    expect(
      codes.filter((code) => said.includes(`[${code}]`)),
      said,
    ).not.toEqual([]);
    expect(said).toMatch(/node \S+ --seed \d+/);
  });
});
