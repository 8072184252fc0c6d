/** The only way for domain code to read the time or wait. */
export interface Clock {
  /** Local time in epoch milliseconds. May be off by up to the configured clock skew. */
  now(): number;
  /** Resolves after `ms` milliseconds. Only the HTTP client waits, two seconds at most. */
  sleep(ms: number): Promise<void>;
}
