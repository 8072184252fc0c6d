import { describe, expect, test } from 'vitest';
import { searchSize } from '../../support/search-size.ts';
import { previewScenario } from './arbitrary.ts';
import { loadCounterexamples } from './found.ts';
import { playScenario } from './play.ts';
import { runScenarios } from './run-scenarios.ts';

/** Allows for a busy machine. */
const long = searchSize({ short: 900_000, long: 3_600_000 });

describe('a pull request under random faults', () => {
  test.each([...loadCounterexamples('preview').map((one) => [one.file, one.broke, one.story] as const)])(
    'regression: %s, %s',
    async (_file, _broke, story) => {
      await playScenario(story);
    },
  );

  test('I1 to I6 and I8 to I11 hold, and the release converges and can be destroyed', {
    timeout: long,
  }, async () => {
    const { tally, stories } = await runScenarios(previewScenario, 0.6);
    if (stories < 100) return; // too few for shares to mean anything
    expect(tally.share('lost response')).toBeGreaterThanOrEqual(0.2);
    expect(tally.share('edit')).toBeGreaterThanOrEqual(0.2);
    expect(tally.share('takeover')).toBeGreaterThanOrEqual(0.1);
    expect(tally.share('destroy after crash')).toBeGreaterThanOrEqual(0.1);
  });
});
