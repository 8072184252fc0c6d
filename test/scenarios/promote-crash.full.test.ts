import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { openCloud } from '../support/harness/cloud.ts';
import { play } from './play.ts';
import { readScenario } from './scenario.ts';

const scenario = readScenario(join(import.meta.dirname, 'vercel/promote-crash.yaml'));

it.each(['provider.fetch', 'table.write'] as const)(
  'a Vercel promotion survives a crash after every %s of its line (P4)',
  async (of) => {
    const cloud = await openCloud('direct');
    onTestFinished(() => cloud.stop());
    let after = 0;
    const sweep = async (): Promise<never> => {
      for (; ; after += 1)
        await play(cloud, {
          ...scenario,
          steps: scenario.steps.map((step) => (step.fault ? { ...step, fault: { ...step.fault, of, after } } : step)),
        });
    };
    await expect(sweep()).rejects.toThrow('never triggered');
    expect(after).toBeGreaterThan(5);
  },
);
