import { globSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import type { Policy } from '../../../shared/model/config/policy.ts';
import {
  alwaysProtected,
  approversOf,
  isProtected,
  loginForPrincipal,
  loginForSlackMember,
  policyOf,
  runsFor,
  teamsOf,
} from '../../../shared/policy/policy.ts';
import { readPolicy } from '../../../shared/policy/read/read.ts';

const root = new URL('../../../', import.meta.url);
const pages = globSync(['*.md', 'docs/**/*.md'], { cwd: root }).sort();

/** The blocks of a page in one language, as ` ```yaml policy ` names it. */
function blocks(page: string, language: string): string[] {
  const found = readFileSync(new URL(page, root), 'utf8').matchAll(/^```(.+)\n([\s\S]*?)^```$/gm);
  return [...found].filter(([, info]) => info === language).map(([, , body = '']) => body);
}

const page = 'docs/reference/policy.md';
const policies = pages.flatMap((name) =>
  blocks(name, 'yaml policy').map((policy, index) => ({ name, at: index + 1, policy })),
);
const read = (body: string | undefined) => readPolicy(body ?? '', 'lockkeeper.yaml');

const [usual, whole, withPrivateHosts, ...more] = blocks(page, 'yaml policy');
const push = { kind: 'push', branch: 'main', defaultBranch: 'main' } as const;
const pullRequest = { kind: 'pull_request' } as const;

describe('a policy in the documentation', () => {
  it.each(policies)('$name, policy $at: has no errors or warnings', ({ policy }) => {
    const { problems, warnings } = read(policy);
    expect([...problems, ...warnings]).toEqual([]);
  });
});

describe('the examples of docs/reference/policy.md', () => {
  it('are all tested', () => {
    expect(more).toEqual([]);
    expect(blocks(page, 'yaml')).toEqual([]);
  });

  it('match the defaults', () => {
    const policy = read(usual).policy as Policy;
    const defaults = policyOf();

    for (const event of [pullRequest, push]) expect(runsFor(policy, event)).toEqual(runsFor(defaults, event));
    for (const environment of ['preview', alwaysProtected]) {
      expect(isProtected(policy, environment)).toBe(isProtected(defaults, environment));
      expect({ ...policy.environments[environment], protected: false }).toEqual(
        read('version: 1\nenvironments: { x: {} }').policy?.environments['x'],
      );
    }
  });

  it('configure plans, approvers and teams', () => {
    const policy = read(whole).policy as Policy;

    expect(runsFor(policy, push).map(({ plan, environment }) => `${plan} ${environment}`)).toEqual([
      'shop production',
      'billing staging',
      'billing production',
    ]);
    expect(approversOf(policy, 'production')?.map(({ github }) => github)).toEqual(['ada', 'grace']);
    expect(loginForPrincipal(policy, 'arn:aws:sts::111122223333:assumed-role/releases-ada/laptop')).toBe('ada');
    expect(loginForSlackMember(policy, 'U024BE7LH')).toBe('ada');
    expect(teamsOf(policy, 'production')).toEqual(['acme/releases']);
  });

  it('allow a private host', () => {
    const { policy } = readPolicy(withPrivateHosts ?? '', 'lockkeeper.yaml');
    expect(policy?.environments['production']?.privateHosts).toEqual([
      { host: 'vault.corp.example:8200', addresses: ['10.20.0.0/16'], caFile: 'certs/corp-ca.pem' },
    ]);
  });

  it('show the real validation errors', () => {
    const [mistaken, ...others] = blocks(page, 'yaml mistaken-policy');
    const [printed] = blocks(page, 'text');
    const { problems } = read(mistaken);

    expect(others).toEqual([]);
    expect(problems).toHaveLength(3);
    expect(printed).toBe(
      problems.map(({ code, message, at }) => `${at?.file}:${at?.line}:${at?.column} ${code} ${message}\n`).join(''),
    );
  });
});
