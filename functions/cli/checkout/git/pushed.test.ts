import { mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { type Clone, cloned } from '../clone.fixture.ts';
import { assertPushed, pathInRepository } from './pushed.ts';
import { fetchPolicy, findRemote, lastFetchedPolicy, type Remote } from './remote.ts';

const path = 'release.plan.yaml';
let clone: Clone;
let remote: Remote;
beforeEach(async () => {
  clone = cloned({ [path]: 'version: 1\nchanges: []\n' });
  remote = await findRemote(clone.folder);
});
afterEach(() => clone.remove());

const head = () => clone.git('rev-parse', 'HEAD');
const check = (change: Partial<Parameters<typeof assertPushed>[1]> = {}) =>
  assertPushed(remote, { commit: head(), branch: 'main', path, ...change });

describe('assertPushed', () => {
  it('accepts the tip of the remote branch and its ancestors', async () => {
    const first = head();
    await check();
    clone.commit({ 'notes.md': 'more' });
    clone.git('push', '--quiet');
    await check();
    await check({ commit: first });
  });

  it('rejects a modified plan file, with a hint', async () => {
    clone.write({ [path]: 'version: 1\nchanges: [ ]\n' });
    await expect(check()).rejects.toMatchObject({
      code: 'COMMIT_NOT_PUSHED',
      message: expect.stringContaining(`${path} has uncommitted changes`),
    });
    clone.write({ 'beside.md': 'another file may be dirty' });
    clone.git('checkout', '--quiet', '--', path);
    await check();
  });

  it('rejects an untracked plan file', async () => {
    clone.write({ 'billing/release.plan.yaml': 'version: 1\nchanges: []\n' });
    await expect(check({ path: 'billing/release.plan.yaml' })).rejects.toMatchObject({ code: 'COMMIT_NOT_PUSHED' });
  });

  it('rejects an unpushed commit', async () => {
    const mine = clone.commit({ 'notes.md': 'mine' });
    await expect(check()).rejects.toMatchObject({
      code: 'COMMIT_NOT_PUSHED',
      message: `Commit ${mine.slice(0, 7)} is not on main at origin.`,
      problem: { hint: 'Push it: `git push origin main`.' },
    });
  });

  it('advises a merge if pushing the branch would not bring the commit', async () => {
    clone.git('checkout', '--quiet', '-b', 'feature');
    clone.commit({ 'notes.md': 'mine' });
    await expect(check()).rejects.toMatchObject({ problem: { hint: expect.stringMatching(/^Merge it into main,/) } });
  });

  it('rejects an unpushed branch', async () => {
    clone.git('checkout', '--quiet', '-b', 'feature');
    await expect(check({ branch: 'feature' })).rejects.toMatchObject({
      code: 'COMMIT_NOT_PUSHED',
      message: 'Branch feature does not exist on origin.',
    });
  });

  it('defers to the controller for pull requests and inconclusive history', async () => {
    await check({ commit: 'f'.repeat(40) });
    await check({ branch: 'unknown here', pullRequest: 7 });
  });

  it('reports an unreachable remote separately', async () => {
    clone.git('remote', 'set-url', 'origin', join(clone.folder, 'nowhere'));
    await expect(check()).rejects.toMatchObject({ code: 'CODE_HOST' });
    await expect(fetchPolicy(remote)).rejects.toMatchObject({ code: 'CODE_HOST' });
  });
});

describe('a checkout’s GitHub repository', () => {
  it('comes from the remote’s URL', () => {
    expect(remote).toMatchObject({ remote: 'origin', owner: 'acme', name: 'storefront' });
  });

  it('is unknown without a remote', async () => {
    clone.git('remote', 'remove', 'origin');
    await expect(findRemote(clone.folder)).rejects.toMatchObject({ code: 'CTX_NULL' });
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
    expect((await fetchPolicy(remote)).installation).toBeUndefined();
    const other = clone.commit({ 'lockkeeper.yaml': 'version: 1\nstack: Lockkeeper\n' });
    expect((await fetchPolicy(remote)).installation).toBeUndefined();
    clone.git('push', '--quiet', 'origin', `${other}:refs/heads/main`);
    clone.git('reset', '--quiet', '--hard', 'HEAD~1');
    clone.git('update-ref', '-d', 'refs/remotes/origin/main');
    expect((await fetchPolicy(remote)).installation).toBe('Lockkeeper');
  });
});

describe('the policy while the remote is unreachable', () => {
  it('is available only as last fetched', async () => {
    clone.commit({ 'lockkeeper.yaml': 'version: 1\nstack: lockkeeper\n' });
    clone.git('push', '--quiet');
    rmSync(clone.origin, { recursive: true });
    await expect(fetchPolicy(remote)).rejects.toMatchObject({ code: 'CODE_HOST' });
    expect(await lastFetchedPolicy(remote)).toMatchObject({ installation: 'lockkeeper' });
  });

  it('is unknown if the default branch is unknown', async () => {
    clone.git('remote', 'set-head', 'origin', '--delete');
    expect(await lastFetchedPolicy(remote)).toBeUndefined();
  });
});

describe('in a shallow clone that is behind its remote', () => {
  it.each([
    { depth: 1, fetched: '1' },
    { depth: 2, fetched: '4' },
  ])('fetches the policy, keeps a depth of $depth and accepts the commit', async ({ depth, fetched }) => {
    const [, commit = ''] = ['a', 'b'].map((text) => clone.commit({ 'notes.md': text }));
    clone.git('push', '--quiet');
    const root = join(clone.folder, '..', 'shallow');
    clone.git('clone', '--quiet', `--depth=${depth}`, `file://${clone.origin}`, root);
    clone.commit({ 'notes.md': 'c' });
    const tip = clone.commit({ 'lockkeeper.yaml': 'version: 1\nstack: Releases\n' });
    clone.git('push', '--quiet');

    expect(await fetchPolicy({ ...remote, root })).toMatchObject({ installation: 'Releases' });
    await assertPushed({ ...remote, root }, { commit, branch: 'main', path });
    expect([tip, commit].map((from) => clone.git('-C', root, 'rev-list', '--count', from))).toEqual([
      fetched,
      String(depth),
    ]);
  });
});
