import { expect, test } from 'vitest';
import { bundledOps, createRegistry } from '../../adapters/registry.ts';
import { environmentPolicy } from '../policy.ts';
import { policyFrom } from '../read.ts';
import { ruleDoubts } from './rule-doubts.ts';

const registry = createRegistry(bundledOps);

/** Each warning with its hint. The rules are named after their verdicts. */
function doubts(matches: Readonly<Record<string, string>>): string[] {
  const listed = Object.entries(matches).map(
    ([then, match]) => `{ name: ${then}, match: { ${match} }, then: ${then} }`,
  );
  const policy = policyFrom(`version: 1\nenvironments: { production: { rules: [${listed.join(', ')}] } }`);
  const { rules = [] } = environmentPolicy(policy, 'production');
  const context = { registry, environment: 'production', lines: [], knows: 'some plans' } as const;
  return ruleDoubts(rules, context).map(({ message, hint }) => `${message} ${hint}`);
}

test.each([
  ['AWS:iam/role:Role', 'Write `aws:iam/role:Role`'],
  ['apps/Deployment', 'only a type of Pulumi’s has `/`'],
  ['outputs', 'Write `output`'],
])('a rule for the type %s gets a warning, because no stack has it', (type, text) => {
  expect(doubts({ deny: `type: "${type}"` })).toEqual([expect.stringContaining(text)]);
});

test.each(['type: "*/role*"', 'op: billing.plan'])('a rule with %s gets no warning, because it can match', (deny) => {
  expect(doubts({ deny })).toEqual([]);
});

test('a stricter rule for a type overrides a rule for the op of that name, unless the op is a stack', () => {
  expect(doubts({ allow: 'op: vercel.env', deny: 'type: "vercel.*"' })).toEqual([
    expect.stringContaining('also falls under deny rule "deny"'),
  ]);
  expect(doubts({ allow: 'op: terraform.root', deny: 'type: "terraform*"' })).toEqual([]);
});
