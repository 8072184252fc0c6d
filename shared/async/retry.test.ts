import { expect, test } from 'vitest';
import { repeatUntil, retry } from './retry.ts';

function counting(attempts: number) {
  const pauses: number[] = [];
  return { pauses, policy: { attempts, pause: async (attempt: number) => pauses.push(attempt) } };
}

test.each([
  [2, 2, [1]],
  [9, 3, [1, 2]],
])(
  'repeatUntil waiting for result %i returns %i, with no pause after the last attempt',
  async (wanted, last, paused) => {
    const { pauses, policy } = counting(3);
    let calls = 0;
    expect(
      await repeatUntil(
        async () => ++calls,
        (result) => result === wanted,
        policy,
      ),
    ).toBe(last);
    expect(pauses).toEqual(paused);
  },
);

test.each([
  [true, 'call 3', [1, 2]],
  [false, 'call 1', []],
])('retry of an error that is transient (%s) throws that of %s', async (isTransient, message, paused) => {
  const { pauses, policy } = counting(3);
  let calls = 0;
  await expect(
    retry(
      () => Promise.reject(new Error(`call ${++calls}`)),
      policy,
      () => isTransient,
    ),
  ).rejects.toThrow(message);
  expect(pauses).toEqual(paused);
});
