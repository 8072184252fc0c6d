import { expect, test } from 'vitest';
import { localProject, planOf } from './project.fixture.ts';

test('a local run does not release a commit that its branch has lost, not even by a retry', async () => {
  const policy = '{ version: 1, environments: { preview: { protected: true } } }';
  const { run, commit, git, live } = await localProject({ 'release.plan.yaml': planOf(), 'lockkeeper.yaml': policy });
  commit({ 'release.plan.yaml': planOf('a') });
  const { report } = await run('apply', '', []);
  git('reset', '--quiet', '--hard', 'HEAD~');
  for (const line of [`approve ${report?.approvalRequest?.digest}`, `retry ${report?.run}`])
    expect([line, (await run(line, '', [])).report?.status]).toEqual([line, 'superseded']);
  expect(live()).toEqual([]);
});
