import { expect, it } from 'vitest';
import { consoleFindings } from './console.ts';

const outputs = { ConsoleUrl: 'https://console.example/', WebhookSecretName: 'releases/github-webhook' };
const filled = { clientId: 'Iv23li7', clientSecret: 'canary-client-secret', sessionKey: 'ab'.repeat(32) };

const probesOf = (secret: object, status = 200): Parameters<typeof consoleFindings>[0] => ({
  secret: async (id) =>
    id === 'releases/console' ? { found: true, value: JSON.stringify(secret) } : { found: false, why: 'missing' },
  pageStatus: async () => status,
  acceptsClient: async ({ clientSecret }) => clientSecret === filled.clientSecret,
});

it('checks nothing without a console', async () => {
  expect(await consoleFindings(probesOf({}), {})).toEqual([]);
});

it('passes a working console, and names its callback URL', async () => {
  expect(await consoleFindings(probesOf(filled), outputs)).toMatchObject([
    { check: 'console', ok: true },
    { check: 'console sign-in', ok: true, says: expect.stringContaining('https://console.example/auth/callback') },
  ]);
});

it.each<[string, object, number?]>([
  ['returned 500', filled, 500],
  ['lacks the App’s client id', { ...filled, clientId: '', clientSecret: '' }],
  ['lacks a session key', { ...filled, sessionKey: 'canary-short' }],
  ['does not accept', { ...filled, clientSecret: 'canary-deleted' }],
])('reports that it %s, and prints no secret', async (says, secret, status = 200) => {
  const findings = await consoleFindings(probesOf(secret, status), outputs);
  expect(findings.filter(({ ok }) => !ok)).toMatchObject([{ says: expect.stringContaining(says) }]);
  expect(JSON.stringify(findings)).not.toContain('canary');
});
