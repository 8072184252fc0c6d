import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { policyOf } from '../../../../shared/policy/policy.ts';
import { githubPath, gitlabPath } from '../../ci/workflow-names.ts';
import { workflowNeeds } from '../../github-settings/workflow-needs.ts';
import { initCi, withLastCheck } from '../create-workflow.fixture.ts';

it.each(['eu', 'production'])('on GitHub, staging’s secrets run the check between the timer and %s', async (name) => {
  const { read, text } = await initCi('github', withLastCheck);
  const { jobs } = parse(read(githubPath));

  expect(text).toContain(`Give lockkeeper-${name}-soak a wait timer of 30 minutes`);
  expect(jobs[`soak-${name}`]).toMatchObject({
    needs: ['plan-staging', 'approve-staging'],
    environment: `lockkeeper-${name}-soak`,
  });
  expect(jobs[`verify-${name}`]).toMatchObject({
    needs: expect.arrayContaining([`soak-${name}`]),
    environment: 'lockkeeper-staging-plan',
  });
  expect(jobs[`verify-${name}`].steps.at(-1)).toMatchObject({
    with: { command: 'clean-up', environment: 'staging' },
    env: { SMOKE_TOKEN: expect.any(String) },
  });
  expect(jobs[`plan-${name}`].needs).toContain(`verify-${name}`);
  expect(JSON.stringify([jobs[`soak-${name}`], jobs[`plan-${name}`]])).not.toContain('SMOKE_TOKEN');
  expect(workflowNeeds(read(githubPath), policyOf()).map((one) => one.name)).not.toContain(`lockkeeper-${name}-soak`);
});

it.each(['eu', 'production'])('on GitLab, a delayed job of staging runs the check before %s', async (name) => {
  const jobs = parse((await initCi('gitlab', withLastCheck)).read(gitlabPath));

  expect(jobs[`lockkeeper:verify:${name}`]).toMatchObject({
    rules: [{ when: 'delayed', start_in: '30 minutes' }, { if: expect.stringContaining('== "schedule"') }],
    needs: [{ job: 'lockkeeper:approve:staging' }],
    environment: { name: 'lockkeeper-staging/verify' },
    script: ['lockkeeper env clean-up --env staging'],
  });
  expect(jobs[`lockkeeper:plan:${name}`].needs).toMatchObject([{ job: `lockkeeper:verify:${name}` }]);
  expect(JSON.stringify(jobs[`lockkeeper:plan:${name}`])).not.toContain('delayed');
});
