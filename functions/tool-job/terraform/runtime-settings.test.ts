import { expect, test } from 'vitest';
import { runtimeSettings } from './runtime-settings.ts';

test('only commands that run no provider get a larger heap, and none gets a memory limit', () => {
  const settings = ['plan', 'show', 'apply', 'init'].map((command) => runtimeSettings([command], {}));
  expect(settings).toEqual([{}, {}, {}, { GOGC: '400' }]);
});

test.each(['GOGC', 'GOMEMLIMIT'])('the policy’s %s turns that off', (name) => {
  expect(runtimeSettings(['init'], { [name]: '1' })).toEqual({});
});
