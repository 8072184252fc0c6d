import type { Json, SimResponse } from '../kit/message.ts';

/** Vercel's error shape. */
export function vercelError(status: number, code: string, message: string, more: Json = {}): SimResponse {
  return { status, body: { error: { code, message, ...more } } };
}
