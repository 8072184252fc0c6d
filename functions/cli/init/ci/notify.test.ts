import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { policyFrom } from '../../../../shared/policy/read/read.ts';
import { entryFor } from '../../../../test/support/harness/notifications.ts';
import { workflowNeeds } from '../../github-settings/workflow-needs.ts';
import { initCi, shopPlan } from '../create-workflow.fixture.ts';

const policy = JSON.stringify({ version: 1, notify: [entryFor('webhook', { environments: ['production'] })] });
const files = { 'release.plan.yaml': shopPlan, 'lockkeeper.yaml': policy };

it('gives a receiver’s secrets only to the GitHub jobs of its environments [SEC-1010]', async () => {
  const text = (await initCi('github', files)).read('.github/workflows/lockkeeper.yml');
  const { jobs } = parse(text);
  for (const id of ['plan-production', 'approve-production'])
    expect(JSON.stringify(jobs[id])).toMatch(/secrets\.HOOK_KEY.*secrets\.HOOK_webhook/);
  const needs = workflowNeeds(text, policyFrom(policy));
  expect(needs.map(({ role, secrets }) => [role, secrets.includes('HOOK_KEY')]).sort()).toEqual([
    ['preview', false],
    ['production', true],
    ['production', true],
  ]);
});

it('asks for them in GitLab’s production environment', async () => {
  const text = (await initCi('gitlab', files)).read('.gitlab/lockkeeper.yml');
  expect(text.match(/^#.*HOOK_webhook/gm)).toEqual([expect.stringContaining('production')]);
});
