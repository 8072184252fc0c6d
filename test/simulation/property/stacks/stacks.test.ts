import { expect, test } from 'vitest';
import { runStackScenario } from './scenario.ts';

const stories = Math.ceil(Number(process.env['LOCKKEEPER_PROPERTY_RUNS'] ?? 1000) / 40);

test('under random faults, tools never overlap, every outcome is reported, and the next commit converges (P9, I8, I9, I11)', {
  timeout: 600_000,
}, async () => {
  const broken: unknown[] = [];
  for (let seed = 1; seed <= stories; seed += 1) {
    const result = await runStackScenario(seed);
    if (result.broken.length > 0) broken.push({ seed, broken: result.broken, said: result.said });
  }
  expect(broken.slice(0, 2)).toEqual([]);
});
