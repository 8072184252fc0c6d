/**
 * The longest that a tool runs under a role, ms. STS grants a chained role one hour and the job cannot renew it, so this leaves ten minutes for the
 * interrupted tool to save its state and release its lock.
 */
export const roleTimeLimitMs = 50 * 60_000;
