import { expect, test } from 'vitest';
import { createExpiring } from './expiring.ts';

function counting() {
  const state = { now: 0, loads: 0 };
  const memory = createExpiring({ now: () => state.now });
  return { state, memory, read: (maxAgeMs: number) => memory.remember('a key', maxAgeMs, async () => ++state.loads) };
}

test('nothing is kept for five minutes, whatever the reader allows', async () => {
  const { state, read } = counting();
  await read(Infinity);
  state.now = 299_999;
  expect(await read(Infinity)).toBe(1);
  state.now = 300_000;
  expect(await read(Infinity)).toBe(2);
});

test('a reader that needs a newer value loads it for all', async () => {
  const { state, read } = counting();
  await read(60_000);
  state.now = 20_000;
  expect([await read(15_000), await read(60_000)]).toEqual([2, 2]);
});

test('a failure is not kept, and does not bring the old value back', async () => {
  const { state, memory, read } = counting();
  await read(1000);
  state.now = 1000;
  await expect(memory.remember('a key', 1000, () => Promise.reject(new Error('down')))).rejects.toThrow('down');
  expect(await read(60_000)).toBe(2);
});
