import { randomUUID } from 'node:crypto';
import type { SimResponse } from '../kit/message.ts';

/** Neon's error shape. */
export function neonError(status: number, code: string, message: string): SimResponse {
  return { status, body: { request_id: randomUUID(), code, message } };
}

export const missing = (what: string): SimResponse =>
  neonError(404, `${what.toUpperCase()}_NOT_FOUND`, `${what} not found`);

export const locked = (): SimResponse => ({
  ...neonError(423, 'LOCKED', 'the project has running operations that conflict; no new one is scheduled'),
  locked: true,
});
