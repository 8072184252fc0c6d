import { gzipSync } from 'node:zlib';
import type { APIGatewayProxyStructuredResultV2 } from 'aws-lambda';
import { anyReader } from '../../shared/advice/reader.ts';
import { say } from '../../shared/advice/sentences.ts';
import { securityHeaders } from '../web-app/responses.ts';

export interface Reply {
  readonly status: number;
  readonly type?: string;
  readonly body?: string | Buffer;
  readonly location?: string;
  /** Values of `Set-Cookie` headers. */
  readonly cookies?: readonly string[];
}

export const redirect = (location: string, cookies: readonly string[]): Reply => ({ status: 303, location, cookies });

/** Also keeps the answer that holds the CSRF token uncompressed, so that its length says nothing about the token. */
const compressAbove = 8 * 1024;
/** Lambda returns at most 6 MiB, and the body travels as base64. */
const maxBodyBytes = 4_500_000;

const tooLarge: Reply = {
  status: 413,
  type: 'application/json',
  body: JSON.stringify({
    code: '',
    message: 'This is too large for the console.',
    hint: say(anyReader, { verb: 'ui', to: 'read it', how: 'with --installation and access to its AWS account' }),
  }),
};

const headers = { ...securityHeaders, 'strict-transport-security': 'max-age=31536000' } as const;

/** Payload format 2.0. */
export function toResult(reply: Reply, acceptEncoding = ''): APIGatewayProxyStructuredResultV2 {
  const { status, type, body = '', location, cookies } = reply;
  const isCompressed = body.length > compressAbove && /\bgzip\b/.test(acceptEncoding);
  const bytes = isCompressed ? gzipSync(body) : Buffer.from(body);
  if (bytes.length > maxBodyBytes) return toResult(tooLarge);
  return {
    statusCode: status,
    headers: {
      ...headers,
      ...(type && { 'content-type': `${type}; charset=utf-8` }),
      ...(isCompressed && { 'content-encoding': 'gzip' }),
      ...(location && { location }),
      ...(status === 429 && { 'retry-after': '60' }),
    },
    ...(cookies && { cookies: [...cookies] }),
    body: bytes.toString('base64'),
    isBase64Encoded: true,
  };
}
