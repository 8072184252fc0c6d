import { afterAll, beforeEach, expect, it } from 'vitest';
import { browse } from '../../../../infra/simulator/browser.ts';
import { startSim } from '../../../../infra/simulator/sim.ts';
import { systemClock } from '../../../../shared/platform/clock.ts';
import { isClientAccepted } from '../../../../shared/platform/github/client/app-client.ts';
import { githubSend } from '../../../../shared/platform/github/client/send.ts';
import type { SecretStore } from '../../secrets/secret-store.ts';
import { memoryStore, testSession } from '../session/session.fixture.ts';
import type { SetupInput, SetupSession } from '../session/session.ts';
import { connectGithubApp } from './connect-app.ts';
import { connectConsole } from './connect-console.ts';

const sim = await startSim();
const send = githubSend({ baseUrl: sim.urls.github, clock: systemClock });
const consoleUrl = 'https://console.example.test/';
const sessionKey = 'ab'.repeat(32);
const clientId = 'Iv23li1204512';
const clientSecret = 'canary-client-secret-5d7f';
const empty = JSON.stringify({ clientId: '', clientSecret: '', sessionKey });
const supplying = (value: string) => ({ supplied: new Map([['github-client-secret', value]]) });
let secrets: Record<string, string>;

beforeEach(() => {
  sim.control.reset();
  secrets = { 'github-webhook': 'generated-by-cloudformation', console: empty };
});
afterAll(() => sim.stop());

const stored = (): Record<string, string> => JSON.parse(String(secrets['console']));

/** Connects the App and then the console, as setup does, and returns what it printed. */
async function setUp(
  input: Partial<SetupInput> = {},
  overrides: Partial<SetupSession> = {},
  store: SecretStore = memoryStore(secrets),
): Promise<string> {
  const open = (_purpose: string, url: string): void =>
    void (url.includes('state=') || url.endsWith('/new')
      ? browse(url).catch(() => undefined)
      : session.notes.push(url));
  const session = testSession(input, { open, ...overrides });
  const target = { store, send, site: sim.urls.github, consoleUrl };
  const key = await connectGithubApp(session, {
    ...target,
    webhookUrl: 'https://h.example.test/',
    repositories: 'acme/*',
  });
  await connectConsole(session, { ...target, acceptsClient: (client) => isClientAccepted(send, client) }, key);
  return session.notes.join('\n');
}

/** Leaves an App that was registered before the console, and a client secret that its owner has generated. */
async function registerEarlier(): Promise<void> {
  await setUp();
  secrets['console'] = empty;
  sim.control.edit('github.oauthClient', { clientSecret });
}

it('gives a new App the callback URL, stores its client and prints no secret [SEC-1063]', async () => {
  const printed = await setUp();
  const { callbackUrls, clientSecrets = [] } = sim.state().github.signIn ?? {};
  expect(callbackUrls).toEqual([`${consoleUrl}auth/callback`]);
  expect(stored()).toEqual({ clientId, clientSecret: clientSecrets[0], sessionKey });
  expect(printed).not.toMatch(new RegExp(`${clientSecrets[0]}|${sessionKey}|callback URL`));
});

it('names the settings of an existing App, and stores the typed client secret [SEC-1070]', async () => {
  await registerEarlier();
  const printed = await setUp({}, { prompt: async (_question, how) => (how?.hidden ? clientSecret : '') });
  expect(printed).toContain(`${sim.urls.github}/organizations/acme/settings/apps/lockkeeper`);
  expect(printed).toContain(`${consoleUrl}auth/callback`);
  expect(printed).not.toContain(clientSecret);
  expect(stored()).toEqual({ clientId, clientSecret, sessionKey });
});

it('goes on without a client secret, and refuses a wrong one', async () => {
  await registerEarlier();
  expect(await setUp({ yes: true })).toContain('--secret-from github-client-secret=VARIABLE');
  await expect(setUp({}, supplying('mistyped-secret'))).rejects.toThrow('does not accept this client secret');
  expect(secrets['console']).toBe(empty);
});

it('replaces a stored client secret only on request, or if it belongs to another App [SEC-1064]', async () => {
  await registerEarlier();
  secrets['console'] = JSON.stringify({ clientId, clientSecret: 'earlier', sessionKey });
  expect(await setUp({}, supplying(clientSecret))).toContain('Kept the stored client secret');
  expect(stored()).toMatchObject({ clientSecret: 'earlier' });
  await setUp({ replaceClientSecret: true }, supplying(`${clientSecret}\n`));
  expect(stored()).toEqual({ clientId, clientSecret, sessionKey });
  secrets['console'] = JSON.stringify({ clientId: 'Iv23liOther', clientSecret: 'other', sessionKey });
  await setUp({}, supplying(clientSecret));
  expect(stored()).toEqual({ clientId, clientSecret, sessionKey });
});

it('fails if it was asked to replace the client secret and got none', async () => {
  await registerEarlier();
  secrets['console'] = JSON.stringify({ clientId, clientSecret, sessionKey });
  await expect(setUp({ replaceClientSecret: true, yes: true })).rejects.toThrow('was not replaced');
  expect(stored()).toEqual({ clientId, clientSecret, sessionKey });
});

it('generates a session key that was deleted', async () => {
  await registerEarlier();
  secrets['console'] = JSON.stringify({ clientId, clientSecret });
  await setUp();
  expect(stored()).toEqual({ clientId, clientSecret, sessionKey: expect.stringMatching(/^[0-9a-f]{64}$/) });
});

it.each([
  ['before', 'Generate one on that page'],
  ['after', 'Kept the stored GitHub App'],
])('resumes with the same App after a crash %s the client is stored', async (when, printed) => {
  const update = async (name: string, value: string): Promise<void> => {
    if (name !== 'console' || when === 'after') secrets[name] = value;
    if (name === 'console') throw new Error('crash');
  };
  await expect(setUp({}, {}, { ...memoryStore(secrets), update })).rejects.toThrow('crash');
  expect(await setUp()).toContain(printed);
  expect(stored()).toMatchObject({ clientId: when === 'after' ? clientId : '', sessionKey });
  expect(sim.requests().filter(({ path }) => path.endsWith('/conversions'))).toHaveLength(1);
});
