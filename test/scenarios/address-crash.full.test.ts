import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { openCloud } from '../support/harness/cloud.ts';
import { play } from './play.ts';
import { readScenario } from './scenario.ts';

const scenario = readScenario(join(import.meta.dirname, 'review/address-crash.yaml'));

it.each(['after', 'lost'] as const)('a later address reaches the comment whichever write fails (%s)', async (is) => {
  const cloud = await openCloud('direct');
  onTestFinished(() => cloud.stop());
  let after = 0;
  const sweep = async (): Promise<never> => {
    for (; ; after += 1)
      await play(cloud, {
        ...scenario,
        steps: scenario.steps.map((step) => (step.fault ? { ...step, fault: { ...step.fault, is, after } } : step)),
      });
  };
  await expect(sweep()).rejects.toThrow('never triggered');
  expect(after).toBeGreaterThan(3);
});
