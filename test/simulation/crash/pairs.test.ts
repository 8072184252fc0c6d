import { describe, expect, test } from 'vitest';
import { jobs } from './jobs.ts';
import { everyPair, pairIds, playPair } from './pairs.ts';

/** Sampling interval. `npm run test:crash` runs every pair. */
const every = 41;

describe("two workers on one job, after the first one's claim or lease has expired", () => {
  test.each(jobs.map((job) => [job.name, job] as const))('%s (I1 to I12)', async (_name, job) => {
    const ids = await pairIds(job);
    expect(ids.length).toBeGreaterThan(every);
    const broken: string[] = [];
    for (const [at, id] of ids.entries()) {
      if (at % every !== every >> 1) continue;
      for (const sentence of (await playPair(id)).broken) broken.push(`${id}: ${sentence}`);
    }
    expect(broken).toEqual([]);
  });

  test('pair ids are unique', async () => {
    const ids = await everyPair();
    expect(new Set(ids).size).toBe(ids.length);
    await expect(playPair('pair/nobody/1-2/claim')).rejects.toThrow(/there are pair\/<job>/);
  });
});
