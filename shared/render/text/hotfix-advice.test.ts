import { expect, test } from 'vitest';
import { howToHotfix } from './hotfix-advice.ts';

test.each([
  [undefined, 'run `lockkeeper run hotfix 5d41402abc4b --reason "why"`'],
  [['console'], 'press Hotfix in the console'],
  [['comment', 'check'], 'comment `/lockkeeper hotfix 5d41402abc4b why` on a pull request'],
  [['slack'], undefined],
] as const)('with the channels %j, the advice is %s', (channels, advice) => {
  expect(howToHotfix(channels, '5d41402abc4b2a76')).toBe(advice);
});
