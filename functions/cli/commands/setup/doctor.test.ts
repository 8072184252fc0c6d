import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { createRedactor } from '../../../../shared/redact/redactor.ts';
import { entryFor } from '../../../../test/support/harness/notifications.ts';
import { extractFixture } from '../../../../test/upgrade/released/release-folder.ts';
import { type CommandResult, plainScreen } from '../../../queries/result.ts';
import { localProject, planOf, policyOf } from '../../backends/local/project.fixture.ts';
import type { SpelledFinding } from '../../doctor/report.ts';
import { openTeam, type Team } from '../../state-copy/team.fixture.ts';
import { doctor } from './doctor-checks.ts';

const environment = { PATH: process.env['PATH'] };
const plan = { 'release.plan.yaml': planOf('shop') };

function team(files: Readonly<Record<string, string>>): Team {
  const opened = openTeam(files, environment);
  onTestFinished(opened.remove);
  return opened;
}

/** The repository and state folder that a released version left. */
function recorded(folder: string, archive = 'folder.tar.gz'): Team {
  const opened = team({ 'notes.txt': '' });
  rmSync(join(opened.folder, '.git'), { recursive: true });
  extractFixture(folder, archive, opened.folder);
  return opened;
}

const checksOf = ({ document }: CommandResult): string[] =>
  (document['checks'] as SpelledFinding[]).map(({ check, ok, says }) => `${ok ? 'ok' : 'failed'} ${check}: ${says}`);

describe('with a state folder', () => {
  it('checks the plan, the folder and its keys, and lists no step for a new team', async () => {
    const { run, root } = await localProject(plan);
    expect(checksOf(await run('doctor', '', []))).toEqual([
      'ok plan file: release.plan.yaml is valid',
      'ok state folder: none yet; the first run creates it',
    ]);
    expect(existsSync(join(root, '.lockkeeper'))).toBe(false);
    await run('apply');

    const result = await run('doctor', '', []);

    expect(result).toMatchObject({ exit: 0, document: { upgrade: { from: null, to: '0.4.0', steps: [] } } });
    expect(checksOf(result).slice(1)).toEqual([
      'ok state folder: .lockkeeper has 1 scope of this repository',
      'ok state key: the keys fit the state',
    ]);
    expect(result.text(plainScreen)).not.toMatch(/Upgrade|canary/);
  });

  it('fails on a lost key, and makes no new one', async () => {
    const { run, root } = await localProject(plan);
    await run('apply');
    rmSync(join(root, '.lockkeeper/secrets.json'));

    const result = await run('doctor', '', []);

    expect(result).toMatchObject({ exit: 1, problem: { code: 'STATE_FOLDER' } });
    expect(checksOf(result)).toContainEqual(expect.stringMatching(/^failed state key: .* key is missing/));
    expect(existsSync(join(root, '.lockkeeper/secrets.json'))).toBe(false);
  });

  it.each([
    ['plan file', { 'release.plan.yaml': 'version: 1\nchanges: 3\n' }, 'PLAN_INVALID', 'release.plan.yaml:2'],
    ['policy', { ...plan, 'lockkeeper.yaml': 'version: 7\n' }, 'POLICY_INVALID', 'lockkeeper.yaml:1'],
    ['plan file', { 'lockkeeper.yaml': policyOf({ web: 'web/plan.yaml' }) }, 'PLAN_MISSING', 'web/plan.yaml'],
  ])('fails on a bad %s, and names the place', async (check, files, code, place) => {
    const result = await team(files).run('doctor');
    expect(result).toMatchObject({ exit: 1, problem: { code } });
    expect(checksOf(result)).toContainEqual(expect.stringMatching(`^failed ${check}: .*${place}`));
  });

  it('only warns of a bad plan if the policy has `notify`, where earlier versions exit with 0', async () => {
    const notify = [entryFor('webhook')];
    const result = await team({
      'release.plan.yaml': 'version: 1\nchanges: 3\n',
      'lockkeeper.yaml': JSON.stringify({ version: 1, notify }),
    }).run('doctor');
    expect(checksOf(result)).toContainEqual(expect.stringMatching(/^ok plan file: release.plan.yaml:2/));
    expect(result.exit).toBe(0);
  });

  it('lists the steps for the state that 0.3.0 left', async () => {
    const result = await recorded('f8009abe2').run('doctor');
    expect(result).toMatchObject({ exit: 0, document: { upgrade: { from: '0.3.0' } } });
    expect(result.text(plainScreen)).toMatch(
      /Upgrade from 0.3.0 to 0.4.0\n.* `lockkeeper doctor --from-version .* more steps/,
    );
  });

  it('lists those of 0.2.0 for its commands, once it is told the version', async () => {
    const { run } = recorded('db10a583', 'commands.tar.gz');
    const { document } = await run('doctor --state-dir .lockkeeper/state --from-version v0.2');
    expect(document['upgrade']).toMatchObject({
      from: '0.2.0',
      steps: [{ id: 'keep-commit' }],
    });
  });

  it('does not migrate the folder of the first version', async () => {
    const { run, folder } = recorded('0d2bb3fc');
    expect((await run('doctor')).document['upgrade']).toMatchObject({ from: '0.1.0' });
    expect(existsSync(join(folder, '.lockkeeper/state.db'))).toBe(false);
  });
});

describe('with a workflow', () => {
  const source = '--ci-source git+https://git.example.test/shop/lockkeeper.git#0123abc';

  it('checks GitLab’s file, and tells from it which version wrote it', async () => {
    const { run, folder } = team(plan);
    await run(`init --ci gitlab ${source}`);
    expect(checksOf(await run('doctor'))).toEqual(
      expect.arrayContaining(['ok state database: not checked', 'ok workflow file: up to date']),
    );
    const path = join(folder, '.gitlab/lockkeeper.yml');
    writeFileSync(path, readFileSync(path, 'utf8').replaceAll(/^# Version: .*\n| --allow-\w+=all/gm, ''));

    expect((await run('doctor')).document['upgrade']).toMatchObject({
      from: '0.3.0',
      steps: [
        { id: 'update-pin' },
        { id: 'replace-workflow', remedy: expect.stringContaining('init --ci gitlab --ci-source') },
        { id: 'gitlab-npm' },
      ],
    });
  });

  it('remembers the committed workflow of 0.2.0 once it is replaced', async () => {
    const { run, folder, commit } = team(plan);
    await run(`init --ci gitlab ${source}`);
    const path = '.gitlab/lockkeeper.yml';
    commit({ [path]: readFileSync(join(folder, path), 'utf8').replaceAll(/^# (Version|Checksum): .*\n/gm, '') });
    rmSync(join(folder, path));
    await run('init --ci gitlab --ci-source lockkeeper@0.4.0');

    expect((await run('doctor')).document['upgrade']).toMatchObject({ from: '0.2.0', steps: [] });
  });

  it('warns, as init does, while a new file pins an earlier version', async () => {
    const { run, commit } = team(plan);
    await run('init --ci gitlab --ci-source https://git.example.test/lockkeeper-0.3.0.tgz');
    commit({ 'release.plan.yaml': planOf('shop').replace('"url"', '"environments":["preview"],"url"') });

    expect((await run('init --ci gitlab')).text(plainScreen)).toContain(
      'still run https://git.example.test/lockkeeper-0.3.0.tgz',
    );
    expect((await run('doctor')).document['upgrade']).toMatchObject({
      from: '0.3.0',
      steps: [{ id: 'update-workflow' }],
    });
  });

  it('lists the steps even if GitHub cannot be asked, and fails with that reason', async () => {
    const { run } = team(plan);
    await run('init --ci github --ci-source shop/lockkeeper@0123abc');

    const result = await run('doctor --from-version 0.3.0');

    expect(result).toMatchObject({ exit: 2, problem: { code: 'USAGE' }, document: { upgrade: { from: '0.3.0' } } });
    expect(checksOf(result)).toContainEqual(expect.stringMatching(/^failed GitHub environments: not checked/));
  });
});

it('refuses a folder with nothing to check, and a version that is no earlier one', async () => {
  expect(await team({ 'notes.txt': '' }).refusal('doctor')).toMatch(
    /^USAGE doctor has nothing to check.*lockkeeper init/,
  );
  expect(await team(plan).refusal('doctor --from-version 9.0.0')).toMatch(/^USAGE .* this CLI is only/);
  expect(await team(plan).refusal('doctor --from-version latest')).toMatch(/^USAGE .*must be a version/);
});

it('explains an unreachable AWS endpoint and a missing region', async () => {
  const credentials = {
    AWS_ACCESS_KEY_ID: 'nobody',
    AWS_SECRET_ACCESS_KEY: 'knows',
    AWS_ENDPOINT_URL: 'http://127.0.0.1:9',
    AWS_MAX_ATTEMPTS: '1',
  };
  const look = (environment: Readonly<Record<string, string>>) => {
    for (const [name, value] of Object.entries({
      AWS_CONFIG_FILE: '/nowhere',
      AWS_REGION: '',
      AWS_DEFAULT_REGION: '',
      ...environment,
    }))
      vi.stubEnv(name, value);
    return doctor({ installation: 'Lockkeeper' }, { environment, redactor: createRedactor(), version: '0.0.0' });
  };
  try {
    await expect(look({ ...credentials, AWS_REGION: 'us-east-1' })).rejects.toMatchObject({
      code: 'AWS_ACCESS',
      message: expect.stringContaining('cannot be reached'),
    });
    await expect(look(credentials)).rejects.toMatchObject({
      code: 'AWS_ACCESS',
      message: 'The AWS region is missing or invalid.',
    });
  } finally {
    vi.unstubAllEnvs();
  }
});
