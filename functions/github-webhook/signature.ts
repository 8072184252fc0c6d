import { createHmac, timingSafeEqual } from 'node:crypto';

/**
 * Verifies `x-hub-signature-256` in constant time: https://docs.github.com/en/webhooks/using-webhooks/validating-webhook-deliveries
 * @throws Error if the secret is empty, since anyone could then sign.
 */
export function isSignedBy(secret: string, bytes: Uint8Array, header: string | undefined): boolean {
  if (secret === '') throw new Error('the webhook secret is empty');
  const given = /^sha256=([0-9a-f]{64})$/i.exec(header ?? '')?.[1];
  if (given === undefined) return false;
  return timingSafeEqual(Buffer.from(given, 'hex'), createHmac('sha256', secret).update(bytes).digest());
}
