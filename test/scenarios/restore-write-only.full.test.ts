/** The crash simulator's provider has no write-only values, so these faults are injected around the real Vercel adapter. */
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type ClockedCloud, openCloud } from '../support/harness/cloud.ts';
import { play } from './play.ts';
import { readScenario } from './scenario.ts';

let cloud: ClockedCloud;
beforeAll(async () => {
  cloud = await openCloud('direct');
});
afterAll(() => cloud.stop());

const faults = [
  { of: 'provider.fetch', is: 'after' },
  { of: 'provider.fetch', is: 'lost' },
  { of: 'table.write', is: 'after' },
] as const;
const restoringSteps = [
  { file: 'sensitive', step: 1 },
  { file: 'protected-sensitive', step: 5 },
];

it.each(restoringSteps.flatMap((where) => faults.map((fault) => ({ ...where, ...fault }))))(
  'scenario $file restores its write-only variable with fault $is at every $of (I2)',
  async ({ file, step, of, is }) => {
    const scenario = readScenario(join(import.meta.dirname, 'restore', `${file}.yaml`));
    for (let after = 0; ; after += 1) {
      const steps = scenario.steps.map((one, at) =>
        at === step ? { ...one, fault: { of, is, after, line: 'env' } } : one,
      );
      const failure = await play(cloud, { ...scenario, steps }).then(() => undefined, String);
      if (failure?.includes('never triggered')) return expect(after).toBeGreaterThan(2);
      expect(failure, `call ${after}: ${failure}`).toBeUndefined();
    }
  },
);
