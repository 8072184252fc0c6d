import { afterEach, expect, it, vi } from 'vitest';
import { createInstallationApi } from './api.ts';
import { installationFromOutputs, signedPost } from './installation.ts';

const environment = {
  AWS_REGION: 'eu-west-1',
  AWS_ACCESS_KEY_ID: 'ASIAEXAMPLE',
  AWS_SECRET_ACCESS_KEY: 'example-secret',
  AWS_SESSION_TOKEN: 'canary-session-token',
};
const post = signedPost('http://127.0.0.1:9/cli', environment);
const wake = { action: 'wake', run: 'r', q: 1, digest: 'a'.repeat(64) } as const;
const send = () => createInstallationApi(post, { sleep: async () => undefined }).decide(wake);
const respondWith = (status: number, body = '{}') =>
  vi.spyOn(globalThis, 'fetch').mockImplementation(async () => new Response(body, { status }));

afterEach(() => {
  vi.restoreAllMocks();
  vi.useRealTimers();
});

it('signs a request as botocore does', async () => {
  vi.useFakeTimers({ toFake: ['Date'], now: Date.parse('2026-01-05T09:00:00Z') });
  const fetched = respondWith(200);
  await post('decide', '{}');
  expect(fetched.mock.calls[0]?.[1]?.headers).toMatchObject({
    authorization:
      'AWS4-HMAC-SHA256 Credential=ASIAEXAMPLE/20260105/eu-west-1/execute-api/aws4_request, SignedHeaders=content-type;host;x-amz-content-sha256;x-amz-date;x-amz-security-token, Signature=6c3b4919cd29a959194fb1af1e33ecffb8d26ee4229c635421f08e0f0a2bba5a',
  });
});

it('sends the same request again after a lost response, throttling or a server error', async () => {
  const fetched = respondWith(200).mockRejectedValueOnce(new TypeError('fetch failed'));
  for (const status of [429, 503]) fetched.mockResolvedValueOnce(new Response('', { status }));
  expect(await send()).toEqual({});
  expect(fetched.mock.calls.map(([, init]) => init?.body)).toEqual(Array(4).fill(JSON.stringify(wake)));
});

it('gives up after five attempts and says that the request may have been recorded', async () => {
  const fetched = respondWith(500);
  await expect(send()).rejects.toMatchObject({
    code: 'STORE_UNREACHABLE',
    problem: { hint: expect.stringContaining('may have been recorded') },
  });
  expect(fetched).toHaveBeenCalledTimes(5);
});

it('names the missing permission after a 403, without retrying or quoting the gateway', async () => {
  const fetched = respondWith(403, JSON.stringify({ message: environment.AWS_SESSION_TOKEN }));
  const error = await send().catch((thrown: unknown) => thrown);
  expect(error).toMatchObject({ code: 'AWS_ACCESS', problem: { hint: expect.stringContaining('the Decide policy') } });
  expect(JSON.stringify(error)).not.toContain(environment.AWS_SESSION_TOKEN);
  expect(fetched).toHaveBeenCalledTimes(1);
});

it('opens an installation without the API, and asks for an update before a write', async () => {
  const { api } = installationFromOutputs(
    'Old',
    { TableName: 't', BucketName: 'b', ControlQueueUrl: 'q' },
    environment,
  );
  await expect(api.decide(wake)).rejects.toMatchObject({
    code: 'STACK_UNKNOWN',
    problem: { hint: expect.stringContaining('npx cdk deploy') },
  });
});
