import { expect, test } from 'vitest';
import { isEverStarted, purposesOn } from './purposes.ts';

// The purposes that only the CLI has are in its own tests.
test.each(purposesOn('gates', 'installation', 'previews'))(
  'a move starts a run with the purpose %s',
  async (purpose) => {
    expect(await isEverStarted(purpose)).toBe(true);
  },
);
