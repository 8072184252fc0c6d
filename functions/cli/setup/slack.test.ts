import { expect, it, vi } from 'vitest';
import { memoryStore, testSession } from './session/session.fixture.ts';
import { connectSlack } from './slack.ts';

const url = 'https://hooks.example.test/slack/interactions';
const [botToken, signingSecret] = ['xoxb-canary-0123456789abcdef', 'canary-signing-0123456789'];
const supplied = new Map(Object.entries({ 'slack-bot-token': botToken, 'slack-signing-secret': signingSecret }));
const slack = { slackTeam: async (): Promise<string> => 'T1' };

it('offers a prefilled manifest and reads both credentials without echo', async () => {
  const prompt = vi
    .fn()
    .mockResolvedValueOnce('y')
    .mockResolvedValueOnce(botToken)
    .mockResolvedValueOnce(signingSecret);
  const [session, secrets] = [testSession({}, { prompt }), {}];
  await connectSlack(session, memoryStore(secrets), slack, url);
  expect(JSON.parse(String(new URL(String(session.notes[0])).searchParams.get('manifest_json')))).toMatchObject({
    settings: { interactivity: { request_url: url } },
  });
  expect(prompt.mock.calls.map(([, options]) => options?.hidden)).toEqual([undefined, true, true]);
  expect(secrets).toEqual({ slack: JSON.stringify({ botToken, signingSecret }) });
  expect(session.notes.join()).not.toContain('canary');
});

it('replaces stored credentials only on request, and only with a token that Slack accepts', async () => {
  const secrets = { slack: 'old' };
  const replacing = testSession({ replaceSlack: true }, { supplied });
  await connectSlack(testSession({ slack: true }, { supplied }), memoryStore(secrets), slack, url);
  await expect(
    connectSlack(replacing, memoryStore(secrets), { slackTeam: () => Promise.reject(new Error('invalid_auth')) }, url),
  ).rejects.toThrow('invalid_auth');
  expect(secrets.slack).toBe('old');
  await connectSlack(replacing, memoryStore(secrets), slack, url);
  expect(secrets.slack).toContain(botToken);
});

it('names the flag to use without a terminal', async () => {
  const hint = expect.stringContaining('--secret-from slack-bot-token');
  await expect(connectSlack(testSession({ slack: true }), memoryStore({}), slack, url)).rejects.toMatchObject({
    problem: { hint },
  });
});
