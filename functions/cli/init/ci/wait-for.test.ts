import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { initCi, shopPlan } from '../create-workflow.fixture.ts';

const files = (environment: string, check = 'test'): Record<string, string> => ({
  'release.plan.yaml': shopPlan,
  'lockkeeper.yaml': `version: 1\nenvironments: { ${environment}: { wait_for: [${check}] } }`,
});

it('lets only the GitHub jobs of an environment with wait_for read checks', async () => {
  const { jobs } = parse((await initCi('github', files('production'))).read('.github/workflows/lockkeeper.yml'));
  for (const id of ['plan-production', 'approve-production'])
    expect(jobs[id].permissions).toMatchObject({ checks: 'read', statuses: 'read' });
  expect(jobs.preview.permissions).not.toHaveProperty('checks');
});

it('refuses to wait for a job of its own workflow', async () => {
  await expect(initCi('github', files('production', 'approve-production'))).rejects.toThrow('own workflow');
});

it('starts a GitLab preview after the earlier stages, and its removal at once', async () => {
  const jobs = parse((await initCi('gitlab', files('preview'))).read('.gitlab/lockkeeper.yml'));
  expect(jobs['lockkeeper:review:preview']).not.toHaveProperty('needs');
  expect(jobs['lockkeeper:stop:preview'].needs).toEqual([]);
});

it('asks for a GitLab access token in production', async () => {
  const { read } = await initCi('gitlab', files('production'));
  expect(read('.gitlab/lockkeeper.yml')).toMatch(/lockkeeper-production\/\*: .*LOCKKEEPER_GITLAB_TOKEN/);
});
