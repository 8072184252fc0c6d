import { expect, it } from 'vitest';
import { localProject, planOf } from '../../backends/local/project.fixture.ts';

it('in a folder, the user’s own vote lifts a hold, and what waited is applied before the command ends', async () => {
  const plan = { ...JSON.parse(planOf('app')), environments: ['staging'] };
  const policy = { version: 1, events: { push: ['staging'] }, environments: { staging: { required: 2 } } };
  const project = await localProject({
    'release.plan.yaml': JSON.stringify(plan),
    'lockkeeper.yaml': JSON.stringify(policy),
  });
  const run = (line: string) => project.run(line, '', []);

  await expect(run('hold staging --reason errors --sha nowhere')).rejects.toThrow(/was not found/);
  const held = await run('hold staging --reason errors --sha HEAD');
  expect(held.document).toMatchObject({ releaseHolds: [{ plan: 'main', lifted: false, missing: 1 }] });
  expect([(await run('apply --env staging')).problem?.code, project.live()]).toEqual(['ENV_NOT_APPROVED', []]);
  expect((await run('status')).document).toMatchObject({
    environments: [{ holds: [], releaseHolds: [{ cause: 'person', through: 'local', reason: 'errors' }] }],
  });

  const lifted = await run('unhold staging');
  expect(lifted.document['notes']).toContainEqual(expect.stringContaining('went on, and is now complete'));
  expect(project.live()).toEqual(['app']);
});
