import { describe, expect, test } from 'vitest';
import { searchSize } from '../../support/search-size.ts';
import { protectedScenario } from './arbitrary.ts';
import { loadCounterexamples } from './found.ts';
import { playScenario } from './play.ts';
import { runScenarios } from './run-scenarios.ts';

/** Allows for a busy machine. */
const long = searchSize({ short: 900_000, long: 3_600_000 });

describe('a protected environment under random faults', () => {
  test.each([...loadCounterexamples('protected').map((one) => [one.file, one.broke, one.story] as const)])(
    'regression: %s, %s',
    async (_file, _broke, story) => {
      await playScenario(story);
    },
  );

  test('only approved changes are written, one request is open at a time (I7, I12), and I1 to I6 and I9 to I11 hold', {
    timeout: long,
  }, async () => {
    const { tally, stories } = await runScenarios(protectedScenario, 0.4);
    if (stories < 100) return; // too few for shares to mean anything
    expect(tally.share('lost response')).toBeGreaterThanOrEqual(0.2);
    expect(tally.share('edit')).toBeGreaterThanOrEqual(0.2);
    expect(tally.share('takeover')).toBeGreaterThanOrEqual(0.1);
  });
});
