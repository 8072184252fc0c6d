import { createHmac, timingSafeEqual } from 'node:crypto';

/** Maximum difference between the request timestamp and now. Limits replay attacks. */
const WINDOW_MS = 5 * 60_000;

/** The timestamp is in epoch seconds. The signature covers the timestamp and the body. */
export interface SignedHeaders {
  readonly 'x-slack-request-timestamp'?: string | undefined;
  readonly 'x-slack-signature'?: string | undefined;
}

/**
 * Checks the timestamp and verifies the signature in constant time: https://docs.slack.dev/authentication/verifying-requests-from-slack
 * @param now epoch ms.
 * @throws Error if the secret is empty, since anyone could then sign.
 */
export function isSignedBySlack(secret: string, bytes: Uint8Array, headers: SignedHeaders, now: number): boolean {
  if (secret === '') throw new Error('the signing secret is empty');
  const sent = headers['x-slack-request-timestamp'] ?? '';
  if (!/^\d{1,12}$/.test(sent) || Math.abs(now - Number(sent) * 1000) > WINDOW_MS) return false;
  const given = /^v0=([0-9a-f]{64})$/i.exec(headers['x-slack-signature'] ?? '')?.[1];
  if (given === undefined) return false;
  const expected = createHmac('sha256', secret).update(`v0:${sent}:`).update(bytes).digest();
  return timingSafeEqual(Buffer.from(given, 'hex'), expected);
}
