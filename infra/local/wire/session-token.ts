/** The emulators verify no signature. A session token carries its own ARN, so STS and the HTTP API need no shared state. */
import type { IncomingHttpHeaders } from 'node:http';
import { account } from '../template/endpoints.ts';

export const sessionTokenOf = (id: string, arn: string): string =>
  `session-${id}.${Buffer.from(arn).toString('base64url')}`;

/** The ARN behind a request signed for `service`: its session, or the root user without one. Undefined if it is not signed for it. */
export function signerOf(headers: IncomingHttpHeaders, service: string): string | undefined {
  if (
    /^AWS4-HMAC-SHA256 Credential=[^/]+\/\d{8}\/[^/]+\/([^/]+)\/aws4_request/.exec(headers.authorization ?? '')?.[1] !==
    service
  )
    return undefined;
  const token = headers['x-amz-security-token'];
  if (token === undefined) return `arn:aws:iam::${account}:root`;
  const [, arn] = /^session-\w+\.([\w-]+)$/.exec(String(token)) ?? [];
  return arn && Buffer.from(arn, 'base64url').toString();
}
