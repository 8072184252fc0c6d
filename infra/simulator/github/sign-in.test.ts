import { createHash } from 'node:crypto';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { systemClock } from '../../../shared/platform/clock.ts';
import { githubSend } from '../../../shared/platform/github/client/send.ts';
import { listCollaborations } from '../../../shared/platform/github/client/signed-in-user.ts';
import { type Sim, startSim } from '../sim.ts';
import { githubIds } from './seed.ts';

const callbackUrl = 'https://console.example/auth/callback';
const clientSecret = 'a-client-secret';
const verifier = 'v'.repeat(43);

let sim: Sim;
let clientId: string;
let now: number;

beforeEach(async () => {
  now = Date.UTC(2026, 5, 1);
  sim = await startSim({ now: () => now });
  ({ clientId } = sim.control.edit('github.oauthClient', { callbackUrl, clientSecret }));
});
afterEach(() => sim.stop());

function authorize(init: RequestInit, query: Record<string, string> = {}): Promise<Response> {
  const all = new URLSearchParams({
    client_id: clientId,
    redirect_uri: callbackUrl,
    state: 'xyz',
    code_challenge: createHash('sha256').update(verifier).digest('base64url'),
    code_challenge_method: 'S256',
    ...query,
  });
  return fetch(`${sim.urls.github}/login/oauth/authorize?${all}`, { redirect: 'manual', ...init });
}

const submit = (form: Record<string, string>) => authorize({ method: 'POST', body: new URLSearchParams(form) });
const resultOf = ({ headers }: Response) => Object.fromEntries(new URL(String(headers.get('location'))).searchParams);
const codeFor = async (login: string) => String(resultOf(await submit({ login }))['code']);

async function exchange(code: string, more: Record<string, string> = {}): Promise<Record<string, string>> {
  const sent = { client_id: clientId, client_secret: clientSecret, code, code_verifier: verifier, ...more };
  const response = await fetch(`${sim.urls.github}/login/oauth/access_token`, {
    method: 'POST',
    headers: { accept: 'application/json' },
    body: new URLSearchParams(sent),
  });
  expect(response.status).toBe(200);
  return (await response.json()) as Record<string, string>;
}

const tokenFor = async (login: string) => String((await exchange(await codeFor(login)))['access_token']);
const get = (token: string, path: string) =>
  fetch(`${sim.urls.github}${path}`, { headers: { authorization: `Bearer ${token}` } });

describe('the authorization page', () => {
  test('redirects at once the second time, until the user revokes the App', async () => {
    expect((await authorize({})).status).toBe(200);
    const headers = { cookie: String((await submit({ login: 'kim' })).headers.get('set-cookie')?.split(';')[0]) };
    expect(resultOf(await authorize({ headers }))).toEqual({ code: expect.any(String), state: 'xyz' });
    sim.control.edit('github.revokeAuthorization', { login: 'kim' });
    expect((await authorize({ headers })).status).toBe(200);
  });

  test('reports that the user cancelled', async () => {
    expect(resultOf(await submit({ cancel: '1' }))).toMatchObject({ error: 'access_denied', state: 'xyz' });
  });

  test('refuses another client, another callback and a plain challenge', async () => {
    expect((await authorize({}, { client_id: 'other' })).status).toBe(404);
    expect((await authorize({}, { redirect_uri: `${callbackUrl}/below` })).status).toBe(400);
    expect((await authorize({}, { code_challenge_method: 'plain' })).status).toBe(400);
  });
});

describe('a code', () => {
  test('works once, within ten minutes', async () => {
    const [first, second] = [await codeFor('kim'), await codeFor('kim')];
    expect(await exchange(first)).toMatchObject({ access_token: expect.stringMatching(/^ghu_/), expires_in: 28_800 });
    expect(await exchange(first)).toMatchObject({ error: 'bad_verification_code' });
    now += 600_000;
    expect(await exchange(second)).toMatchObject({ error: 'bad_verification_code' });
  });

  test.each([
    ['client_secret', 'incorrect_client_credentials'],
    ['code_verifier', 'invalid_grant'],
    ['redirect_uri', 'redirect_uri_mismatch'],
  ])('is refused with a wrong %s', async (name, error) => {
    expect(await exchange(await codeFor('kim'), { [name]: 'wrong' })).toMatchObject({ error });
  });
});

describe('a user access token', () => {
  const listing = `/user/installations/${githubIds.installationId}/repositories`;
  const readme = '/repos/acme/storefront/contents/README.md';

  test('lists the repositories of a collaborator, with their permissions', async () => {
    const token = await tokenFor('kim');
    expect(await (await get(token, '/user')).json()).toMatchObject({ login: 'kim' });
    expect(await (await get(token, listing)).json()).toMatchObject({
      repositories: [{ full_name: 'acme/storefront', permissions: { push: true, maintain: false } }],
    });
  });

  test('still gives the console the other repositories if one installation answers 403', async () => {
    const list = async (login: string) =>
      listCollaborations(githubSend({ baseUrl: sim.urls.github, clock: systemClock }), await tokenFor(login));
    sim.control.edit('github.forbiddenInstallation', { id: 77 });
    expect(await list('kim')).toMatchObject([{ repository: { name: 'storefront' }, permission: 'write' }]);
    await expect(list('sam')).rejects.toThrow('IP allow list');
  });

  test.each([
    [401, {}, 'PROVIDER_AUTH'],
    [403, { 'retry-after': '60' }, 'PROVIDER_AGAIN'],
  ])('is not given a partial list if one installation answers %i with %j', async (status, headers, code) => {
    sim.control.edit('github.forbiddenInstallation', { id: 77 });
    const send = githubSend({
      baseUrl: sim.urls.github,
      clock: systemClock,
      fetch: async (url, init) =>
        String(url).includes('/installations/77/') ? Response.json({}, { status, headers }) : fetch(url, init),
    });
    await expect(listCollaborations(send, await tokenFor('kim'))).rejects.toMatchObject({ code });
  });

  test('lets an outsider read a public repository, but does not list it', async () => {
    const token = await tokenFor('sam');
    expect((await get(token, readme)).status).toBe(404);
    sim.control.edit('github.visibility', { private: false });
    expect((await get(token, readme)).status).toBe(200);
    expect(await (await get(token, '/user/installations')).json()).toEqual({ total_count: 0, installations: [] });
    expect((await get(token, listing)).status).toBe(404);
  });

  test('ends when the App deletes it, the user revokes the App, or eight hours pass', async () => {
    const tokens = [await tokenFor('kim'), await tokenFor('robin'), await tokenFor('alex')];
    const statuses = () => Promise.all(tokens.map(async (token) => (await get(token, '/user')).status));
    await fetch(`${sim.urls.github}/applications/${clientId}/token`, {
      method: 'DELETE',
      headers: { authorization: `Basic ${btoa(`${clientId}:${clientSecret}`)}` },
      body: JSON.stringify({ access_token: tokens[0] }),
    });
    sim.control.edit('github.revokeAuthorization', { login: 'robin' });
    expect(await statuses()).toEqual([401, 401, 200]);
    now += 28_800_000;
    expect(await statuses()).toEqual([401, 401, 401]);
  });
});
