import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { beforeAll, expect, test } from 'vitest';
import { gateMutants } from './gate-mutants.ts';
import type { GateResult } from './run-gate.ts';

let results: Readonly<Record<string, GateResult>>;
beforeAll(async () => {
  const args = ['--disable-warning=ExperimentalWarning', join(import.meta.dirname, 'run-gate.ts')];
  const { stdout } = await promisify(execFile)(process.execPath, args, { maxBuffer: 2 ** 26 });
  results = JSON.parse(stdout) as typeof results;
}, 600_000);

test.each(gateMutants.map((mutant) => [mutant.name, mutant.test]))(
  '%s: fails %s, which passes without the mutant',
  (name) => {
    expect(results[name]).toEqual({ mutated: expect.any(String), baseline: undefined });
    // An edit that only crashes the product proves nothing.
    expect(results[name]?.mutated).not.toMatch(/\b(Reference|Syntax|Type)Error\b/);
  },
);
