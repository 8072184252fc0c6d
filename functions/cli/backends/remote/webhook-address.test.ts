import { expect, it } from 'vitest';
import { webhookAddress } from './webhook-address.ts';

const output = 'https://a1b2c3d4.execute-api.eu-central-1.amazonaws.com/webhooks/github';

it('uses the output unchanged on AWS', () => {
  expect(webhookAddress(output, undefined)).toBe(output);
  expect(webhookAddress(output, '')).toBe(output);
});

it('rewrites the URL for a custom endpoint', () => {
  expect(webhookAddress(output, 'http://127.0.0.1:4566/')).toBe(
    'http://127.0.0.1:4566/_aws/execute-api/a1b2c3d4/$default/webhooks/github',
  );
});

it('rejects a URL that is not an HTTP API', () => {
  expect(() => webhookAddress('https://hooks.example/webhooks/github', 'http://127.0.0.1:4566')).toThrow(
    'is not the address of an HTTP API',
  );
});
