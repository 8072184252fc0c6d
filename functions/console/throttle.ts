import type { ConsolePorts } from './ports.ts';
import { Refusal } from './refusal.ts';

/** Requests per minute. A page that follows a run makes about two a second. */
export const perMinute = { read: 600, action: 20, 'sign-in': 60 } as const;

/**
 * Keeps one caller from using up the API's throttle, the control queue or their own GitHub rate limit. Each process counts for itself.
 * @throws Refusal
 */
export async function throttle(
  { memory }: Pick<ConsolePorts, 'memory'>,
  kind: keyof typeof perMinute,
  caller: string | number,
): Promise<void> {
  const minute = await memory.remember(`throttle ${kind} ${caller}`, 60_000, async () => ({ requests: 0 }));
  if (++minute.requests > perMinute[kind]) throw new Refusal(429, 'Too many requests.', 'Try again in a minute.');
}
