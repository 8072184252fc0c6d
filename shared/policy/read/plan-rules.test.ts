import { expect, test } from 'vitest';
import { registry } from '../../adapters/registry.ts';
import { builtinOps } from './plan-rules.ts';
import { readPolicy } from './read.ts';

const errorsOf = (environments: string): string[] =>
  readPolicy(`version: 1\nenvironments: { ${environments} }`, 'lockkeeper.yaml', {
    ops: builtinOps(registry),
  }).problems.map(({ message }) => message);

test('accepts globs, lists and the names of recipes', () => {
  const rules = `
    { name: keep data, match: { op: neon.branch, action: [delete, replace] }, then: deny },
    { name: access, match: { type: "aws_iam_*" }, then: review, required: 2, approvers: [{ team: acme/security }] },
    { name: hooks, match: { op: ["stripe.*", "vercel.*"] }, then: allow, including: [from] }`;
  expect(errorsOf(`production: { rules: [${rules.replaceAll('\n', '')}] }`)).toEqual([]);
});

test.each([
  ['{ name: a, match: { op: neon.brnach }, then: deny }', /unknown op `neon.brnach`.*`neon.branch`/],
  ['{ name: a, match: { op: [neon.branch, neon] }, then: deny }', /unknown op `neon`/],
  ['{ name: a, match: { action: destroy }, then: deny }', /action.*`delete`/],
  ['{ name: a, match: { action: [update, remove] }, then: deny }', /action.*`delete`/],
  ['{ name: a, match: {}, then: deny }, { name: A, match: {}, then: review }', /another rule is named `A`/],
  ['{ name: a, match: {}, then: deny, required: 2 }', /only a rule with `then: review` takes `required`/],
  ['{ name: a, match: { line: a }, then: allow, approvers: [{ github: ada }] }', /takes `approvers`/],
  ['{ name: a, match: {}, then: review, including: [code] }', /only a rule with `then: allow`/],
  ['{ name: a, match: { schema: none }, then: deny }', /schema.*`loss`/],
  ['{ name: a, match: {}, then: allow }', /must say what it allows/],
  ['{ name: a, match: {}, then: review, required: 2, approvers: [{ github: ada }] }', /fewer approvers/],
])('refuses %s', (rules, expected) => {
  expect(errorsOf(`production: { rules: [${rules}] }`)).toEqual([expect.stringMatching(expected)]);
});

test('[SEC-1136] refuses an `allow` rule that depends on a schema difference', () => {
  const errorsFor = (then: string) =>
    errorsOf(`production: { rules: [{ name: a, match: { schema: loss }, then: ${then} }] }`);
  expect(errorsFor('allow')).toEqual([expect.stringContaining('never waives an approval')]);
  expect([errorsFor('deny'), errorsFor('review')]).toEqual([[], []]);
});

test('refuses rules and Conftest in an environment that is not protected', () => {
  const settings = 'rules: [{ name: a, match: {}, then: deny }], conftest: { policy: policy }';
  const advice = expect.stringContaining('add `protected: true`');
  expect(errorsOf(`staging: { ${settings} }`)).toEqual([advice, advice]);
  expect(errorsOf(`staging: { protected: true, ${settings} }`)).toEqual([]);
});

test('refuses a rehearsal in an environment that is not protected', () => {
  expect(errorsOf('staging: { commands: { rehearse: true } }')).toEqual([expect.stringContaining('`protected: true`')]);
  expect(errorsOf('staging: { commands: { rehearse: false } }')).toEqual([]);
  expect(errorsOf('staging: { protected: true, commands: { rehearse: true } }')).toEqual([]);
  expect(errorsOf('production: { commands: { rehearse: true } }')).toEqual([]);
});
