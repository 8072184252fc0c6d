import { expect, test } from 'vitest';
import { playSeed } from './seeds.ts';
import { stepText } from './simulator.ts';

test('a seed always produces the same calls', async () => {
  const [one, other] = [await playSeed(3), await playSeed(3)];
  expect(one.trace.map(stepText)).toEqual(other.trace.map(stepText));
  expect(one.moves).toEqual(other.moves);
  expect((await playSeed(4)).trace.map(stepText)).not.toEqual(one.trace.map(stepText));
});

test('a release that was approved before a rejection set its hold asks again', async () => {
  const { broken, trace } = await playSeed(401);
  expect(broken).toEqual([]);
  expect(trace.map(stepText)).toContainEqual(expect.stringContaining('"sk":"HOLD#'));
});

test('I1 to I12 hold with concurrency, 30 s of clock skew, faults and long pauses', async () => {
  const broken: string[] = [];
  const seeds = 60;
  let mixed = 0;
  for (let seed = 0; seed < seeds; seed += 1) {
    const played = await playSeed(seed);
    const workers = played.trace.map(({ call }) => call.worker);
    if (workers.some((worker, at) => at > 0 && worker < (workers[at - 1] as number))) mixed += 1;
    broken.push(...played.broken.map((sentence) => `seed ${seed}: ${sentence}`));
  }
  expect(broken).toEqual([]);
  expect(mixed).toBeGreaterThan((seeds * 2) / 3);
});
