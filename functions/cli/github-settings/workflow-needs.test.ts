import { expect, test } from 'vitest';
import { policyFrom } from '../../../shared/policy/read/read.ts';
import { tokenOwner, workflowNeeds } from './workflow-needs.ts';

const policy = policyFrom('version: 1\nenvironments: { staging: { protected: true } }', {});
const env = { A: `\${{ secrets.LOCKKEEPER_STATE_URL }}`, B: `\${{ secrets.own || secrets.GITHUB_TOKEN }}` };
const job = (name: unknown, environment: string) => ({
  environment: name,
  steps: [{ run: 'cat secrets.txt' }, { with: { environment }, env }],
});
const needsOf = (...jobs: object[]) => workflowNeeds(JSON.stringify({ jobs: { ...jobs } }), policy);

test('an edited workflow’s environments get their roles from the policy, whatever their names', () => {
  expect(
    needsOf(job('a', 'preview'), job({ name: 'b' }, 'staging'), job('c', 'qa'), { environment: 'pages' }),
  ).toMatchObject([
    { name: 'a', role: 'preview', isLimited: false, secrets: ['LOCKKEEPER_STATE_URL', 'OWN'] },
    { name: 'b', role: 'production', isLimited: true },
    { name: 'c', role: 'preview', isLimited: true },
  ]);
});

test('an environment whose role is unclear is refused', () => {
  expect(() => needsOf(job('ci', 'preview'), job('CI', 'production'))).toThrow('role is unknown');
  expect(() => needsOf(job('ci', `\${{ inputs.to }}`))).toThrow('role is unknown');
  expect(() => needsOf(job(undefined, 'preview'))).toThrow('no job with an environment');
  expect(() => workflowNeeds('jobs: [', policy)).toThrow('not a workflow');
});

test('a merge preview’s environment gets the review role, and never shares a release’s [SEC-7151]', () => {
  const preview = (name: string) => ({
    environment: name,
    steps: [{ with: { command: 'merge-preview', environment: 'production' }, env }],
  });
  const needs = needsOf(preview('a'), job('b', 'production'));

  expect(needs).toMatchObject([{ role: 'review', isLimited: false }, { role: 'production' }]);
  expect(needs.map(tokenOwner)).toEqual(['production-review', 'production']);
  expect(() => needsOf(preview('b'), job('b', 'production'))).toThrow('for a merge preview and for other commands');
});
