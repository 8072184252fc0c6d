import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, realpathSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { offlineGitEnvironment } from '../../../shared/platform/git/environment.ts';
import type { Invocation } from '../model/input.ts';
import { cloned } from './clone.fixture.ts';
import { resolveCheckout, resolveRelease, resolveScope } from './release.ts';

const invocation: Invocation = {
  command: 'apply',
  plan: 'p',
  json: false,
  stateDir: '.lockkeeper',
  sim: false,
  local: false,
  reconcile: false,
};
const sha = 'a'.repeat(40);

let folder: string;
beforeEach(() => {
  folder = realpathSync(mkdtempSync(join(tmpdir(), 'lockkeeper-release-')));
});
afterEach(() => rmSync(folder, { recursive: true }));

const git = (...args: string[]): string =>
  execFileSync('git', ['-C', folder, '-c', 'user.name=A', '-c', 'user.email=a@b.test', ...args], {
    encoding: 'utf8',
  }).trim();

function repository(branch = 'feat/x'): string {
  git('init', '--quiet', '--initial-branch', branch);
  git('commit', '--quiet', '--allow-empty', '--message', 'one');
  return git('rev-parse', 'HEAD');
}

const release = (flags: Partial<Invocation> = {}, environment: Record<string, string> = {}, from = folder) =>
  resolveRelease({ ...invocation, ...flags }, environment, from);

describe('resolveRelease', () => {
  it('does not mistake a branch for a tag of the same name', async () => {
    repository('master');
    git('tag', 'master');
    expect(await release()).toMatchObject({ branch: 'master', scope: 'main' });
  });

  it('reads git although a setting in its variables holds a token', async () => {
    const head = repository();
    vi.stubEnv('GIT_CONFIG_COUNT', '1');
    vi.stubEnv('GIT_CONFIG_KEY_0', 'url.https://job:canary-token@git.example.test/.insteadOf');
    vi.stubEnv('GIT_CONFIG_VALUE_0', 'https://job:canary-token@old.example.test/');
    onTestFinished(() => void vi.unstubAllEnvs());
    expect(await release()).toMatchObject({ branch: 'feat/x', sha: head });
    expect(JSON.stringify(offlineGitEnvironment())).not.toContain('canary-token');
  });

  it('reads the branch and commit from git, and defaults to preview', async () => {
    const head = repository();
    mkdirSync(join(folder, 'apps'));
    const found = await release({}, {}, join(folder, 'apps'));
    expect(found).toMatchObject({
      environment: 'preview',
      scope: 'branch-feat~2Fx',
      branch: 'feat/x',
      sha: head,
      folder,
    });
    expect(found).not.toHaveProperty('pullRequest');
  });

  it('prefers flags, then LOCKKEEPER_CTX_*, then CI variables, then git', async () => {
    repository();
    const ci = { GITHUB_ACTIONS: 'true', GITHUB_REF_NAME: 'ci', GITHUB_SHA: sha, GITHUB_REF: 'refs/pull/1/merge' };
    expect(await release({}, ci)).toMatchObject({ branch: 'ci', sha, pullRequest: 1, scope: 'pr-1' });
    const own = { ...ci, LOCKKEEPER_CTX_BRANCH: 'own', LOCKKEEPER_CTX_PR: '2', LOCKKEEPER_CTX_ENV: 'staging' };
    expect(await release({}, own)).toMatchObject({ branch: 'own', sha, pullRequest: 2, environment: 'staging' });
    expect(await release({ pr: 3, env: 'qa', branch: 'flag' }, own)).toMatchObject({
      branch: 'flag',
      pullRequest: 3,
      environment: 'qa',
      scope: 'pr-3',
    });
  });

  it('treats an empty LOCKKEEPER_CTX_PR as no pull request', async () => {
    repository();
    const ci = {
      GITHUB_ACTIONS: 'true',
      GITHUB_REF_NAME: 'x',
      GITHUB_SHA: sha,
      GITHUB_REF: 'refs/pull/1/merge',
      LOCKKEEPER_CTX_PR: '',
    };
    expect(await release({}, ci)).toMatchObject({ scope: 'branch-x' });
  });

  it('treats other empty variables as unset', async () => {
    repository();
    expect(await release({}, { LOCKKEEPER_CTX_BRANCH: '', LOCKKEEPER_CTX_ENV: '' })).toMatchObject({
      branch: 'feat/x',
      environment: 'preview',
    });
  });

  it.each([['main'], ['master']])('gives the default branch %s the scope main', async (branch) => {
    repository(branch);
    expect(await release()).toMatchObject({ scope: 'main' });
  });

  it('gives master its own scope if main exists', async () => {
    repository('master');
    git('branch', 'main');
    expect(await release()).toMatchObject({ scope: 'branch-master' });
  });

  it('uses the remote’s default branch', async () => {
    repository('trunk');
    git('remote', 'add', 'origin', 'git@github.com:acme/x.git');
    git('update-ref', 'refs/remotes/origin/trunk', 'HEAD');
    git('symbolic-ref', 'refs/remotes/origin/HEAD', 'refs/remotes/origin/trunk');
    expect(await release()).toMatchObject({
      scope: 'main',
      repository: { owner: 'acme', name: 'x', defaultBranch: 'trunk' },
    });
  });

  it('expands an abbreviated SHA', async () => {
    const head = repository();
    expect(await release({ sha: head.slice(0, 8) })).toMatchObject({ sha: head });
    await expect(release({ sha: 'deadbeef' })).rejects.toMatchObject({ code: 'USAGE' });
    await expect(release({ sha: '--help' })).rejects.toMatchObject({ code: 'USAGE' });
  });

  it('names the required flags outside git', async () => {
    await expect(release()).rejects.toMatchObject({
      code: 'CTX_NULL',
      problem: { hint: expect.stringContaining('--branch or --pr') },
    });
    await expect(release({ branch: 'x' })).rejects.toMatchObject({
      code: 'CTX_NULL',
      problem: { hint: expect.stringContaining('--sha') },
    });
    await expect(release({ pr: 1, sha })).rejects.toMatchObject({
      code: 'CTX_NULL',
      problem: { hint: expect.stringContaining('--branch') },
    });
    expect(await release({ branch: 'x', sha })).toMatchObject({
      scope: 'branch-x',
      sha,
      repository: { owner: 'local' },
    });
  });

  it('requires a branch on a detached HEAD', async () => {
    const head = repository();
    git('checkout', '--quiet', '--detach', head);
    await expect(release()).rejects.toMatchObject({ code: 'CTX_NULL' });
  });

  it('rejects an invalid pull request number', async () => {
    repository();
    await expect(release({}, { LOCKKEEPER_CTX_PR: 'seven' })).rejects.toMatchObject({
      code: 'CTX_NULL',
      message: expect.stringContaining('LOCKKEEPER_CTX_PR'),
    });
  });
});

it('resolves a scope without a commit', async () => {
  expect(await resolveScope({ ...invocation, pr: 4 }, {}, folder)).toMatchObject({
    scope: 'pr-4',
    environment: 'preview',
  });
});

describe('context values as CI hosts give them', () => {
  it.each(['refs/heads/main', 'origin/main', 'refs/remotes/origin/main', 'main\r'])(
    'reads %j as the default branch',
    async (branch) => {
      expect(await release({ branch, sha: `${sha}\n` }, { LOCKKEEPER_CTX_PR: 'false' })).toMatchObject({
        scope: 'main',
        branch: 'main',
        sha,
      });
    },
  );

  it.each(['#7', ' 7 ', 'PR-7', '7/merge', 'refs/pull/7/merge', 'https://github.com/a/b/pull/7'])(
    'reads %j as a pull request',
    async (pr) => {
      expect(await release({ branch: 'a', sha }, { LOCKKEEPER_CTX_PR: pr })).toMatchObject({ scope: 'pr-7' });
    },
  );

  it.each<Record<string, string>>([
    {
      TF_BUILD: 'True',
      BUILD_SOURCEBRANCH: 'refs/pull/7/merge',
      SYSTEM_PULLREQUEST_SOURCEBRANCH: 'refs/heads/a',
      SYSTEM_PULLREQUEST_PULLREQUESTID: '7',
    },
    { JENKINS_URL: 'x', BRANCH_NAME: 'PR-7', CHANGE_BRANCH: 'a', CHANGE_ID: '7' },
    { BUILDKITE: 'true', BUILDKITE_BRANCH: 'a', BUILDKITE_PULL_REQUEST: '7' },
    { TRAVIS: 'true', TRAVIS_BRANCH: 'main', TRAVIS_PULL_REQUEST_BRANCH: 'a', TRAVIS_PULL_REQUEST: '7' },
    { GITHUB_ACTIONS: 'true', GITHUB_HEAD_REF: 'a', LOCKKEEPER_CTX_BRANCH: 'refs/pull/7/merge' },
  ])('finds the branch and pull request in %j', async (variables) => {
    expect(await release({ sha }, variables)).toMatchObject({ scope: 'pr-7', branch: 'a' });
  });
});

it('asks for the source branch when --branch names a pull request and nothing else knows it', async () => {
  await expect(release({ branch: 'refs/pull/44/merge', sha })).rejects.toMatchObject({
    problem: { hint: 'Pass --pr 44 --branch <source branch>.' },
  });
});

describe('the repository’s id', () => {
  const database = { LOCKKEEPER_STATE_URL: 'postgres://state.example/app' };
  async function idOf(remote: string, environment: Record<string, string> = {}): Promise<string> {
    git('config', 'remote.origin.url', remote);
    const { id } = (await resolveCheckout(folder, environment)).repository;
    expect((await resolveScope({ ...invocation, pr: 1 }, environment, folder)).repository.id).toBe(id);
    return id;
  }
  beforeEach(() => void git('init', '--quiet'));

  it('ignores the spelling of an address in a database, and stays as it is in a folder', async () => {
    const id = await idOf('https://github.com/acme/shop');
    for (const remote of ['git@github.com:Acme/Shop.GIT', 'ssh://git@ssh.github.com:443/ACME/shop.git']) {
      expect(await idOf(remote, database)).toBe(id);
      expect(await idOf(remote)).not.toBe(id);
    }
    expect(await idOf('file:///srv/Shop', database)).toBe(await idOf('file:///srv/Shop'));
  });

  it('follows LOCKKEEPER_STATE_REPOSITORY in a database', async () => {
    const before = await idOf('https://github.com/acme/shop', database);
    const renamed = (address: string) =>
      idOf('git@work:acme/store', { ...database, LOCKKEEPER_STATE_REPOSITORY: address });
    expect(await renamed(' https://github.com/Acme/shop.git\n')).toBe(before);
    await expect(renamed('acme/shop')).rejects.toMatchObject({ code: 'USAGE' });
  });
});

it('takes a checkout’s default branch from the CI job', async () => {
  const job = { GITLAB_CI: 'true', CI_DEFAULT_BRANCH: 'trunk' };
  expect((await resolveCheckout(import.meta.dirname, job)).repository.defaultBranch).toBe('trunk');
});

it('gives git’s reason if it cannot read a repository', async () => {
  const clone = cloned({ 'release.plan.yaml': '' });
  onTestFinished(() => clone.remove());
  clone.write({ '.git/config': '[broken' });
  await expect(resolveRelease({ plan: 'release.plan.yaml' }, {}, clone.folder)).rejects.toMatchObject({
    problem: { code: 'CTX_NULL', hint: expect.stringContaining('bad config') },
  });
});

it('takes the hash of an annotated tag for its commit', async () => {
  const clone = cloned({ 'release.plan.yaml': '' });
  onTestFinished(() => clone.remove());
  clone.git('tag', '--annotate', 'v1', '--message', 'v1');
  const { sha } = await resolveRelease({ plan: 'p', sha: clone.git('rev-parse', 'v1') }, {}, clone.folder);
  expect(sha).toBe(clone.git('rev-parse', 'HEAD'));
});
