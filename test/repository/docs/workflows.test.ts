import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { parse } from 'yaml';
import { isInstalled } from '../../support/installed-tools.ts';
import { fences, root, textOf } from './fences.ts';

const workflows = fences.filter(({ info }) => info === 'yaml workflow');

/** Uses the action by a local path, so that actionlint also checks action.yml, its inputs and its outputs. */
function lint(workflow: string): { status: number | null; stdout: string } {
  const cwd = mkdtempSync(join(tmpdir(), 'lockkeeper-workflow-'));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  const file = join(cwd, '.github/workflows/release.yml');
  for (const folder of [join(cwd, '.git'), dirname(file)]) mkdirSync(folder, { recursive: true });
  for (const path of ['action.yml', parse(textOf('action.yml')).runs.main]) cpSync(join(root, path), join(cwd, path));
  writeFileSync(file, workflow.replaceAll('OWNER/lockkeeper@COMMIT', './'));
  const { status, stdout } = spawnSync('actionlint', { cwd, encoding: 'utf8' });
  return { status, stdout };
}

describe.runIf(isInstalled('actionlint') && isInstalled('shellcheck'))('actionlint', () => {
  it.each(workflows)('accepts the workflow at $page:$at', ({ body }) => {
    expect(lint(body)).toEqual({ status: 0, stdout: '' });
  });

  it.each(['ci.yml', 'long.yml', 'night.yml', 'release.yml'])(
    'accepts the project’s own %s, which pins each action to a commit',
    (name) => {
      const workflow = textOf(`.github/workflows/${name}`);
      expect(lint(workflow)).toEqual({ status: 0, stdout: '' });
      expect(workflow).not.toMatch(/uses: (?!\S+@[0-9a-f]{40} )/);
    },
  );

  it('needs no exception from shellcheck for the scripts that the release workflow runs', () => {
    const { status, stdout } = spawnSync(
      'shellcheck',
      ['.ci/npm', 'infra/release/publish.sh', 'infra/release/require-night.sh'],
      {
        cwd: root,
        encoding: 'utf8',
      },
    );
    expect({ status, stdout }).toEqual({ status: 0, stdout: '' });
  });

  it('finds a misspelled input or output', () => {
    const { stdout } = lint(
      String(workflows.find(({ body }) => body.includes('installation:'))?.body)
        .replace('installation:', 'instalation:')
        .replace('outputs.status', 'outputs.state'),
    );
    expect(stdout).toMatch(/"instalation" is not defined.*"state" is not defined/s);
  });
});
