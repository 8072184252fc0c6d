import { randomBytes } from 'node:crypto';
import { gunzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { toResult } from './reply.ts';

const bytesOf = ({ body = '' }: { body?: string | undefined }): Buffer => Buffer.from(body, 'base64');

test('a long output fits Lambda’s response if the browser takes it compressed', () => {
  const body = 'Still creating...\n'.repeat(500_000);
  const result = toResult({ status: 200, body }, 'gzip, deflate, br');
  expect(result.headers?.['content-encoding']).toBe('gzip');
  expect(gunzipSync(bytesOf(result)).toString() === body).toBe(true);
});

test('an answer that Lambda would drop is refused with advice', () => {
  const result = toResult({ status: 200, body: randomBytes(4_600_000) }, 'gzip');
  expect([result.statusCode, bytesOf(result).toString()]).toEqual([413, expect.stringContaining('too large')]);
});
