import { expect, test } from 'vitest';
import { foundOn } from './found.ts';
import { isEverStarted, purposesOn } from './purposes.ts';
import { play, searchHistories, seedsFrom, traceText } from './search.ts';

test('generated histories break no rule with the CLI', async () => {
  expect((await searchHistories('cli', seedsFrom(1, 5)))['shared']).toBeGreaterThan(0);
});

test.each(foundOn('cli'))('$file breaks no rule', async (history) => {
  expect(traceText(await play('cli', history))).toMatch(/No rule was broken\.$/);
});

test.each(purposesOn('cli'))('a move starts a run with the purpose %s', async (purpose) => {
  expect(await isEverStarted(purpose)).toBe(true);
});
