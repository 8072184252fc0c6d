import { expect, test } from 'vitest';
import { isInstalled } from '../../support/installed-tools.ts';
import { isEverStarted, purposesOn } from './purposes.ts';
import { searchHistories, seedsFrom } from './search.ts';

test.runIf(isInstalled('postgres'))(
  'a generated history breaks no rule on PostgreSQL, with fresh runners',
  async () => {
    expect((await searchHistories('postgres', seedsFrom(1, 1)))['apply complete']).toBeGreaterThan(0);
  },
);

test.runIf(isInstalled('postgres')).each(purposesOn('postgres'))(
  'a move starts a run with the purpose %s',
  async (purpose) => {
    expect(await isEverStarted(purpose)).toBe(true);
  },
);
