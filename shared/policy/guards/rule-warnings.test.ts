import { expect, test } from 'vitest';
import { bundledOps, createRegistry } from '../../adapters/registry.ts';
import { environmentPolicy } from '../policy.ts';
import { policyFrom } from '../read/read.ts';
import { ruleWarnings } from './rule-warnings.ts';

const registry = createRegistry(bundledOps);

/** Each warning with its hint. The rules are named after their verdicts. */
function warnings(matches: Readonly<Record<string, string>>): string[] {
  const listed = Object.entries(matches).map(
    ([then, match]) => `{ name: ${then}, match: { ${match} }, then: ${then} }`,
  );
  const policy = policyFrom(`version: 1\nenvironments: { production: { rules: [${listed.join(', ')}] } }`);
  const { rules = [] } = environmentPolicy(policy, 'production');
  const context = { registry, environment: 'production', lines: [], knows: 'some plans' } as const;
  return ruleWarnings(rules, context).map(({ message, hint }) => `${message} ${hint}`);
}

test.each([
  ['AWS:iam/role:Role', 'matches nothing. Write'],
  ['apps/Deployment', 'matches nothing. Write'],
  ['outputs', 'matches nothing; the nearest is `output`.'],
])('a rule for the type %s gets a warning, because no stack has it', (type, text) => {
  expect(warnings({ deny: `type: "${type}"` })).toEqual([expect.stringContaining(text)]);
});

test.each(['type: "*/role*"', 'op: billing.plan'])('a rule with %s gets no warning, because it can match', (deny) => {
  expect(warnings({ deny })).toEqual([]);
});

test('a stricter rule for a type overrides a rule for the op of that name, unless the op is a stack', () => {
  expect(warnings({ allow: 'op: vercel.env', deny: 'type: "vercel.*"' })).toEqual([
    expect.stringContaining('also falls under deny rule "deny"'),
  ]);
  expect(warnings({ allow: 'op: terraform.root', deny: 'type: "terraform*"' })).toEqual([]);
});
