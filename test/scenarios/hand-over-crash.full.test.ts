import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { openCloud } from '../support/harness/cloud.ts';
import type { Step } from './options.ts';
import { play } from './play.ts';
import { readScenario } from './scenario.ts';

const scenario = readScenario(join(import.meta.dirname, 'http/found-another-way.yaml'));
const [open, edit] = scenario.steps as [Step, Step];
const close = scenario.steps.at(-1) as Step;
const except = { leftovers: 'a crash can leave the old claim, which the next line to need it takes' };

it.each(['after', 'lost'] as const)('an orphan is handed over if any write of the run fails (%s)', async (is) => {
  const cloud = await openCloud('direct');
  onTestFinished(() => cloud.stop());
  // The first write is the webhook's.
  let after = 1;
  const sweep = async (): Promise<never> => {
    for (; ; after += 1)
      await play(cloud, {
        ...scenario,
        steps: [open, { ...edit, except, fault: { of: 'table.write', after, is } }, { ...close, except }],
      });
  };
  await expect(sweep()).rejects.toThrow('never triggered');
  expect(after).toBeGreaterThan(10);
});
