import { generateKeyPairSync } from 'node:crypto';
import { afterAll, beforeEach, expect, it } from 'vitest';
import { browse } from '../../../../infra/simulator/browser.ts';
import { startSim } from '../../../../infra/simulator/sim.ts';
import { systemClock } from '../../../../shared/platform/clock.ts';
import { appEvents, appPermissions } from '../../../../shared/platform/github/client/app-permissions.ts';
import { githubSend } from '../../../../shared/platform/github/client/send.ts';
import { Interrupted } from '../../../queries/interrupted.ts';
import { runSetup } from '../run-setup.ts';
import { memoryStore, testSession } from '../session/session.fixture.ts';
import type { SetupInput, SetupSession } from '../session/session.ts';
import { connectGithubApp, type GithubTarget } from './connect-app.ts';

const sim = await startSim();
const webhookUrl = 'https://hooks.example.test/webhooks/github';
const privateKey = String(
  generateKeyPairSync('rsa', { modulusLength: 2048 }).privateKey.export({ type: 'pkcs1', format: 'pem' }),
);
const supplied = new Map([['github-private-key', privateKey]]);
let secrets: Record<string, string>;

beforeEach(() => {
  sim.control.reset();
  secrets = { 'github-webhook': 'generated-by-cloudformation' };
});
afterAll(() => sim.stop());

async function connect(
  input: Partial<SetupInput> = {},
  overrides: Partial<SetupSession> = {},
  target: Partial<GithubTarget> = {},
): Promise<string> {
  const session = testSession(input, {
    open: (_purpose, url) => void browse(url).catch(() => undefined),
    ...overrides,
  });
  const send = githubSend({ baseUrl: sim.urls.github, clock: systemClock });
  await connectGithubApp(session, {
    store: memoryStore(secrets),
    send,
    site: sim.urls.github,
    webhookUrl,
    repositories: 'acme/storefront',
    ...target,
  });
  return session.notes.join('\n');
}

const manifests = (): unknown[] =>
  sim
    .requests()
    .flatMap(({ path, body }) =>
      path === '/organizations/acme/settings/apps/new'
        ? [JSON.parse(String(new URLSearchParams(body).get('manifest')))]
        : [],
    );

function expectConnected(): void {
  expect(sim.state().github).toMatchObject({
    hook: { url: webhookUrl },
    webhookSecret: secrets['github-webhook'],
    repositories: [{ installed: true }],
  });
  expect(JSON.parse(secrets['github-app'] ?? '')).toEqual({
    appId: '1204512',
    privateKey: expect.stringContaining('PRIVATE KEY'),
  });
}

it('registers a private App from a manifest and prints no secret [SEC-213]', async () => {
  const name = `"><b>Q&A's`;
  const printed = await connect({ githubAppName: name });
  expectConnected();
  expect(manifests()).toMatchObject([
    { name, public: false, default_permissions: appPermissions, default_events: appEvents },
  ]);
  expect(printed).not.toMatch(new RegExp(`PRIVATE KEY|${secrets['github-webhook']}`));
});

it('keeps a stored App unless told to replace it [SEC-216]', async () => {
  secrets['github-app'] = JSON.stringify({ appId: '7', privateKey });
  const before = { ...secrets };
  expect(await connect({ githubAppId: 8 }, { supplied })).toContain('Kept the stored GitHub App 7');
  expect(secrets).toEqual(before);
  expect(await connect({ replaceGithubApp: true }, {}, { repositories: 'acme/*, other/api' })).toContain(
    'leave out --replace-github-app',
  );
  expectConnected();
  expect(manifests()).toMatchObject([{ public: true }]);
});

it('does not overwrite a stored value that it cannot parse', async () => {
  secrets['github-app'] = privateKey;
  await expect(connect()).rejects.toMatchObject({ problem: { hint: expect.stringContaining('--replace-github-app') } });
  expect(secrets['github-app']).toBe(privateKey);
});

it('refuses a public App when every repository is allowed', async () => {
  await expect(connect({}, {}, { repositories: 'acme/a,other/b,*' })).rejects.toThrow('every repository');
});

it('ignores callbacks without the right state, and stops listening on Ctrl-C [SEC-210]', async () => {
  const [stop, link] = [new AbortController(), Promise.withResolvers<string>()];
  const connecting = connect({}, { signal: stop.signal, open: (_purpose, url) => link.resolve(url) });
  const url = await link.promise;
  for (const path of [
    '/',
    '/callback?code=x',
    `/callback?code=x&state=${'0'.repeat(48)}`,
    `/callback?code=x&state=${'é'.repeat(48)}`,
  ])
    expect((await fetch(new URL(path, url))).status).toBe(403);
  stop.abort();
  await expect(connecting).rejects.toThrow(Interrupted);
  expect(sim.requests()).toEqual([]);
  await expect(fetch(url)).rejects.toThrow();
});

it('keeps an App that another setup stored while the browser was open', async () => {
  const open = (_purpose: string, url: string): void => {
    secrets['github-app'] = 'theirs';
    void browse(url);
  };
  await expect(connect({}, { open })).rejects.toThrow('Another setup');
  expect(secrets['github-app']).toBe('theirs');
});

it.each([1, 2, 3])('resumes with the same App after a crash that follows write %i', async (crashAfter) => {
  let writes = 0;
  const update = async (name: string, value: string): Promise<void> => {
    secrets[name] = value;
    if (++writes === crashAfter) throw new Error('crash');
  };
  await expect(connect({}, {}, { store: { ...memoryStore(secrets), update } })).rejects.toThrow('crash');
  await connect();
  expectConnected();
  expect(manifests()).toHaveLength(1);
});

it('recovers from a lost GitHub response by importing the App', async () => {
  sim.control.rule({ provider: 'github', on: 'POST /app-manifests/*/conversions', drop: true });
  await expect(connect()).rejects.toMatchObject({ problem: { hint: expect.stringContaining('--github-app-id') } });
  await connect({ githubAppId: 1204512 }, { supplied });
  expectConnected();
});

it('does not redirect the webhook of an App that serves another installation', async () => {
  sim.control.edit('github.hook', { url: 'https://other.example.test/hook' });
  await expect(connect({ githubAppId: 1204512 }, { supplied })).rejects.toThrow('other.example.test');
  expect(sim.writes()).toEqual([]);
});

it.each<[string, Partial<SetupInput>]>([
  ['--github-owner', { githubOwner: 'acme/api' }],
  ['--github-app-name', { githubAppName: 'a'.repeat(35) }],
  ['PEM', { githubAppId: 7 }],
])('refuses an invalid %s before the first request to AWS', async (message, input) => {
  const session = testSession(input, { supplied: new Map([['github-private-key', './app.pem']]) });
  const aws = {
    endpoint: sim.urls.github,
    region: 'us-east-1',
    credentials: { accessKeyId: 'test', secretAccessKey: 'test' },
  };
  await expect(runSetup(session, aws)).rejects.toThrow(message);
  expect(sim.requests()).toEqual([]);
});
