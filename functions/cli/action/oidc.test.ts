import { createServer } from 'node:http';
import { expect, it, onTestFinished } from 'vitest';
import { listenOnLoopback } from '../../../shared/platform/loopback.ts';
import { createRedactor } from '../../../shared/redact/redactor.ts';
import { fetchIdToken } from './oidc.ts';

const request = (environment: Record<string, string>): Promise<string> =>
  fetchIdToken({ environment, redactor: createRedactor() }, { sleep: async () => undefined });

/** Status 0 drops the connection. */
async function requestAfter(...failures: number[]): Promise<string> {
  const server = await listenOnLoopback(
    createServer((_request, response) => {
      const status = failures.shift();
      if (status === 0) response.destroy();
      else response.writeHead(status ?? 200).end(status ? '<html>' : '{"value":"the-token"}');
    }),
  );
  onTestFinished(() => server.close());
  return request({ ACTIONS_ID_TOKEN_REQUEST_URL: server.url, ACTIONS_ID_TOKEN_REQUEST_TOKEN: 'bearer' });
}

it('retries lost, failed and malformed responses', () => expect(requestAfter(0, 503, 200)).resolves.toBe('the-token'));

it('gives up after four attempts', () => expect(requestAfter(503, 503, 503, 429)).rejects.toThrow('HTTP 429'));

it('does not retry a refusal', () => expect(requestAfter(403)).rejects.toThrow('HTTP 403'));

it('names the missing permission', () =>
  expect(request({})).rejects.toMatchObject({ problem: { hint: expect.stringContaining('id-token: write') } }));
