/** Conversions of times. A number is epoch milliseconds unless its name says seconds; a string is ISO 8601 in UTC. */

export const isoTime = (at: number | string): string => new Date(at).toISOString();

export const isoNow = (clock: { now(): number }): string => isoTime(clock.now());

/** Whole seconds, rounded down, as DynamoDB's TTL and most APIs count them. */
export const epochSeconds = (at: number): number => Math.floor(at / 1000);

export const startOfSecond = (at: number): number => epochSeconds(at) * 1000;

/** Rounded up, so that a wait of this length does not end early. */
export const secondsUntil = (at: number, now: number): number => Math.ceil((at - now) / 1000);

/** Formats a time as `2026-01-06 09:00 UTC`. */
export const formatUtc = (at: string | number): string =>
  `${(typeof at === 'string' ? at : isoTime(at)).slice(0, 16).replace('T', ' ')} UTC`;
