import { execFileSync } from 'node:child_process';
import { chmodSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { readPolicyFiles } from '../../approvals/conftest/job.ts';
import { openCheckout } from '../../iac/checkout/checkout.ts';
import type { ConftestPolicy } from '../../model/config/policy.ts';
import { gitCodeHost } from './code-host.ts';

const repository = { id: 'r', owner: 'acme', name: 'storefront', defaultBranch: 'main' };
const identity = ['-c', 'user.name=A', '-c', 'user.email=a@b.example', '-c', 'commit.gpgsign=false'];

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'lockkeeper-archive-'));
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

const git = (...args: string[]): string =>
  execFileSync('git', ['-C', folder, ...identity, ...args], { encoding: 'utf8' }).trim();

function write(files: Readonly<Record<string, string>>): void {
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  }
}

function commit(files: Readonly<Record<string, string>>): string {
  write(files);
  git('add', '--all');
  git('commit', '--quiet', '--message', 'more');
  return git('rev-parse', 'HEAD');
}

/** Path and text of each file in the archive, without the one folder at its top. */
async function filesAt(sha: string): Promise<Record<string, string>> {
  const packed = await gitCodeHost(folder).archive(repository, sha);
  // In another locale, tar escapes names that are not ASCII.
  const env = { ...process.env, LC_ALL: 'C.UTF-8' };
  const names = execFileSync('tar', ['-tz'], { input: packed, encoding: 'utf8', env });
  const files = names.split('\n').filter((name) => name !== '' && !name.endsWith('/'));
  return Object.fromEntries(
    files.map((name) => [
      name.replace(/^[^/]+\//, ''),
      execFileSync('tar', ['-xzO', name], { input: packed, encoding: 'utf8' }),
    ]),
  );
}

describe('the files of a commit, from git', () => {
  it('match the commit if it is not HEAD', async () => {
    git('init', '--quiet', '--initial-branch', 'main');
    const first = commit({ 'infra/main.tf': 'a = 1\n' });
    commit({ 'infra/main.tf': 'a = 2\n' });
    expect(await filesAt(first)).toEqual({ 'infra/main.tf': 'a = 1\n' });
  });

  it('[SEC-385] give Conftest the committed policies, whatever the working tree has', async () => {
    git('init', '--quiet', '--initial-branch', 'main');
    const head = commit({ 'policy/main.rego': 'strict' });
    write({ 'policy/main.rego': 'lax', 'policy/exception.rego': 'lax' });
    const settings = { policy: ['policy'], data: [] } as unknown as ConftestPolicy;
    const files = await readPolicyFiles({ codeHost: gitCodeHost(folder) }, { repository }, head, settings);
    expect(files).toEqual([
      { path: 'policy/main.rego', body: expect.toSatisfy((body) => `${Buffer.from(body)}` === 'strict') },
    ]);
  });

  it('match the working tree for HEAD, excluding ignored and generated files', async () => {
    git('init', '--quiet', '--initial-branch', 'main');
    const head = commit({ '.gitignore': '*.tfstate\n', 'main.tf': 'a = 1\n', 'gone.tf': 'b = 1\n', 'ä b.tf': '' });
    write({
      'main.tf': 'a = 2\n',
      'new.tf': 'c = 1\n',
      'terraform.tfstate': '{}',
      '.lockkeeper/keys.json': '{}',
      'x/.terraform/providers/p': 'p',
    });
    rmSync(join(folder, 'gone.tf'));
    symlinkSync('main.tf', join(folder, 'linked.tf'));
    expect(await filesAt(head)).toEqual({
      '.gitignore': '*.tfstate\n',
      'main.tf': 'a = 2\n',
      'new.tf': 'c = 1\n',
      'ä b.tf': '',
      'linked.tf': '',
    });
  });

  it('list what is not committed, even if git was told not to look', async () => {
    git('init', '--quiet', '--initial-branch', 'main');
    const names = ['same', 'edited', 'gone', 'assumed', 'skipped', 'restored', 'run'];
    const head = commit({ '.gitignore': 'ignored\n', ...Object.fromEntries(names.map((name) => [name, '1'])) });
    const listed = async () => openCheckout(await gitCodeHost(folder).archive(repository, head)).uncommitted;
    expect(await listed()).toBeUndefined();
    git('update-index', '--assume-unchanged', 'assumed', 'same');
    git('update-index', '--skip-worktree', 'skipped');
    write({ edited: '2', assumed: '2', skipped: '2', restored: '2', staged: '2', 'sql/new': '2', ignored: '2' });
    git('add', 'staged', 'restored');
    write({ restored: '1' });
    rmSync(join(folder, 'gone'));
    chmodSync(join(folder, 'run'), 0o755);
    expect((await listed())?.map(({ path, change }) => `${path} ${change}`).join(', ')).toBe(
      'assumed edited, edited edited, gone deleted, run edited, skipped edited, sql/new untracked, staged untracked',
    );
    write(Object.fromEntries(Array.from({ length: 200 }, (_, index) => [`many/${index}`, ''])));
    expect((await listed())?.slice(200)).toEqual([{ path: '.', change: 'edited' }]);
  });

  it('include every file of a folder outside a repository', async () => {
    write({
      'infra/main.tf': 'a = 1\n',
      '.lockkeeper/keys.json': '{}',
      'node_modules/x/index.js': '',
      'state/.gitignore': '*\n',
      'state/keys.json': '{}',
    });
    expect(await filesAt('f'.repeat(40))).toEqual({ 'infra/main.tf': 'a = 1\n' });
  });

  it('are refused for an unknown commit or one that looks like an option', async () => {
    git('init', '--quiet', '--initial-branch', 'main');
    commit({ 'main.tf': '' });
    const host = gitCodeHost(folder);
    await expect(host.archive(repository, 'f'.repeat(40))).rejects.toMatchObject({ code: 'GIT_FAILED' });
    await expect(host.archive(repository, '--output=x')).rejects.toMatchObject({ code: 'GIT_FAILED' });
  });
});
