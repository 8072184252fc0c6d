import { beforeAll, expect, test } from 'vitest';
import { runScript } from '../support/run-script.ts';
import { gateMutants } from './gate-mutants.ts';
import type { GateResult } from './run-gate.ts';

let results: Readonly<Record<string, GateResult>>;
beforeAll(async () => {
  results = await runScript('test/mutation/run-gate.ts');
});

test.each(gateMutants.map((mutant) => [mutant.name, mutant.test]))(
  '%s: fails %s, which passes without the mutant',
  (name) => {
    expect(results[name]).toEqual({ mutated: expect.any(String), baseline: undefined });
    // An edit that only crashes the product proves nothing.
    expect(results[name]?.mutated).not.toMatch(/\b(Reference|Syntax|Type)Error\b/);
  },
);
