import { generateKeyPairSync } from 'node:crypto';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { demoSeed } from '../../../infra/simulator/registry/state.ts';
import { demo } from '../../../infra/simulator/seed.ts';
import { type Sim, startSim } from '../../../infra/simulator/sim.ts';
import { manualClock } from '../../../test/support/ports/manual-clock.ts';
import type { CodeHost } from '../../ports/code-host.ts';
import { githubCodeHost } from './code-host.ts';

const { privateKey } = generateKeyPairSync('rsa', {
  modulusLength: 2048,
  privateKeyEncoding: { type: 'pkcs8', format: 'pem' },
  publicKeyEncoding: { type: 'spki', format: 'pem' },
});
const repository = { id: String(demo.repositoryId), owner: demo.owner, name: demo.repository, defaultBranch: 'main' };
const clock = manualClock();
const nothing = { atTip: [], atCommits: {} };
let sim: Sim;
let host: CodeHost;

beforeAll(async () => {
  sim = await startSim({ now: clock.now });
});
afterAll(() => sim.stop());
beforeEach(() => {
  sim.control.reset();
  clock.set(Math.floor(Date.now() / 1000) * 1000);
  host = githubCodeHost({ baseUrl: sim.urls.github, clock, credentials: { appId: 1, privateKey } });
});

const tokensMade = () => sim.requests().filter(({ path }) => path.endsWith('/access_tokens')).length;
const answering = (body: object, headers = {}) =>
  githubCodeHost({
    baseUrl: sim.urls.github,
    clock,
    credentials: { token: 't' },
    fetch: async () => Response.json(body, { headers }),
  });

describe('an installation token', () => {
  it('is tried again until GitHub has replicated it', async () => {
    sim.control.set({ github: { tokenLagMs: 3_000 } });
    expect(await host.branchTip(repository, 'main')).toBe(demo.mainCommit);
    expect(tokensMade()).toBe(1);
  });

  it('is given up after five seconds', async () => {
    sim.control.set({ github: { tokenLagMs: 60_000 } });
    const start = clock.now();
    await expect(host.branchTip(repository, 'main')).rejects.toMatchObject({ code: 'PROVIDER_AUTH' });
    expect(clock.now() - start).toBe(5_000);
  });

  it('is replaced when an older one is revoked', async () => {
    await host.branchTip(repository, 'main');
    clock.advance(10_000);
    sim.control.rule({ provider: 'github', on: 'GET /repos/*/*/git/**', fail: { status: 401 } });
    expect(await host.branchTip(repository, 'main')).toBe(demo.mainCommit);
    expect(tokensMade()).toBe(2);
  });

  it('is shared by repositories, and replaced once if a later one seems to be missing', async () => {
    const state = demoSeed();
    state.github.repositories.push(...state.github.repositories.map((first) => ({ ...first, id: 7, name: 'later' })));
    sim.control.reset(state);
    const later = { ...repository, id: '7', name: 'later' };
    await host.repository(repository);
    await host.repository(later);
    expect(tokensMade()).toBe(1);
    sim.control.rule({ provider: 'github', on: 'GET /repos/*/later', fail: { status: 404 } });
    expect(await host.repository(later)).toEqual(later);
    expect(await host.branchTip(later, 'gone')).toBeUndefined();
    expect(tokensMade()).toBe(2);
  });
});

describe('rate limits', () => {
  it('refuse the 81st creation of a minute until the minute ends', async () => {
    const create = (at: number) =>
      host.channels?.upsertCheck(repository, {
        name: `${at}`,
        commit: demo.mainCommit,
        externalId: 'a',
        status: 'in_progress',
        title: 't',
        summary: 's',
      });
    for (let at = 0; at < 80; at += 1) await create(at);
    await expect(create(80)).rejects.toMatchObject({
      problem: { code: 'PROVIDER_AGAIN', details: { at: clock.now() + 60_000 } },
    });
    clock.advance(60_000);
    expect(await create(80)).toBeGreaterThan(0);
  });

  it('do not count a conditional request that finds no change', async () => {
    const get = (headers = {}) =>
      fetch(`${sim.urls.github}/repos/acme/storefront`, { headers: { authorization: 'token t', ...headers } });
    const again = await get({ 'if-none-match': (await get()).headers.get('etag') });
    expect([again.status, again.headers.get('x-ratelimit-remaining')]).toEqual([304, '4999']);
  });

  it('are recognized in a GraphQL response with status 200', async () => {
    const at = clock.now() + 1_800_000;
    const limited = answering(
      { errors: [{ type: 'RATE_LIMITED', message: 'No.' }] },
      { 'x-ratelimit-remaining': '0', 'x-ratelimit-reset': `${at / 1000}` },
    );
    await expect(limited.prefetch?.(repository, nothing)).rejects.toMatchObject({
      problem: { code: 'PROVIDER_AGAIN', details: { at } },
    });
  });
});

describe('a prefetch', () => {
  it('gives the same answers as single requests', async () => {
    const { sha } = sim.control.edit('github.push', { branch: 'b', files: { 'a "b".yaml': 'é\n', 'folder/one': '' } });
    const { number } = sim.control.edit('github.open', { branch: 'b', author: 'renovate[bot]' });
    const found = await host.prefetch?.(repository, {
      pullRequest: number,
      atTip: ['README.md'],
      atCommits: { [sha]: ['a "b".yaml', 'folder', 'none'] },
    });
    expect(found).toMatchObject({ repository, tip: demo.mainCommit, files: { length: 5 } });
    expect(found?.pullRequest).toEqual(await host.pullRequest(repository, number));
    for (const { commit, path, content } of found?.files ?? [])
      expect(String(content)).toBe(String(await host.file(repository, path, commit).then(asBuffer)));
  });

  const asBuffer = (content: unknown) => (content instanceof Uint8Array ? Buffer.from(content) : content);
  const withFile = (file: unknown) => ({
    repository: {
      databaseId: 1,
      name: 'n',
      owner: { login: 'o' },
      defaultBranchRef: { name: 'main', target: { oid: 'c', tip_0: file } },
    },
  });
  const emptyBlob = 'e69de29bb2d1d6434b8b29ae775ad8c2e48c5391';

  it.each([
    ['a link', { mode: 0o120000, oid: emptyBlob, object: { text: '' } }],
    ['text that differs from its blob', { mode: 0o100644, oid: emptyBlob, object: { text: 'cut off' } }],
  ])('leaves %s to a single request', async (_, file) => {
    expect(
      (await answering({ data: withFile(file) }).prefetch?.(repository, { ...nothing, atTip: ['a'] }))?.files,
    ).toEqual([]);
  });

  it('does not take a file that it may not read for a missing one', async () => {
    const forbidden = answering({ data: withFile(null), errors: [{ type: 'FORBIDDEN', message: 'No.' }] });
    expect(await forbidden.prefetch?.(repository, { ...nothing, atTip: ['a'] })).toBeUndefined();
  });
});
