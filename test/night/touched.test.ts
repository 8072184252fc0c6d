import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { commitFiles, git, scratchFolder, writeFiles } from '../support/tools/git/repository.ts';
import { areaNames } from './areas.ts';
import { touchedAreas } from './touched.ts';

test.each([
  ['functions/tool-job/terraform/apply/apply.ts', ['stacks', 'released']],
  ['functions/tool-job/kubernetes/helm/release/rendering.ts', ['kubernetes', 'released']],
  ['functions/tool-job/pulumi/plan.ts', ['pulumi', 'stacks', 'released']],
  ['functions/tool-job/process/new.ts', ['kubernetes', 'pulumi', 'stacks', 'released']],
  ['functions/tool-job/run-job.ts', ['kubernetes', 'pulumi', 'stacks', 'released']],
  ['functions/cli/init/ci/gitlab.ts', ['workflows', 'cli', 'released']],
  ['functions/github-webhook/handler.ts', ['installation', 'released']],
  ['infra/constructs/functions.ts', ['package', 'installation', 'released']],
  ['shared/workflows/promotion/gate.ts', ['mutants', 'simulation', 'released']],
  ['action.yml', ['workflows', 'released']],
  ['test/e2e/kubernetes/charts.ts', ['kubernetes']],
  ['test/e2e/slack.test.ts', ['installation']],
  ['docs/examples/helm-neon/release.plan.yaml', ['kubernetes', 'cli']],
])('%s touches %j', (file, areas) => {
  expect(touchedAreas([file])).toEqual(areas);
});

test.each([
  'README.md',
  'docs/guides/drift.md',
  'test/mutation/README.md',
  'shared/plan/schema.test.ts',
  'test/e2e/postgres/story.full.test.ts',
  'test/scenarios/drift/new.yaml',
])('%s is checked before a merge, and touches no area', (file) => {
  expect(touchedAreas([file])).toEqual([]);
});

test.each(['package-lock.json', 'vitest.config.ts', '.ci/tools', 'shared/new-folder/file.ts'])(
  '%s belongs to no area, and so touches all',
  (file) => expect(touchedAreas([file])).toEqual(areaNames),
);

describe('npm run areas', () => {
  function checkout() {
    const folder = scratchFolder();
    commitFiles(folder, { 'README.md': '', 'test/e2e/kubernetes/charts.ts': 'charts' });
    git(folder, 'update-ref', 'refs/remotes/origin/main', 'HEAD');
    const list = (...args: string[]) =>
      spawnSync(process.execPath, [join(import.meta.dirname, 'list.ts'), ...args], { cwd: folder, encoding: 'utf8' });
    return { folder, list };
  }

  test('lists commits, both sides of a rename and untracked files, but not what the base has gained', () => {
    const { folder, list } = checkout();
    git(folder, 'update-ref', 'refs/remotes/origin/main', commitFiles(folder, { 'action.yml': '' }));
    git(folder, 'reset', '--hard', 'HEAD~');
    git(folder, 'mv', 'test/e2e/kubernetes', 'test/e2e/ui');
    commitFiles(folder, {});
    writeFiles(folder, { 'test/simulation/a b.ts': '' });
    expect(list()).toMatchObject({ status: 0, stdout: 'kubernetes\ncli\nsimulation\n' });
    expect(list('HEAD')).toMatchObject({ status: 0, stdout: 'simulation\n' });
  });

  test('says when no area is touched', () => {
    expect(checkout().list()).toMatchObject({ status: 0, stdout: '', stderr: expect.stringContaining('no area') });
  });

  test.each([[['nowhere']], [['--all']], [['main', 'HEAD']]])('refuses %j', (args) => {
    expect(checkout().list(...args)).toMatchObject({ status: 2, stdout: '', stderr: expect.stringContaining('Usage') });
  });
});
