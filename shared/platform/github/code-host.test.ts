import { execFileSync } from 'node:child_process';
import { generateKeyPairSync } from 'node:crypto';
import { inspect } from 'node:util';
import { gzipSync } from 'node:zlib';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { demo } from '../../../infra/simulator/seed.ts';
import { type Sim, startSim } from '../../../infra/simulator/sim.ts';
import { type ManualClock, manualClock } from '../../../test/support/ports/manual-clock.ts';
import type { LockkeeperError } from '../../errors/error.ts';
import { sourceLimitsFor } from '../../iac/checkout/source-size.ts';
import type { CheckRun, CodeHost, HostChannels, Repository } from '../../ports/code-host.ts';
import { loadPolicy } from '../../store/repositories/load-policy.ts';
import { githubCodeHost } from './code-host.ts';

const { privateKey } = generateKeyPairSync('rsa', {
  modulusLength: 2048,
  privateKeyEncoding: { type: 'pkcs8', format: 'pem' },
  publicKeyEncoding: { type: 'spki', format: 'pem' },
});
const repository: Repository = {
  id: String(demo.repositoryId),
  owner: demo.owner,
  name: demo.repository,
  defaultBranch: 'main',
};
const marker = '<!-- lockkeeper: main/preview -->';

let sim: Sim;
let clock: ManualClock;
let host: CodeHost;

beforeAll(async () => {
  sim = await startSim();
});
afterAll(() => sim.stop());
beforeEach(() => {
  clock = manualClock(Date.now());
  host = hostWith();
});
afterEach(() => {
  sim.control.clear();
  sim.control.reset();
});

const hostWith = (more: Partial<Parameters<typeof githubCodeHost>[0]> = {}) =>
  githubCodeHost({ baseUrl: sim.urls.github, clock, credentials: { appId: 1_204_512, privateKey }, ...more });

function channels(of: CodeHost = host): HostChannels {
  if (!of.channels) throw new Error('GitHub has channels');
  return of.channels;
}

async function problemOf(asked: Promise<unknown>): Promise<LockkeeperError['problem']> {
  const thrown: unknown = await asked.then(
    () => undefined,
    (error: unknown) => error,
  );
  if (thrown === undefined) throw new Error('it should have failed');
  return (thrown as LockkeeperError).problem;
}

const base = `/repos/${demo.owner}/${demo.repository}`;

function openPullRequest(files: Record<string, string> = { 'release.plan.yaml': 'version: 1\n' }): {
  number: number;
  sha: string;
} {
  sim.control.edit('github.push', { branch: 'feat/checkout', files });
  return sim.control.edit('github.open', { branch: 'feat/checkout' });
}

describe('logging in as an app', () => {
  it('looks the installation up once per repository and keeps its token', async () => {
    await host.branchTip(repository, 'main');
    await host.branchTip(repository, 'main');
    const login = sim.requests({ provider: 'github' }).filter(({ path }) => /installation/.test(path));
    expect(login.map(({ method, path }) => `${method} ${path}`)).toEqual([
      `GET ${base}/installation`,
      `POST /app/installations/${demo.installationId}/access_tokens`,
    ]);
  });

  it('renews a token in its last minute', async () => {
    await host.branchTip(repository, 'main');
    clock.advance(3_600_000 - 59_000);
    await host.branchTip(repository, 'main');
    expect(sim.requests({ provider: 'github' }).filter(({ path }) => path.endsWith('/access_tokens'))).toHaveLength(2);
  });

  it('renews a rejected token once', async () => {
    await host.branchTip(repository, 'main');
    sim.control.rule({
      provider: 'github',
      on: 'GET /repos/*/*/git/**',
      fail: { status: 401, message: 'Bad credentials' },
    });
    expect(await host.branchTip(repository, 'main')).toBe(demo.mainCommit);
  });

  it('says that the app is not installed, and finds it once it is', async () => {
    sim.control.edit('github.install', { installed: false });
    expect(await problemOf(host.branchTip(repository, 'main'))).toMatchObject({
      code: 'CODE_HOST',
      message: 'The GitHub App is not installed in acme/storefront.',
    });
    sim.control.edit('github.install', { installed: true });
    expect(await host.branchTip(repository, 'main')).toBe(demo.mainCommit);
  });

  it('says that the private key cannot be used, and does not quote it', async () => {
    const problem = await problemOf(
      hostWith({ credentials: { appId: 1, privateKey: 'not a key' } }).branchTip(repository, 'main'),
    );
    expect(problem.code).toBe('CODE_HOST');
    expect(problem.message).not.toContain('not a key');
  });
});

describe('reading a repository', () => {
  it('returns its id, names and default branch, or nothing if missing', async () => {
    expect(await host.repository({ ...repository, defaultBranch: 'told-otherwise' })).toEqual(repository);
    sim.control.rule({ provider: 'github', on: 'GET /repos/acme/storefront', fail: { status: 404 } });
    expect(await host.repository(repository)).toBeUndefined();
  });

  it('gives the bytes of a file at a commit, in folders with odd names too', async () => {
    const { sha } = openPullRequest({ 'release.plan.yaml': 'ä: 1\n', 'a b/#1?.yaml': '{}' });
    expect(await host.file(repository, 'release.plan.yaml', sha)).toEqual(Buffer.from('ä: 1\n'));
    expect(await host.file(repository, 'a b/#1?.yaml', sha)).toEqual(Buffer.from('{}'));
  });

  it('gives files larger than one MiB whole', async () => {
    const text = 'x'.repeat(4 * 1024 * 1024);
    const { sha } = openPullRequest({ 'release.plan.yaml': text });
    expect(await host.file(repository, 'release.plan.yaml', sha)).toHaveLength(text.length);
  });

  it('distinguishes a missing file, a directory and an unknown commit', async () => {
    const { sha } = openPullRequest({ 'folder/file': '' });
    expect(await host.file(repository, 'release.plan.yaml', sha)).toBeUndefined();
    expect(await host.file(repository, 'folder', sha)).toBe('not-a-file');
    expect(await problemOf(host.file(repository, 'release.plan.yaml', '0'.repeat(40)))).toMatchObject({
      code: 'PROVIDER_NOT_FOUND',
    });
  });

  it('distinguishes open, closed and missing pull requests', async () => {
    const { number, sha } = openPullRequest();
    expect(await host.pullRequest(repository, number)).toEqual({
      number,
      title: 'Change feat/checkout',
      open: true,
      head: { sha, branch: 'feat/checkout', fork: false },
      base: 'main',
      openedBy: { login: 'kim', bot: false },
    });
    sim.control.edit('github.close', { number });
    expect((await host.pullRequest(repository, number))?.open).toBe(false);
    expect(await host.pullRequest(repository, 999)).toBeUndefined();
  });

  it('detects a fork [SEC-2]', async () => {
    const fork = { owner: 'stranger', name: 'storefront' };
    const { sha } = sim.control.edit('github.forkPush', { fork, branch: 'feat/x', files: { a: '' } });
    const { number } = sim.control.edit('github.open', { branch: 'feat/x', fork, sha });
    expect((await host.pullRequest(repository, number))?.head.fork).toBe(true);
  });

  it('lists only open pull requests whose head is the commit', async () => {
    const { number, sha } = openPullRequest();
    expect((await host.pullRequestsAt(repository, sha)).map((pull) => pull.number)).toEqual([number]);
    sim.control.edit('github.push', { branch: 'feat/checkout', files: { more: '' } });
    expect(await host.pullRequestsAt(repository, sha)).toEqual([]);
    expect(await host.pullRequestsAt(repository, '0'.repeat(40))).toEqual([]);
  });

  it('finds a renamed repository by its former name, to read and to write', async () => {
    const { number, sha } = openPullRequest();
    sim.control.edit('github.rename', { name: 'shop' });
    expect(await host.repository(repository)).toEqual({ ...repository, name: 'shop' });
    expect(await host.pullRequest(repository, number)).toMatchObject({ open: true, head: { sha } });
    expect(await channels().upsertComment(repository, number, marker, `${marker} hello`)).toBeGreaterThan(0);
    expect(sim.state().github.repositories[0]?.comments.map(({ body }) => body)).toEqual([`${marker} hello`]);
  });

  it("finds a commit's merged pull request, if any", async () => {
    const { number, sha } = openPullRequest();
    expect(await host.mergedPullRequest(repository, sha)).toBeUndefined();
    const merge = sim.control.edit('github.merge', { number }).sha;
    expect(await host.mergedPullRequest(repository, merge)).toBe(number);
    const direct = sim.control.edit('github.push', { branch: 'main', files: { 'hotfix.md': '' } }).sha;
    expect(await host.mergedPullRequest(repository, direct)).toBeUndefined();
    expect(await host.mergedPullRequest({ ...repository, defaultBranch: 'trunk' }, merge)).toBeUndefined();
    expect(await host.mergedPullRequest(repository, '0'.repeat(40))).toBeUndefined();
  });

  it('knows the tip of a branch, one with a slash too, and that a branch is gone', async () => {
    const { sha } = openPullRequest();
    expect(await host.branchTip(repository, 'feat/checkout')).toBe(sha);
    sim.control.edit('github.deleteBranch', { branch: 'feat/checkout' });
    expect(await host.branchTip(repository, 'feat/checkout')).toBeUndefined();
  });

  it('does not take the policy from a former default branch', async () => {
    sim.control.edit('github.defaultBranch', { branch: 'trunk' });
    const { sha } = sim.control.edit('github.push', { branch: 'trunk' });
    expect(await host.defaultTip(repository)).toBe(sha);
  });

  it('follows a renamed default branch and fails if it is missing', async () => {
    expect(await host.defaultTip(repository)).toBe(demo.mainCommit);
    expect(await host.defaultTip({ ...repository, defaultBranch: 'as-it-was-called' })).toBe(demo.mainCommit);
    sim.control.edit('github.deleteBranch', { branch: 'main' });
    expect(await problemOf(host.defaultTip(repository))).toMatchObject({
      code: 'CODE_HOST',
      message: expect.stringContaining('no default branch main'),
    });
    sim.control.rule({ provider: 'github', on: 'GET /repos/acme/storefront', fail: { status: 404 } });
    expect(await problemOf(host.defaultTip(repository))).toMatchObject({
      code: 'CODE_HOST',
      message: expect.stringContaining('no repository acme/storefront'),
    });
  });

  it.each([
    ['a folder', { 'lockkeeper.yaml/inside': '' }, 'must be a regular file'],
    ['the other ending', { 'lockkeeper.yml': 'version: 1\n' }, 'Rename it to lockkeeper.yaml'],
  ])('rejects a policy in %s without using the default', async (_, files, says) => {
    sim.control.edit('github.push', { branch: 'main', files });
    expect(await problemOf(loadPolicy({ codeHost: host }, repository))).toMatchObject({
      code: 'POLICY_INVALID',
      message: expect.stringContaining(says),
    });
  });

  it('lists the changed files, unless GitHub may have cut the list off', async () => {
    const changed = (count: number) => {
      const files = Object.fromEntries(Array.from({ length: count }, (_, at) => [`many/${at}`, String(at)]));
      const { sha } = sim.control.edit('github.push', { branch: `with-${count}`, files });
      return host.changedFiles?.(repository, sha, 'release/1');
    };
    sim.control.edit('github.push', { branch: 'release/1', files: { 'only-in-base': 'x' } });
    expect(await changed(299)).toHaveLength(299);
    expect(await changed(300)).toBeUndefined();
  });

  it('compares commit ancestry', async () => {
    const { sha } = openPullRequest();
    const other = sim.control.edit('github.push', { branch: 'other', files: { b: '' } }).sha;
    expect(await host.ancestry(repository, sha, sha)).toBe('same');
    expect(await host.ancestry(repository, sha, demo.mainCommit)).toBe('ahead');
    expect(await host.ancestry(repository, demo.mainCommit, sha)).toBe('behind');
    expect(await host.ancestry(repository, sha, other)).toBe('diverged');
    expect(await host.ancestry(repository, '0'.repeat(40), sha)).toBe('unknown');
  });
});

describe('repository users', () => {
  it('have their current role, with case-insensitive logins', async () => {
    expect(await Promise.all(['kim', 'Robin', 'alex'].map((login) => host.permission(repository, login)))).toEqual([
      'write',
      'maintain',
      'admin',
    ]);
    sim.control.edit('github.role', { login: 'robin', role: 'triage' });
    expect(await host.permission(repository, 'robin')).toBe('triage');
    sim.control.edit('github.role', { login: 'robin', role: null });
    expect(await host.permission(repository, 'robin')).toBe('none');
  });

  it('get the base permission of a custom role', async () => {
    sim.control.edit('github.role', { login: 'robin', role: 'release captain' });
    expect(await host.permission(repository, 'robin')).toBe('write');
  });

  it('have no permission if unknown; a GitHub failure throws', async () => {
    expect(await host.permission(repository, 'nobody')).toBe('none');
    expect(await host.permission(repository, 'a/../b')).toBe('none');
    sim.control.rule({
      provider: 'github',
      on: 'GET /repos/*/*/collaborators/**',
      fail: { status: 403, message: 'Resource not accessible by integration' },
    });
    expect(await problemOf(host.permission(repository, 'alex'))).toMatchObject({ code: 'PROVIDER_AUTH' });
  });

  it('are team members directly or through a child team, once accepted', async () => {
    sim.control.edit('github.team', { team: 'releases', login: 'Robin', state: 'active' });
    sim.control.edit('github.team', { team: 'releases', login: 'kim', state: 'pending' });
    sim.control.edit('github.team', { team: 'on-call', parent: 'releases', login: 'alex', state: 'active' });
    const inReleases = (login: string, team = 'acme/releases') => host.inTeam(repository, team, login);
    expect(await Promise.all(['robin', 'ALEX', 'kim', 'nobody'].map((login) => inReleases(login)))).toEqual([
      true,
      true,
      false,
      false,
    ]);
    expect(
      await Promise.all([
        inReleases('robin', 'acme/on-call'),
        inReleases('robin', 'acme/none'),
        inReleases('robin', 'beta/releases'),
      ]),
    ).toEqual([false, false, false]);
    sim.control.edit('github.team', { team: 'releases', login: 'robin', state: null });
    expect(await inReleases('robin')).toBe(false);
  });

  it('have hidden membership without the Members permission; a GitHub failure throws', async () => {
    const [forbidden, down] = [{ status: 403, message: 'Resource not accessible by integration' }, { status: 503 }];
    sim.control.rule({ provider: 'github', on: 'GET /orgs/**', fail: forbidden });
    expect(await host.inTeam(repository, 'acme/releases', 'robin')).toBe('hidden');
    sim.control.rule({ provider: 'github', on: 'GET /orgs/**', times: 20, fail: down });
    expect((await problemOf(host.inTeam(repository, 'acme/releases', 'robin'))).code).toMatch(/^PROVIDER_/);
  });

  it('count as commit authors, except web-flow and unlinked addresses', async () => {
    const by = (author: string | null, committer: string | null) =>
      sim.control.edit('github.push', { branch: 'x', author, committer }).sha;
    expect(await host.authorsOf(repository, by('kim', 'robin'))).toEqual(['kim', 'robin']);
    expect(await host.authorsOf(repository, by('kim', 'kim'))).toEqual(['kim']);
    expect(await host.authorsOf(repository, by('kim', 'web-flow'))).toEqual(['kim']);
    expect(await host.authorsOf(repository, by(null, null))).toEqual([]);
    expect(await problemOf(host.authorsOf(repository, '0'.repeat(40)))).toMatchObject({ code: 'PROVIDER_INVALID' });
  });
});

describe('the comment', () => {
  const bodies = () =>
    sim.state().github.repositories[0]?.comments.map(({ id, author, body }) => ({ id, author, body }));
  const body = (text: string) => `${marker}\n${text}`;

  it('is created, updated by its id, and found by its marker when the id was lost', async () => {
    const { number } = openPullRequest();
    const id = await channels().upsertComment(repository, number, marker, body('one'));
    expect(await channels().upsertComment(repository, number, marker, body('two'), id)).toBe(id);
    expect(await channels().upsertComment(repository, number, marker, body('three'))).toBe(id);
    expect(bodies()).toEqual([{ id, author: 'lockkeeper[bot]', body: body('three') }]);
  });

  it('is found across pages', async () => {
    const { number } = openPullRequest();
    for (let at = 0; at < 5; at += 1) sim.control.edit('github.comment', { number, body: `comment ${at}` });
    const id = await channels().upsertComment(repository, number, marker, body('one'));
    sim.control.set({ github: { pageSize: 2 } });
    expect(await channels().upsertComment(repository, number, marker, body('two'))).toBe(id);
  });

  it("is not confused with a user's quote of it [SEC-36]", async () => {
    const { number } = openPullRequest();
    sim.control.edit('github.comment', { number, body: `> ${body('quoted')}`, author: 'kim' });
    sim.control.edit('github.comment', { number, body: body('another app'), author: 'other[bot]' });
    await channels().upsertComment(repository, number, marker, body('one'));
    expect(bodies()?.map((comment) => comment.author)).toEqual(['kim', 'other[bot]', 'lockkeeper[bot]']);
  });

  it('is listed without those of others, and can be deleted twice', async () => {
    const { number } = openPullRequest();
    sim.control.edit('github.comment', { number, body: body('another app'), author: 'other[bot]' });
    const id = await channels().upsertComment(repository, number, marker, body('one'), undefined, { exact: true });
    expect(await channels().ownComments(repository, number)).toEqual([{ id, body: body('one') }]);
    for (const _ of [1, 2]) await channels().deleteComment(repository, id);
    expect(bodies()?.map((comment) => comment.author)).toEqual(['other[bot]']);
  });

  it('is recreated after deletion', async () => {
    const { number } = openPullRequest();
    const id = await channels().upsertComment(repository, number, marker, body('one'));
    sim.control.edit('github.deleteComment', { id });
    const next = await channels().upsertComment(repository, number, marker, body('two'), id);
    expect(bodies()).toEqual([{ id: next, author: 'lockkeeper[bot]', body: body('two') }]);
  });

  it('is not duplicated after a lost create response', async () => {
    const { number } = openPullRequest();
    sim.control.rule({ provider: 'github', on: 'POST /repos/*/*/issues/*/comments', drop: true });
    const id = await channels().upsertComment(repository, number, marker, body('one'));
    expect(bodies()).toEqual([{ id, author: 'lockkeeper[bot]', body: body('one') }]);
  });

  it('reports the original error if the create never arrived', async () => {
    const { number } = openPullRequest();
    sim.control.rule({ provider: 'github', on: 'POST /repos/*/*/issues/*/comments', reset: true });
    expect(await problemOf(channels().upsertComment(repository, number, marker, body('one')))).toMatchObject({
      code: 'PROVIDER_TRANSIENT',
    });
    expect(bodies()).toEqual([]);
  });

  it('is searched among bot comments when using a workflow token', async () => {
    const withToken = hostWith({ credentials: { token: 'ghs_of_a_workflow' } });
    const { number } = openPullRequest();
    sim.control.edit('github.comment', { number, body: `> ${body('quoted')}`, author: 'kim' });
    const id = await channels(withToken).upsertComment(repository, number, marker, body('one'));
    expect(await channels(withToken).upsertComment(repository, number, marker, body('two'))).toBe(id);
  });
});

describe('the check run', () => {
  const checks = () =>
    sim
      .state()
      .github.repositories[0]?.checks.map(({ id, status, conclusion, title }) => ({ id, status, conclusion, title }));
  const open = (commit: string): CheckRun => ({
    name: 'lockkeeper / preview',
    commit,
    externalId: 'run-1',
    status: 'in_progress',
    title: 'Applying…',
    summary: 'Applying.',
  });
  const done = (commit: string): CheckRun => ({
    ...open(commit),
    status: 'completed',
    conclusion: 'success',
    title: '1 line applied',
    text: 'text',
  });

  it('is created, then completed by its id', async () => {
    const { sha } = openPullRequest();
    const id = await channels().upsertCheck(repository, open(sha));
    expect(checks()).toEqual([{ id, status: 'in_progress', conclusion: null, title: 'Applying…' }]);
    expect(await channels().upsertCheck(repository, done(sha), id)).toBe(id);
    expect(checks()).toEqual([{ id, status: 'completed', conclusion: 'success', title: '1 line applied' }]);
  });

  it('lost between create and record is found by name, commit and run, among others of its name', async () => {
    const { sha } = openPullRequest();
    const id = await channels().upsertCheck(repository, open(sha));
    const other = await channels().upsertCheck(repository, { ...open(sha), externalId: 'run-2' });
    expect(other).not.toBe(id);
    expect(await channels().upsertCheck(repository, done(sha))).toBe(id);
  });

  it('is recreated if its id no longer exists', async () => {
    const { sha } = openPullRequest();
    const id = await channels().upsertCheck(repository, open(sha), 12345);
    expect(checks()?.map((check) => check.id)).toEqual([id]);
  });

  it('is not duplicated after a lost create response', async () => {
    const { sha } = openPullRequest();
    sim.control.rule({ provider: 'github', on: 'POST /repos/*/*/check-runs', drop: true });
    const id = await channels().upsertCheck(repository, open(sha));
    expect(checks()?.map((check) => check.id)).toEqual([id]);
  });
});

describe('GitHub failures', () => {
  const tip = 'GET /repos/*/*/git/ref/**';

  it('repeats a read after 503 and after a broken connection', async () => {
    sim.control.rule({ provider: 'github', on: tip, fail: { status: 503 } });
    sim.control.rule({ provider: 'github', on: tip, reset: true });
    expect(await host.branchTip(repository, 'main')).toBe(demo.mainCommit);
    expect(clock.slept).toHaveLength(2);
  });

  it('waits out a two-second rate limit, including for writes', async () => {
    const { number } = openPullRequest();
    sim.control.rule({
      provider: 'github',
      on: 'POST /repos/*/*/issues/*/comments',
      fail: { status: 403, retryAfter: 2, message: 'You have exceeded a secondary rate limit.' },
    });
    await channels().upsertComment(repository, number, marker, marker);
    expect(clock.slept).toEqual([2_000]);
  });

  it('returns a retry time for longer limits', async () => {
    sim.control.rule({ provider: 'github', on: tip, fail: { status: 429, retryAfter: 30 } });
    const now = clock.now();
    expect(await problemOf(host.branchTip(repository, 'main'))).toMatchObject({
      code: 'PROVIDER_AGAIN',
      details: { at: now + 30_000, status: 429 },
    });
    expect(clock.slept).toEqual([]);
  });

  it('waits a minute for a secondary limit that names no time', async () => {
    sim.control.rule({
      provider: 'github',
      on: tip,
      fail: { status: 403, message: 'You have exceeded a secondary rate limit.' },
    });
    const now = clock.now();
    expect(await problemOf(host.branchTip(repository, 'main'))).toMatchObject({
      code: 'PROVIDER_AGAIN',
      details: { at: now + 60_000 },
    });
  });

  it('waits for the reset of an exhausted quota', async () => {
    const now = Math.floor(clock.now() / 1000) * 1000;
    clock.set(now);
    const headers = { 'x-ratelimit-remaining': '0', 'x-ratelimit-reset': String(now / 1000 + 90) };
    const limited = hostWith({
      credentials: { token: 't' },
      fetch: async () => Response.json({ message: 'API rate limit exceeded' }, { status: 403, headers }),
    });
    expect(await problemOf(limited.branchTip(repository, 'main'))).toMatchObject({
      code: 'PROVIDER_AGAIN',
      details: { at: now + 90_000 },
    });
  });

  it('does not treat other 403s as rate limits', async () => {
    sim.control.rule({
      provider: 'github',
      on: tip,
      fail: { status: 403, message: 'Resource not accessible by integration' },
    });
    expect(await problemOf(host.branchTip(repository, 'main'))).toMatchObject({
      code: 'PROVIDER_AUTH',
      message: expect.stringContaining('Resource not accessible by integration'),
    });
  });

  it.each(['html', 'truncated', 'empty', 'shape', 'null'] as const)(
    'rejects %s as an invalid response',
    async (nonsense) => {
      sim.control.rule({ provider: 'github', on: tip, nonsense });
      expect(await problemOf(host.branchTip(repository, 'main'))).toMatchObject({ code: 'CODE_HOST' });
    },
  );

  it('gives up on a request that hangs, and does not repeat it', async () => {
    const { sha } = openPullRequest();
    await host.branchTip(repository, 'main');
    const aborts: AbortController[] = [];
    const deadline = () => {
      const abort = new AbortController();
      aborts.push(abort);
      return abort.signal;
    };
    const hanging = hostWith({ credentials: { token: 't' }, deadline });
    sim.control.rule({ provider: 'github', on: 'GET /repos/*/*/contents/**', hold: true });
    const problem = problemOf(hanging.file(repository, 'a', sha));
    await sim.control.untilHeld();
    aborts.at(-1)?.abort(new DOMException('too long', 'TimeoutError'));
    expect(await problem).toMatchObject({ code: 'PROVIDER_TIMEOUT' });
    expect(aborts).toHaveLength(1);
    sim.control.release();
  });

  it('masks what GitHub says', async () => {
    const masked = hostWith({ credentials: { token: 't' }, redact: (text) => text.replaceAll('s3cret', '[REDACTED]') });
    sim.control.rule({ provider: 'github', on: tip, fail: { status: 422, message: 'no s3cret here' } });
    expect((await problemOf(masked.branchTip(repository, 'main'))).message).toContain('no [REDACTED] here');
  });
});

describe('the files of a commit', () => {
  const namesIn = (packed: Uint8Array): string[] =>
    execFileSync('tar', ['-tz'], { input: packed, encoding: 'utf8' })
      .split('\n')
      .filter((name) => name !== '')
      .map((name) => name.replace(/^[^/]+\//, ''));

  it('are downloaded without sending the App token to the other host [SEC-42]', async () => {
    const { sha } = openPullRequest({ 'release.plan.yaml': 'version: 1\n', 'infra/main.tf': '' });
    expect(namesIn(await host.archive(repository, sha))).toEqual(
      expect.arrayContaining(['infra/main.tf', 'release.plan.yaml']),
    );
    const [asked, had] = sim.requests({ provider: 'github' }).slice(-2);
    expect([asked?.path, had?.path]).toEqual([
      `${base}/tarball/${sha}`,
      `/codeload/acme/storefront/legacy.tar.gz/${sha}`,
    ]);
  });

  it('are found after a repository rename', async () => {
    const { sha } = openPullRequest({ 'infra/main.tf': '' });
    sim.control.edit('github.rename', { name: 'shop' });
    expect(namesIn(await host.archive(repository, sha))).toContain('infra/main.tf');
  });

  it.each([
    ['packed', () => Buffer.alloc(17 * 2 ** 20)],
    ['unpacked', () => gzipSync(Buffer.alloc(sourceLimitsFor(512).unpacked + 1), { level: 1 })],
  ])('are refused at a lower %s size by a function with little memory', async (_, body) => {
    const answer: typeof fetch = async (url, init) =>
      String(url).includes('codeload') ? new Response(body()) : fetch(url, init);
    expect(
      await problemOf(hostWith({ memory: 512, fetch: answer }).archive(repository, demo.mainCommit)),
    ).toMatchObject({
      code: 'SOURCE_TOO_LARGE',
      message: expect.stringContaining('functions with 512 MB'),
    });
    expect(namesIn(await hostWith({ memory: 512 }).archive(repository, demo.mainCommit))).not.toEqual([]);
  });

  it('are refused above the size limit without leaking the download URL', async () => {
    const more = Buffer.alloc(1024 * 1024);
    const answers = (body: () => Response) =>
      (async (url: string | URL | Request, init?: RequestInit) =>
        String(url).includes('codeload') ? body() : fetch(url, init)) as typeof fetch;
    const endless = () => new Response(new ReadableStream({ pull: (controller) => controller.enqueue(more) }));
    expect(await problemOf(hostWith({ fetch: answers(endless) }).archive(repository, demo.mainCommit))).toMatchObject({
      code: 'SOURCE_TOO_LARGE',
    });
    const failed: unknown = await hostWith({ fetch: answers(() => new Response('no', { status: 500 })) })
      .archive(repository, demo.mainCommit)
      .catch((error: unknown) => error);
    expect(failed).toMatchObject({
      code: 'PROVIDER_TRANSIENT',
      message: expect.stringContaining('the files of acme/storefront') as string,
    });
    expect(inspect(failed, { depth: 9, showHidden: true })).not.toContain('once-');
  });

  it('are not downloaded over plain HTTP', async () => {
    const leads = (async (url: string | URL | Request, init?: RequestInit) =>
      String(url).includes('/tarball/')
        ? new Response(null, { status: 302, headers: { location: 'http://files.example/x' } })
        : fetch(url, init)) as typeof fetch;
    expect(await problemOf(hostWith({ fetch: leads }).archive(repository, demo.mainCommit))).toMatchObject({
      code: 'CODE_HOST',
    });
  });

  it('are not there for a commit that GitHub does not know', async () => {
    expect(await problemOf(host.archive(repository, 'f'.repeat(40)))).toMatchObject({ code: 'PROVIDER_NOT_FOUND' });
  });
});

describe('a completed check run', () => {
  async function completed(): Promise<{ running: CheckRun; old: number }> {
    const running: CheckRun = {
      name: 'lockkeeper / preview',
      commit: openPullRequest().sha,
      externalId: 'run',
      status: 'in_progress',
      title: 't',
      summary: 's',
    };
    return {
      running,
      old: await channels().upsertCheck(repository, { ...running, status: 'completed', conclusion: 'action_required' }),
    };
  }
  const states = () => sim.state().github.repositories[0]?.checks.map(({ status, conclusion }) => conclusion ?? status);

  it('is replaced once, even if the answer is lost or a crash loses the new id', async () => {
    const { running, old } = await completed();
    sim.control.rule({ provider: 'github', on: `POST ${base}/check-runs`, drop: true });
    const id = await channels().upsertCheck(repository, running, old);
    expect(await channels().upsertCheck(repository, running, old)).toBe(id);
    expect(states()).toEqual(['action_required', 'in_progress']);
    await channels().upsertCheck(repository, { ...running, status: 'completed', conclusion: 'success' }, old);
    expect(states()).toEqual(['action_required', 'success']);
  });

  it('is not mistaken for a replacement that GitHub failed to create', async () => {
    const { running, old } = await completed();
    sim.control.rule({ provider: 'github', on: `POST ${base}/check-runs`, fail: { status: 500 } });
    expect(await problemOf(channels().upsertCheck(repository, running, old))).toMatchObject({
      code: 'PROVIDER_TRANSIENT',
    });
  });
});

describe('the authors of a merged commit', () => {
  function openAs(author: string): number {
    sim.control.edit('github.push', { branch: author });
    return sim.control.edit('github.open', { branch: author, author }).number;
  }

  it('include the users who opened and merged its pull request', async () => {
    const { sha } = sim.control.edit('github.merge', { number: openAs('mona'), author: 'robin' });
    expect((await host.authorsOf(repository, sha)).toSorted()).toEqual(['kim', 'mona', 'robin']);
  });

  it('exclude earlier merge groups', async () => {
    sim.control.edit('github.enqueue', { number: openAs('ada'), by: 'alex' });
    sim.control.edit('github.mergeQueue', { minutesAgo: 5 });
    sim.control.edit('github.enqueue', { number: openAs('mona'), by: 'robin' });
    const { sha } = sim.control.edit('github.mergeQueue', {});
    expect(await host.authorsOf(repository, sha)).toEqual(['github-merge-queue[bot]', 'mona', 'robin']);
  });
});
