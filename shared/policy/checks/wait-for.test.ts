import { expect, it } from 'vitest';
import { policyFrom, readPolicy } from '../read/read.ts';
import { requiredChecks } from './wait-for.ts';

const policy = (settings: string): string => `version: 1\nenvironments:\n  preview: { ${settings} }\n`;

it.each([
  ['wait_for: [lockkeeper]', 'own checks'],
  ['wait_for: [Lockkeeper / staging]', 'own checks'],
  ['wait_for: [{ name: "lockkeeper:apply:staging" }]', 'own checks'],
  ['wait_for: test', 'list'],
  ['wait_for: [" test"]', 'leading or trailing space'],
  ['wait_for: [{ app: github-actions }]', 'name` is missing'],
  ['wait_for: [{ name: test, app: "circleci[bot]" }]', 'without `[bot]`'],
  ['wait_for: [{ name: test, ap: circleci }]', '`app`'],
  ['wait_for: [test], wait_for_timeout: 13h', '`12h` or less'],
])('refuses %s', (settings, text) => {
  expect(
    readPolicy(policy(settings), 'lockkeeper.yaml')
      .problems.map(({ message }) => message)
      .join(),
  ).toContain(text);
});

it('waits for nothing with an empty list', () => {
  expect(requiredChecks(policyFrom(policy('wait_for: []')), ['preview'])).toBeUndefined();
});

it('keeps one environment’s pin when another names the same check', () => {
  const both = `${policy('wait_for: [test, lockkeeper-lint]')}  production: { wait_for: [test, { name: test, app: ci }], wait_for_timeout: 2h }`;
  expect(requiredChecks(policyFrom(both), ['preview', 'production'])).toEqual({
    checks: [{ name: 'test' }, { name: 'lockkeeper-lint' }, { name: 'test', app: 'ci' }],
    timeoutMs: 7_200_000,
  });
});
