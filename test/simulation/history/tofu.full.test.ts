import { describe, expect, test } from 'vitest';
import { isInstalled } from '../../support/installed-tools.ts';
import { foundOn } from './found.ts';
import { play, searchHistories, seedsFrom, traceText } from './search.ts';

describe.runIf(isInstalled('tofu'))('with OpenTofu', () => {
  test('generated histories break no rule', async () => {
    expect((await searchHistories('tofu', seedsFrom(1, 1)))['created']).toBeGreaterThan(0);
  });

  test.each(foundOn('tofu'))('$file breaks no rule', async (history) => {
    expect(traceText(await play('tofu', history))).toMatch(/No rule was broken\.$/);
  });
});
