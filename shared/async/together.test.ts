import { setImmediate } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { together } from './together.ts';

test('waits for every request, then throws the first error in argument order', async () => {
  let ended = false;
  const slowFailure = setImmediate().then(() => Promise.reject(new Error('first')));
  const slowest = setImmediate().then(async () => {
    ended = await setImmediate(true);
  });
  await expect(together([slowFailure, Promise.reject(new Error('second')), slowest])).rejects.toThrow('first');
  expect(ended).toBe(true);
});
