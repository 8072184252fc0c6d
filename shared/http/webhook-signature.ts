/** Signs a request as https://www.standardwebhooks.com specifies. */
import { createHmac } from 'node:crypto';
import { epochSeconds } from '../time/timestamps.ts';

const minKeyBytes = 24;

/** Reads `whsec_<base64>`, with or without the prefix. Spaces separate several keys during a rotation. Undefined if one is invalid. */
export function signingKeys(secret: string): Buffer[] | undefined {
  const texts = secret
    .trim()
    .split(/\s+/)
    .map((one) => one.replace(/^whsec_/, ''));
  const keys = texts.map((text) => Buffer.from(text, 'base64'));
  const isValid = keys.every((key, at) => key.length >= minKeyBytes && key.toString('base64') === texts[at]);
  return isValid ? keys : undefined;
}

export const signingKeyForm = `\`whsec_\` followed by at least ${minKeyBytes} random bytes in base64`;

/** @param now the time of this attempt, in epoch ms. */
export function signatureHeaders(
  keys: readonly Buffer[],
  id: string,
  now: number,
  body: string,
): Record<string, string> {
  const timestamp = String(epochSeconds(now));
  const sign = (key: Buffer): string => createHmac('sha256', key).update(`${id}.${timestamp}.${body}`).digest('base64');
  return {
    'webhook-id': id,
    'webhook-timestamp': timestamp,
    'webhook-signature': keys.map((key) => `v1,${sign(key)}`).join(' '),
  };
}
