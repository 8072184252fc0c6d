import { expect, it } from 'vitest';
import { whereToSet } from './where-to-set.ts';

it.each([
  ['folder', [expect.stringContaining('export A, B in your shell')]],
  ['postgres', [expect.stringContaining('Store A, B in the CI secrets that the jobs of staging')]],
  ['installation', ['A', 'B'].map((name) => ({ verb: 'set-secret', name: `staging/${name}`, to: `store ${name}` }))],
] as const)('says where the mode %s reads variables', (mode, advice) => {
  expect(whereToSet({ mode }, { environment: 'staging' }, ['A', 'B'])).toEqual(advice);
  expect(whereToSet({ mode }, { environment: 'staging' }, [])).toEqual([]);
});
