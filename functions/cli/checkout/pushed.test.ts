import { mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { type Clone, cloned } from './clone.fixture.ts';
import { judgePushed, pathInRepository } from './pushed.ts';
import { fetchedPolicy, type Remote, remoteOf, remotePolicy } from './remote.ts';

const path = 'release.plan.yaml';
let clone: Clone;
let remote: Remote;
beforeEach(async () => {
  clone = cloned({ [path]: 'version: 1\nchanges: []\n' });
  remote = await remoteOf(clone.folder);
});
afterEach(() => clone.remove());

const head = () => clone.git('rev-parse', 'HEAD');
const judge = (change: Partial<Parameters<typeof judgePushed>[1]> = {}) => judgePushed(remote, { commit: head(), branch: 'main', path, ...change });

describe('assertPushed', () => {
  it('accepts the tip of the remote branch and its ancestors', async () => {
    const first = head();
    await judge();
    clone.commit({ 'notes.md': 'more' });
    clone.git('push', '--quiet');
    await judge();
    await judge({ commit: first });
  });

  it('rejects a modified plan file, with a hint', async () => {
    clone.write({ [path]: 'version: 1\nchanges: [ ]\n' });
    await expect(judge()).rejects.toMatchObject({ code: 'COMMIT_NOT_PUSHED', message: expect.stringContaining(`${path} has uncommitted changes`) });
    clone.write({ 'beside.md': 'another file may be dirty' });
    clone.git('checkout', '--quiet', '--', path);
    await judge();
  });

  it('rejects an untracked plan file', async () => {
    clone.write({ 'billing/release.plan.yaml': 'version: 1\nchanges: []\n' });
    await expect(judge({ path: 'billing/release.plan.yaml' })).rejects.toMatchObject({ code: 'COMMIT_NOT_PUSHED' });
  });

  it('rejects an unpushed commit', async () => {
    const mine = clone.commit({ 'notes.md': 'mine' });
    await expect(judge()).rejects.toMatchObject({
      code: 'COMMIT_NOT_PUSHED',
      message: `Commit ${mine.slice(0, 7)} is not on main at origin.`,
      problem: { hint: 'Push it: `git push origin main`.' },
    });
  });

  it('rejects an unpushed branch', async () => {
    clone.git('checkout', '--quiet', '-b', 'feature');
    await expect(judge({ branch: 'feature' })).rejects.toMatchObject({ code: 'COMMIT_NOT_PUSHED', message: 'Branch feature does not exist on origin.' });
  });

  it('defers to the controller for pull requests and inconclusive history', async () => {
    await judge({ commit: 'f'.repeat(40) });
    await judge({ branch: 'unknown here', pullRequest: 7 });
  });

  it('reports an unreachable remote separately', async () => {
    clone.git('remote', 'set-url', 'origin', join(clone.folder, 'nowhere'));
    await expect(judge()).rejects.toMatchObject({ code: 'CODE_HOST' });
    await expect(remotePolicy(remote)).rejects.toMatchObject({ code: 'CODE_HOST' });
  });
});

describe('a checkout’s GitHub repository', () => {
  it('comes from the remote’s URL', () => {
    expect(remote).toMatchObject({ remote: 'origin', owner: 'acme', name: 'storefront' });
  });

  it('is unknown without a remote', async () => {
    clone.git('remote', 'remove', 'origin');
    await expect(remoteOf(clone.folder)).rejects.toMatchObject({ code: 'CTX_NULL' });
  });

  it('has plan paths relative to its root, from any folder', () => {
    mkdirSync(join(clone.folder, 'billing'));
    expect(pathInRepository(clone.folder, join(clone.folder, 'billing'), path)).toBe('billing/release.plan.yaml');
    expect(pathInRepository(clone.folder, join(clone.folder, 'billing'), '../release.plan.yaml')).toBe(path);
    expect(() => pathInRepository(clone.folder, clone.folder, '../elsewhere.yaml')).toThrow('is outside');
  });
});

describe('fetchPolicy', () => {
  it('reads the remote’s current default branch instead of a local copy', async () => {
    expect((await remotePolicy(remote)).stack).toBeUndefined();
    const other = clone.commit({ 'lockkeeper.yaml': 'version: 1\nstack: Lockkeeper\n' });
    expect((await remotePolicy(remote)).stack).toBeUndefined();
    clone.git('push', '--quiet', 'origin', `${other}:refs/heads/main`);
    clone.git('reset', '--quiet', '--hard', 'HEAD~1');
    clone.git('update-ref', '-d', 'refs/remotes/origin/main');
    expect((await remotePolicy(remote)).stack).toBe('Lockkeeper');
  });
});

describe('the policy while the remote is unreachable', () => {
  it('is available only as last fetched', async () => {
    clone.commit({ 'lockkeeper.yaml': 'version: 1\nstack: lockkeeper\n' });
    clone.git('push', '--quiet');
    rmSync(clone.origin, { recursive: true });
    await expect(remotePolicy(remote)).rejects.toMatchObject({ code: 'CODE_HOST' });
    expect(await fetchedPolicy(remote)).toMatchObject({ stack: 'lockkeeper' });
  });

  it('is unknown if the default branch is unknown', async () => {
    clone.git('remote', 'set-head', 'origin', '--delete');
    expect(await fetchedPolicy(remote)).toBeUndefined();
  });
});
