/**
 * The longest that a tool runs under a role, ms. STS grants a chained role one hour and the job cannot renew it, so this leaves ten minutes for the
 * interrupted tool to save its state and release its lock.
 */
export const roleTimeLimitMs = 50 * 60_000;

/** A job's time limit, capped if it runs under a role. */
export function limitUnderRole(
  role: string | undefined,
  timeLimitMs: number,
): { readonly timeLimitMs: number; readonly roleLimited: boolean } {
  const roleLimited = role !== undefined && timeLimitMs >= roleTimeLimitMs;
  return { timeLimitMs: roleLimited ? roleTimeLimitMs : timeLimitMs, roleLimited };
}
