import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, vi } from 'vitest';
import { git, scratchFolder } from '../../../../test/support/tools/git/repository.ts';
import { parseInvocation } from '../../command-line.ts';
import { checkPullRequestUrl } from './pull-request-url.ts';

it.each([
  ['git@alias:Acme/shop.git', 'https://github.com/acme/shop/pull/4/files'],
  ['git@alias:Acme/shop.git', 'https://github.com/acme/shop/pull/4/checks?from=/pull/5#step-1'],
  ['https://gitlab.example/acme/web/shop.git', 'https://gitlab.example/acme/web/shop/-/merge_requests/4'],
  ['https://git.example/scm/acme/shop.git', 'https://git.example/projects/ACME/repos/shop/pull-requests/4/'],
])('in a clone of %s, only a remote’s URL can delete', async (remote, url) => {
  const folder = scratchFolder();
  git(folder, 'init', '-q');
  git(folder, 'remote', 'add', 'origin', remote);
  const reporter = { note: vi.fn(), progress: { show() {}, clear() {} } };
  const other = url.replace('shop', 'blog');
  const environment = { LOCKKEEPER_CTX_PR: other };
  const check = (line: string, pr: string) => {
    const invocation = parseInvocation([...line.split(' '), '--pr', pr], 'test');
    return checkPullRequestUrl(invocation.command, invocation, { cwd: folder, reporter, environment });
  };
  await expect(checkPullRequestUrl('destroy', {}, { cwd: folder, reporter, environment })).rejects.toThrow(
    'CTX_PR names',
  );
  await check('destroy', '4');
  await check('destroy', url);
  for (const line of ['destroy', 'prune --all', 'recreate db', 'apply --recreate db'])
    await expect(check(line, other)).rejects.toThrow('/blog, but this repository is');
  for (const line of ['plan', 'apply', 'prune']) await check(line, other);
  expect(reporter.note).toHaveBeenCalledTimes(3);
  git(folder, 'remote', 'add', 'upstream', remote.replace('shop', 'blog'));
  await check('destroy', other);
  expect(reporter.note).toHaveBeenCalledTimes(3);
});

it('on an installation, a mirror’s path names the repository', async () => {
  const cwd = scratchFolder();
  git(cwd, 'init', '-q');
  git(cwd, 'remote', 'add', 'origin', 'file:///srv/git/acme/shop.git');
  const context = { cwd, reporter: { note: vi.fn(), progress: { show() {}, clear() {} } }, environment: {} };
  const destroy = (name: string) => {
    const flags = ['--installation', 'lockkeeper', '--pr', `https://github.com/acme/${name}/pull/4`];
    return checkPullRequestUrl('destroy', parseInvocation(['destroy', ...flags], 'test'), context);
  };
  await expect(destroy('shop')).resolves.toBeUndefined();
  await expect(destroy('blog')).rejects.toThrow('but this repository is acme/shop');
});

it('a fork without a remote for its upstream takes that one’s URL from gh or the job, with a warning', async () => {
  const cwd = scratchFolder();
  git(cwd, 'init', '-q');
  git(cwd, 'remote', 'add', 'origin', 'git@alias:kim/shop.git');
  const viewed = { nameWithOwner: 'kim/store', parent: { id: 'R_1', name: 'shop', owner: { login: 'Acme' } } };
  writeFileSync(join(cwd, 'gh'), `#!/bin/sh\necho '${JSON.stringify(viewed)}'\n`, { mode: 0o755 });
  const reporter = { note: vi.fn(), progress: { show() {}, clear() {} } };
  const destroy = (pull: string, environment: Record<string, string>) => {
    const invocation = parseInvocation(['destroy', '--pr', `https://github.com/${pull}`], 'test');
    return checkPullRequestUrl('destroy', invocation, { cwd, reporter, environment });
  };
  const job = { GITHUB_ACTIONS: 'true', GITHUB_REPOSITORY: 'acme/shop', GITHUB_REF: 'refs/pull/4/merge' };
  await destroy('acme/shop/pull/4', { PATH: cwd });
  await destroy('kim/store/pull/4', { PATH: cwd });
  await destroy('acme/shop/pull/4', job);
  expect(reporter.note).toHaveBeenCalledTimes(3);
  const refusal = {
    problem: { code: 'USAGE', hint: expect.stringMatching(/--pr \d or add it as a git remote. 0.2.0/) },
  };
  await expect(destroy('other/shop/pull/4', { ...job, PATH: cwd })).rejects.toMatchObject(refusal);
  await expect(destroy('acme/shop/pull/5', job)).rejects.toMatchObject(refusal);
  await expect(destroy('acme/shop/pull/4', {})).rejects.toMatchObject(refusal);
});
