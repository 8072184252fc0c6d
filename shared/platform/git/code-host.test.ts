import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { LockkeeperError } from '../../errors/error.ts';
import { loadPolicy } from '../../store/repositories/load-policy.ts';
import { gitCodeHost } from './code-host.ts';

const repository = { id: 'r', owner: 'acme', name: 'storefront', defaultBranch: 'main' };
const strict = 'version: 1\nenvironments: { preview: { protected: true } }\n';

let top: string;
beforeEach(() => {
  top = mkdtempSync(join(tmpdir(), 'lockkeeper-git-'));
});
afterEach(() => rmSync(top, { recursive: true, force: true }));

const identity = [
  '-c',
  'user.name=A',
  '-c',
  'user.email=a@b.example',
  '-c',
  'commit.gpgsign=false',
  '-c',
  'protocol.file.allow=always',
];

function git(folder: string, ...args: string[]): string {
  return execFileSync('git', ['-C', folder, ...identity, ...args], {
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'pipe'],
  }).trim();
}

function made(name: string, branch = 'main'): string {
  const folder = join(top, name);
  mkdirSync(folder);
  git(folder, 'init', '--quiet', '--initial-branch', branch);
  return folder;
}

function commit(folder: string, files: Readonly<Record<string, string>>): string {
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  }
  git(folder, 'add', '--all');
  git(folder, 'commit', '--quiet', '--allow-empty', '--message', 'more');
  return git(folder, 'rev-parse', 'HEAD');
}

describe('the real tip of a branch', () => {
  /** A checkout of `topic`, reset from the applied commit to its parent. */
  function resetCheckout(pushes: boolean) {
    const [folder, origin] = [made('work', 'topic'), join(top, 'origin.git')];
    const [older, applied] = [commit(folder, { a: '1' }), commit(folder, { a: '2' })];
    if (pushes) {
      git(top, 'clone', '--quiet', '--bare', folder, origin);
      git(folder, 'remote', 'add', 'origin', origin);
      git(folder, 'fetch', '--quiet');
    }
    git(folder, 'reset', '--quiet', '--hard', older);
    const isTip = (isCiJob = false, sha = older) =>
      gitCodeHost(folder, { isCiJob }).isTip?.({
        commit: sha,
        branch: 'topic',
        pullRequest: 4,
        applied: { sha: applied, at: '' },
      });
    return { folder, origin, older, applied, isTip };
  }

  it('is the local branch if there is no remote', async () => {
    const { folder, applied, isTip } = resetCheckout(false);
    expect(await isTip()).toBe(true);
    git(folder, 'reset', '--quiet', '--hard', applied);
    expect(await isTip()).toBe(false);
  });

  it('is what the remote says, even if the refs of the checkout disagree', async () => {
    const { folder, origin, older, isTip } = resetCheckout(true);
    git(folder, 'update-ref', 'refs/remotes/origin/topic', older);
    expect([await isTip(), await isTip(true)]).toEqual([false, false]);
    git(origin, 'update-ref', 'refs/heads/topic', older);
    git(folder, 'checkout', '--quiet', '--detach');
    git(folder, 'branch', '--quiet', '--delete', '--force', 'topic');
    expect([await isTip(), await isTip(true)]).toEqual([true, true]);
  });

  it('is the head of the pull request if the remote lacks the branch', async () => {
    const { origin, older, isTip } = resetCheckout(true);
    git(origin, 'update-ref', '-d', 'refs/heads/topic');
    expect([await isTip(), await isTip(true)]).toEqual([false, false]);
    git(origin, 'update-ref', 'refs/pull/4/head', older);
    expect(await isTip(true)).toBe(true);
  });

  it('is an unpushed commit if the applied one was never pushed either', async () => {
    const { folder, isTip } = resetCheckout(true);
    git(folder, 'push', '--quiet', '--force', 'origin', 'topic');
    const unpushed = commit(folder, { a: '3' });
    expect([await isTip(false, unpushed), await isTip(true, unpushed)]).toEqual([true, false]);
  });

  it('is the remote-tracking branch while the remote is unreachable, except in CI', async () => {
    const { folder, origin, older, isTip } = resetCheckout(true);
    rmSync(origin, { recursive: true });
    expect(await isTip()).toBe(false);
    git(folder, 'update-ref', 'refs/remotes/origin/topic', older);
    expect([await isTip(), await isTip(true)]).toEqual([true, false]);
  });
});

const policyIn = (folder: string, defaultBranch = 'main') =>
  loadPolicy({ codeHost: gitCodeHost(folder) }, { ...repository, defaultBranch });
const isStrict = async (asked: ReturnType<typeof policyIn>): Promise<boolean> =>
  (await asked).environments['preview']?.protected === true;

async function problemOf(asked: Promise<unknown>): Promise<LockkeeperError['problem']> {
  const thrown: unknown = await asked.then(
    (answer) => new Error(`it should have failed, and said ${JSON.stringify(answer)}`),
    (error: unknown) => error,
  );
  if (!(thrown instanceof Error && 'problem' in thrown)) throw thrown;
  return (thrown as LockkeeperError).problem;
}

describe('the policy of a folder', () => {
  it('comes from the default branch regardless of the checkout', async () => {
    const folder = made('repository', 'master');
    commit(folder, { 'lockkeeper.yaml': strict });
    git(folder, 'checkout', '--quiet', '-b', 'feat');
    commit(folder, { 'lockkeeper.yaml': 'version: 1\n' });
    expect(await isStrict(policyIn(folder, 'master'))).toBe(true);
  });

  it('is found with only a remote-tracking branch', async () => {
    const origin = made('origin');
    commit(origin, { 'lockkeeper.yaml': strict });
    git(top, 'clone', '--quiet', origin, 'clone');
    const clone = join(top, 'clone');
    git(clone, 'checkout', '--quiet', '--detach');
    git(clone, 'branch', '--quiet', '-D', 'main');
    expect(await isStrict(policyIn(clone))).toBe(true);
  });

  it('prefers the remote branch to unpushed or stale local commits', async () => {
    const origin = made('origin');
    commit(origin, { 'lockkeeper.yaml': strict });
    git(top, 'clone', '--quiet', origin, 'clone');
    const clone = join(top, 'clone');
    commit(clone, { 'lockkeeper.yaml': 'version: 1\n' });
    expect(await isStrict(policyIn(clone))).toBe(true);
  });

  it('uses the only remote regardless of its name', async () => {
    const origin = made('origin');
    commit(origin, { 'lockkeeper.yaml': strict });
    git(top, 'clone', '--quiet', '--origin', 'upstream', origin, 'clone');
    const clone = join(top, 'clone');
    git(clone, 'checkout', '--quiet', '--detach');
    git(clone, 'branch', '--quiet', '-D', 'main');
    expect(await isStrict(policyIn(clone))).toBe(true);
  });

  it('fails with a hint if the default branch was not fetched', async () => {
    const origin = made('origin');
    commit(origin, { 'lockkeeper.yaml': strict });
    git(origin, 'checkout', '--quiet', '-b', 'feat');
    git(top, 'clone', '--quiet', '--single-branch', '--branch', 'feat', origin, 'clone');
    const problem = await problemOf(policyIn(join(top, 'clone')));
    expect(problem.code).toBe('GIT_FAILED');
    expect(problem.message).toContain('git fetch origin main:refs/remotes/origin/main');
  });

  it('fails on a detached HEAD with no branch or remote', async () => {
    const folder = made('repository');
    commit(folder, { 'lockkeeper.yaml': 'version: 1\n' });
    git(folder, 'checkout', '--quiet', '--detach');
    git(folder, 'branch', '--quiet', '-D', 'main');
    expect((await problemOf(policyIn(folder))).code).toBe('GIT_FAILED');
  });

  it('comes from HEAD if there is no default branch or remote', async () => {
    const folder = made('repository', 'trunk');
    commit(folder, { 'lockkeeper.yaml': strict });
    expect(await isStrict(policyIn(folder))).toBe(true);
  });

  it('is the default one in a repository without a commit, and where there is no repository', async () => {
    expect(await isStrict(policyIn(made('new')))).toBe(false);
    mkdirSync(join(top, 'plain'));
    expect(await isStrict(policyIn(join(top, 'plain')))).toBe(false);
  });

  it('never falls back to the default when git fails', async () => {
    const folder = made('repository');
    commit(folder, { 'lockkeeper.yaml': strict });
    rmSync(join(folder, '.git', 'objects'), { recursive: true });
    expect((await problemOf(policyIn(folder))).code).toBe('GIT_FAILED');
    writeFileSync(join(folder, '.git', 'config'), 'no configuration [');
    expect((await problemOf(policyIn(folder))).code).toBe('GIT_FAILED');
  });

  it.each([
    ['a folder', { 'lockkeeper.yaml/inside': strict }, 'must be a regular file'],
    ['lockkeeper.yml', { 'lockkeeper.yml': strict }, 'lockkeeper.yml'],
  ])('is invalid when replaced by %s', async (_, files, says) => {
    const folder = made('repository');
    commit(folder, files);
    const problem = await problemOf(policyIn(folder));
    expect(problem.code).toBe('POLICY_INVALID');
    expect(problem.message).toContain(says);
  });

  it('is invalid when replaced by a submodule', async () => {
    const inner = made('inner');
    commit(inner, { a: '' });
    const folder = made('repository');
    git(folder, 'submodule', '--quiet', 'add', inner, 'lockkeeper.yaml');
    commit(folder, {});
    expect((await problemOf(policyIn(folder))).code).toBe('POLICY_INVALID');
  });

  it('prefers lockkeeper.yaml if both names exist', async () => {
    const folder = made('repository');
    commit(folder, { 'lockkeeper.yaml': strict, 'lockkeeper.yml': 'version: 1\n' });
    expect(await isStrict(policyIn(folder))).toBe(true);
  });
});

describe('a file in git', () => {
  it('is read exactly from any subdirectory', async () => {
    const folder = made('repository');
    const sha = commit(folder, { 'a/ü :(top)*.bin': '\u0000\uD83D\uDE00\r\n' });
    const bytes = Buffer.from('\u0000\uD83D\uDE00\r\n');
    expect(await gitCodeHost(folder).file(repository, 'a/ü :(top)*.bin', sha)).toEqual(bytes);
    expect(await gitCodeHost(join(folder, 'a')).file(repository, 'a/ü :(top)*.bin', sha)).toEqual(bytes);
    expect(await gitCodeHost(folder).file(repository, 'a', sha)).toBe('not-a-file');
    expect(await gitCodeHost(folder).file(repository, 'b', sha)).toBeUndefined();
  });

  it('fails for an unknown commit or one that looks like an option', async () => {
    const folder = made('repository');
    commit(folder, {});
    expect((await problemOf(gitCodeHost(folder).file(repository, 'a', '0'.repeat(40)))).code).toBe('GIT_FAILED');
    expect((await problemOf(gitCodeHost(folder).file(repository, 'a', '--help'))).code).toBe('GIT_FAILED');
  });
});

describe('branches and history in git', () => {
  it("return a local branch's tip, or nothing if deleted", async () => {
    const folder = made('repository');
    const sha = commit(folder, {});
    expect(await gitCodeHost(folder).branchTip(repository, 'main')).toBe(sha);
    expect(await gitCodeHost(folder).branchTip(repository, 'gone')).toBeUndefined();
  });

  it('return ancestry, or unknown for missing commits', async () => {
    const folder = made('repository');
    const first = commit(folder, { a: '1' });
    const second = commit(folder, { a: '2' });
    git(folder, 'checkout', '--quiet', '-b', 'other', first);
    const other = commit(folder, { a: '3' });
    const { ancestry } = gitCodeHost(folder);
    const ask = (commitId: string, base: string) => ancestry(repository, commitId, base);
    expect(await Promise.all([ask(first, first), ask(second, first), ask(first, second), ask(second, other)])).toEqual([
      'same',
      'ahead',
      'behind',
      'diverged',
    ]);
    expect(await ask(first, '0'.repeat(40))).toBe('unknown');
  });
});
