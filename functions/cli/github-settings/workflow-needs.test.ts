import { expect, test } from 'vitest';
import { policyFrom } from '../../../shared/policy/read/read.ts';
import { workflowNeeds } from './workflow-needs.ts';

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
