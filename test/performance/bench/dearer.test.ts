import { spawn } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import { type BudgetMutant, budgetMutants } from '../../mutation/budget-mutants.ts';

const root = new URL('../../../', import.meta.url);

/** Measures one part of the bench with the mutant loaded. */
function measured({ name, part }: Pick<BudgetMutant, 'name' | 'part'>): Promise<{ code: number | null; said: string }> {
  const register = new URL('test/mutation/register.ts', root).href;
  const child = spawn(
    process.execPath,
    [`--import=${register}`, new URL('test/performance/bench/bench.ts', root).pathname, '--check', '--only', part],
    {
      env: { ...process.env, LOCKKEEPER_MUTANT: name },
      stdio: ['ignore', 'ignore', 'pipe'],
    },
  );
  const said: string[] = [];
  child.stderr.on('data', (piece: Buffer) => said.push(piece.toString()));
  return new Promise((resolve) => child.on('close', (code) => resolve({ code, said: said.join('') })));
}

describe('a cost or speed regression', () => {
  it.each(budgetMutants)('fails its budget: $name', async (mutant) => {
    expect(await measured(mutant)).toEqual({ code: 1, said: expect.stringMatching(mutant.expected) });
  });
});
