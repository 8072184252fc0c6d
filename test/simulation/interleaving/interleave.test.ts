import { spawn } from 'node:child_process';
import { describe, expect, test } from 'vitest';
import { dashboardMutants } from '../../mutation/dashboard-mutants.ts';
import { searchSize } from '../../support/search-size.ts';
import { play } from './interleave.ts';

const root = new URL('../../../', import.meta.url);

/** All of them are played by `node test/simulation/interleaving/run.ts`. */
const here = searchSize({ short: 50, long: 500 });
const long = searchSize({ short: 300_000, long: 1_200_000 });

test(`in ${here} interleavings, each dashboard request ends once and the issue matches the table (I4, I7, I10, I11)`, {
  timeout: long,
}, async () => {
  const tally: Record<string, number> = {};
  for (let seed = 0; seed < here; seed += 1) {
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

test('a checkbox that is cleared and selected again within one second is not lost', async () => {
  expect((await play(3409)).broken).toEqual([]);
});

/** Runs interleavings against a mutant in a child process, until the first violation. */
async function saidOf(mutant: string, from: number): Promise<string> {
  const child = spawn(
    process.execPath,
    ['--import', './test/mutation/register.ts', 'test/simulation/interleaving/run.ts', '--from', String(from)],
    {
      cwd: root,
      env: { ...process.env, LOCKKEEPER_MUTANT: mutant },
      stdio: ['ignore', 'pipe', 'ignore'],
    },
  );
  const parts: Buffer[] = [];
  child.stdout.on('data', (part: Buffer) => void parts.push(part));
  await new Promise((resolve) => child.on('close', resolve));
  return Buffer.concat(parts).toString();
}

describe('mutants are caught', () => {
  test.each(dashboardMutants.map(({ name, codes, firstSeed = 0 }) => [name, codes, firstSeed] as const))(
    '%s',
    { timeout: long },
    async (name, codes, from) => {
      const said = await saidOf(name, from);
      expect(
        codes.filter((code) => said.includes(`[${code}]`)),
        said,
      ).not.toEqual([]);
      expect(said).toMatch(/node \S+ --seed \d+/);
    },
  );
});
