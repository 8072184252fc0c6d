import { randomUUID } from 'node:crypto';
import OAuth2Server from '@node-oauth/oauth2-server';
import { expect, test } from 'vitest';
import { authorizeLines } from '../../../shared/policy/authorize/authorize-lines.ts';
import { policyOf } from '../../../shared/policy/policy.ts';
import { play } from '../../scenarios/play.ts';
import { scenarioSchema } from '../../scenarios/scenario.ts';
import { openCloud } from '../../support/harness/cloud.ts';
import { type Api, activate, connect, guidePlans, thing } from './harness.ts';

const block = (more: object = {}) => ({
  auth: {
    oauth2_client_credentials: {
      token_url: 'https://login.example/token',
      client_id_env: 'ID',
      client_secret_env: 'SECRET',
      scope: 'read write',
      ...more,
    },
  },
});

/** An independent OAuth2 server issues the tokens and checks them. */
function protectedApi() {
  const credentials = { ID: 'client', SECRET: randomUUID() };
  const issued = new Map<string, OAuth2Server.Token>();
  const model: OAuth2Server.ClientCredentialsModel = {
    getClient: async (id, secret) =>
      id === credentials.ID && secret === credentials.SECRET && { id, grants: ['client_credentials'] },
    getUserFromClient: async () => ({}),
    saveToken: async (token, client, user) =>
      issued.set(token.accessToken, { ...(token as OAuth2Server.Token), client, user }).get(token.accessToken),
    getAccessToken: async (token) => issued.get(token),
  };
  const server = new OAuth2Server({ model });
  const api: Api = async (sent) => {
    const text = await sent.text();
    const headers = { ...Object.fromEntries(sent.headers), 'content-length': String(text.length) };
    const request = new OAuth2Server.Request({
      method: sent.method,
      headers,
      query: {},
      body: Object.fromEntries(new URLSearchParams(text)),
    });
    const response = new OAuth2Server.Response();
    try {
      if (sent.method === 'GET')
        return Response.json({ id: (await server.authenticate(request, response)).scope?.join() });
      await server.token(request, response);
      return Response.json(response.body);
    } catch (thrown) {
      const { name, code } = thrown as OAuth2Server.OAuthError;
      return Response.json({ error: name }, { status: code });
    }
  };
  return { api, credentials, issued };
}

test.each(['client_secret_post', 'client_secret_basic'])(
  '%s: reuses a token, and renews it when expired or revoked',
  async (auth_method) => {
    const { api, credentials, issued } = protectedApi();
    const line = connect(api, thing, block({ auth_method }), credentials);
    await line.read();
    await line.read();
    expect(issued.size).toBe(1);
    line.state.now += 3_590_000;
    await line.read();
    expect(issued.size).toBe(2);
    issued.clear();
    expect(await line.live()).toMatchObject({ id: 'read,write' });
    expect(line.state.writes).toBe(0);
  },
);

test('a wrong secret does not get a cached token', async () => {
  const { api, credentials } = protectedApi();
  await connect(api, thing, block(), credentials).read();
  await expect(connect(api, thing, block(), { ...credentials, SECRET: 'wrong' }).read()).rejects.toThrow(
    /access token.*invalid_client/,
  );
});

test.each([400, 401])('masks a cached or renewed token that a %i echoes', async (status) => {
  const { api, credentials, issued } = protectedApi();
  await connect(api, thing, block(), credentials).read();
  const echo: Api = (request) =>
    request.method === 'GET' ? new Response(request.headers.get('authorization'), { status }) : api(request);
  const message = await connect(echo, thing, block(), credentials).read().catch(String);
  expect(message).toContain('Bearer');
  expect(issued.size).toBe(status === 401 ? 2 : 1);
  for (const token of issued.keys()) expect(message).not.toContain(token);
});

test.each([200, 307, 404, 410])(
  'a token endpoint’s %i without a token is neither followed nor read as a missing object',
  async (status) => {
    const api: Api = () => Response.json({}, { status, headers: { location: 'https://other.example' } });
    const line = connect(api, { ...thing, gone_status: [410] }, block(), { ID: 'a', SECRET: 'b' });
    await expect(line.read()).rejects.toMatchObject({ code: 'PROVIDER_AUTH' });
    expect(line.state.requests).toEqual(['POST https://login.example/token']);
  },
);

test.each([
  [{}, ['login.example']],
  [{ token_url: '/token' }, []],
  [{ token_url: 'https://api.example:8443/token' }, ['api.example:8443']],
  [{ token_url: '/token', token_url_env: 'LOGIN_URL' }, ['other.example']],
])('policy checks the token host of %j', (client, hosts) => {
  const policy = policyOf({ version: 1, environments: { preview: { http_hosts: ['api.example'] } } });
  const denied = authorizeLines(policy, 'preview', [
    activate(thing, block(client), { LOGIN_URL: 'https://other.example/token' }),
  ]);
  expect(denied.map(({ message }) => /host `(.+?)`/.exec(message)?.[1])).toEqual(hosts);
});

test.each(['http://login.example/token', '//login.example/token', '/\\login.example'])(
  'refuses the token URL %s',
  (token_url) => {
    expect(() => activate(thing, block({ token_url }))).toThrow(/expected an https URL/);
  },
);

test.each([
  [block({ audiense: 'a' }), 'audience'],
  [{ auth: { header: 'X-Key', value_env: 'A_KEY', prefx: 'a' } }, 'prefix'],
])('suggests the key that a typo in `auth` meant (%#)', (api, key) => {
  expect(() => activate(thing, api)).toThrow(`did you mean \`${key}\``);
});

test('the guide’s action is applied and undone', async ({ onTestFinished }) => {
  const cloud = await openCloud();
  onTestFinished(() => cloud.stop());
  const scenario = {
    name: 'An action with OAuth2 is applied and undone',
    secrets: { CDN_CLIENT_ID: 'client-41b7e0', CDN_CLIENT_SECRET: 'secret-9d3c6f2a' },
    plan: guidePlans[0],
    policy: { version: 1, environments: { preview: { http_hosts: ['api.cdn.example', 'login.cdn.example'] } } },
    steps: [
      { open: 'feat', expect: { status: 'complete', lines: { purge: 'applied' } } },
      { close: true, expect: { status: 'complete', writes: ['POST /api.cdn.example/v1/purges/obj_*/cancellations'] } },
    ],
  };
  await play(cloud, scenarioSchema.parse(scenario));
});
