/** require-night.sh with the real `gh`. The fake API ignores filters, so the script must check each run itself. */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { describe, expect, it, onTestFinished } from 'vitest';
import { pinnedGh, startGithubSettings } from '../../test/support/github-settings.ts';
import { isInstalled } from '../../test/support/installed-tools.ts';
import { commitFiles, git, scratchFolder } from '../../test/support/tools/git/repository.ts';

/** @param runsOf the workflow's runs, or undefined if GitHub does not know the workflow. */
async function requireNight(runsOf: (commit: string, parent: string) => object[] | undefined) {
  const cwd = scratchFolder();
  const [parent, commit] = [commitFiles(cwd, {}), commitFiles(cwd, { file: '' })];
  git(cwd, 'tag', '--annotate', '--message=Release', 'v1.2.3');
  git(cwd, 'checkout', 'v1.2.3');
  const github = await startGithubSettings();
  onTestFinished(() => github.close());
  const runs = runsOf(commit, parent);
  if (runs) github.documents['actions/workflows/night.yml/runs'] = { total_count: runs.length, workflow_runs: runs };
  const env = { ...github.ghVariables, HOME: cwd, GH_REPO: 'acme/lockkeeper' };
  return promisify(execFile)(join(import.meta.dirname, 'require-night.sh'), ['v1.2.3'], { cwd, env });
}

const run = (commit: string, conclusion: string | null) => ({
  head_sha: commit,
  conclusion,
  html_url: `https://github.example.test/runs/${conclusion}`,
});

describe.skipIf(!isInstalled(pinnedGh))('a release', () => {
  it('goes on if a night has passed on its commit, and names that run', async () => {
    const { stdout } = await requireNight((commit) => [run(commit, 'cancelled'), run(commit, 'success')]);
    expect(stdout).toContain('https://github.example.test/runs/success');
  });

  it.each([
    ['has not run', () => []],
    ['has failed', (commit: string) => [run(commit, 'failure')]],
    ['is still running', (commit: string) => [run(commit, null)]],
    ['has passed only on the commit before', (_: string, parent: string) => [run(parent, 'success')]],
  ])('is refused if the night %s', async (_, runsOf) => {
    await expect(requireNight(runsOf)).rejects.toMatchObject({
      code: 1,
      stderr: expect.stringContaining('gh workflow run night.yml --ref v1.2.3'),
    });
  });

  it('is refused with GitHub’s reason if the runs cannot be read', async () => {
    await expect(requireNight(() => undefined)).rejects.toMatchObject({
      code: 1,
      stderr: expect.stringContaining('HTTP 404'),
    });
  });
});
