import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { openCloud } from '../support/harness/cloud.ts';
import type { Step } from './options.ts';
import { play } from './play.ts';
import { readScenario } from './scenario.ts';

describe.each(['supabase', 'planetscale'] as const)('a %s preview', (provider) => {
  const scenario = {
    ...readScenario(join(import.meta.dirname, provider, 'lifecycle.yaml')),
    settings: { [provider]: { provisionMs: 1_000 } },
  };
  const [{ twice: _twice, ...open }, ...later] = scenario.steps as [Step, ...Step[]];

  it.each([
    ['provider.fetch', 'db'],
    ['provider.fetch', 'login'],
    ['table.write', 'db'],
    ['table.write', 'login'],
  ])('survives a crash after every %s of line %s (P4)', async (of, line) => {
    const cloud = await openCloud('direct');
    onTestFinished(() => cloud.stop());
    let after = 0;
    const sweep = async (): Promise<never> => {
      for (; ; after += 1) {
        const crash: Step = { ...open, fault: { of, line, after, is: 'after' } };
        await play(cloud, { ...scenario, steps: [crash, ...later] }).catch((error: unknown) => {
          // After the ledger write, but before the line's result is saved, a once-only output is lost. The run must roll back fully.
          if (of !== 'table.write' || !String(error).includes('OUTPUT_UNAVAILABLE')) throw error;
          const failed: Step = {
            ...crash,
            expect: {
              status: 'failed',
              writes: ['POST /**/branches', 'POST /**/passwords', 'DELETE /**/passwords/*', 'DELETE /**/branches/*'],
            },
          };
          return play(cloud, { ...scenario, steps: [failed, { push: true, expect: open.expect } as Step, ...later] });
        });
      }
    };
    await expect(sweep()).rejects.toThrow('never triggered');
    expect(after).toBeGreaterThan(3);
  });
});
