import { sha256 } from '../../../shared/json/sha256.ts';
import type { SimResponse } from '../kit/message.ts';

/** Clerk's error shape. */
export function clerkError(status: number, code: string, message: string): SimResponse {
  const trace = sha256(`${code}${message}`).slice(0, 32);
  return { status, body: { errors: [{ message, long_message: message, code }], clerk_trace_id: trace } };
}
