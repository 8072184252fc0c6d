import { expect, it } from 'vitest';
import { planFile } from '../plan/plan-file.ts';
import { policyFile } from '../policy/policy.ts';
import { readYaml } from './read.ts';

it('reports the file and kind of each call when the same text is read again', () => {
  expect([
    readYaml('a: [', 'one', planFile),
    readYaml('a: [', 'two', planFile),
    readYaml('a: [', 'two', policyFile),
  ]).toMatchObject([
    { problems: [{ code: 'PLAN_PARSE', at: { file: 'one' } }] },
    { problems: [{ code: 'PLAN_PARSE', at: { file: 'two' } }] },
    { problems: [{ code: 'POLICY_INVALID', at: { file: 'two' } }] },
  ]);
});

it('builds new values when the same text is read again', () => {
  const read = (reading: 'text' | 'parsed') => readYaml('a: 1.10', 'one', planFile, () => reading);
  expect([read('text'), read('parsed')]).toMatchObject([
    { tree: { value: { a: '1.10' } } },
    { tree: { value: { a: 1.1 } } },
  ]);
});
