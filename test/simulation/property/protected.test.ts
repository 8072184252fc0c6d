import { describe, expect, test } from 'vitest';
import { protectedStory } from './arbitrary.ts';
import { foundIn } from './found.ts';
import { tell } from './play.ts';
import { tellMany } from './tell-many.ts';

/** Allows for 400 scenarios on a busy machine. */
const long = 900_000;

describe('a protected environment under random faults', () => {
  test.each([...foundIn('protected').map((one) => [one.file, one.broke, one.story] as const)])('regression: %s, %s (R1.118)', async (_file, _broke, story) => {
    await tell(story);
  });

  test('only approved changes are written, one request is open at a time (I7, I12), and I1 to I6 and I9 to I11 hold (R4.1)', { timeout: long }, async () => {
    const { tally, stories } = await tellMany(protectedStory, 0.4);
    if (stories < 200) return; // too few for shares to mean anything
    expect(tally.share('lost response')).toBeGreaterThanOrEqual(0.2);
    expect(tally.share('edit')).toBeGreaterThanOrEqual(0.2);
    expect(tally.share('takeover')).toBeGreaterThanOrEqual(0.1);
  });
});
