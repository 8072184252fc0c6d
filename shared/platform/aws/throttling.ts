import type { Clock } from '../../ports/clock.ts';
import { isThrottled } from './aws-errors.ts';

export interface ThrottleRetry {
  readonly clock: Clock;
  /** No attempt starts later than this many milliseconds after the first. */
  readonly withinMs: number;
}

/** Milliseconds to wait after failed attempt number `attempt`: 100, 200, 400 and so on up to 1,000, less up to half at random. */
export const backoffMs = (attempt: number): number =>
  Math.ceil(Math.min(1000, 50 * 2 ** attempt) * (1 - Math.random() / 2));

/**
 * Repeats a request while AWS throttles it. A throttled request had no effect, so this is safe for conditional writes, unlike the SDK's
 * retries, which also repeat a request whose response was lost.
 *
 * @throws the last throttling error when the time is up, and any other error at once.
 */
export async function retryThrottled<T>(send: () => Promise<T>, { clock, withinMs }: ThrottleRetry): Promise<T> {
  const deadline = clock.now() + withinMs;
  for (let attempt = 1; ; attempt += 1) {
    try {
      return await send();
    } catch (error) {
      const pause = backoffMs(attempt);
      if (!isThrottled(error) || clock.now() + pause > deadline) throw error;
      await clock.sleep(pause);
      // Lambda may have frozen the process during the pause.
      if (clock.now() > deadline) throw error;
    }
  }
}
