import { expect, test } from 'vitest';
import { chosenParts } from './parts.ts';

const names = (only: readonly string[], check: boolean): string[] => chosenParts(only, check).map(([name]) => name);

test('--check skips the parts that measure wall-clock time or have no budget', () => {
  const skipped = names([], false).filter((name) => !names([], true).includes(name));
  expect(skipped).toEqual([
    'aws',
    'pull-request',
    'memory',
    'terragrunt',
    'helm',
    'five-lines',
    'terraform',
    'scale',
    'postgres',
    'schema',
    'wide',
    'redaction',
  ]);
});

test('--check --only measures a wall-clock part without gating on it', () => {
  expect(chosenParts(['redaction'], true)).toMatchObject([['redaction', { gates: false }]]);
});
