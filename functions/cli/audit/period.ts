import { usageError } from '../../../shared/errors/error.ts';
import { parseTime } from '../../../shared/store/overrides/override.ts';
import type { Invocation } from '../model/input.ts';

/** From `since` up to, but not including, `until`. Epoch ms; an open end is infinite. */
export interface Period {
  readonly since: number;
  readonly until: number;
}

export const isWithin = ({ since, until }: Period, at: number): boolean => since <= at && at < until;

/**
 * Each bound is a date (midnight UTC), a timestamp with an offset, or a duration before `now`.
 * @throws LockkeeperError USAGE
 */
export function parsePeriod({ since, until }: Pick<Invocation, 'since' | 'until'>, now: number): Period {
  const period = {
    since: since === undefined ? Number.NEGATIVE_INFINITY : parseBound('--since', since, now),
    until: until === undefined ? Number.POSITIVE_INFINITY : parseBound('--until', until, now),
  };
  if (period.since < period.until) return period;
  throw usageError(
    'The period is empty: --until must be later than --since.',
    'The period ends before --until. For one day, use --since 2027-01-31 --until 2027-02-01.',
  );
}

function parseBound(flag: string, text: string, now: number): number {
  const at = parseTime(text, (duration) => now - duration);
  if (at !== undefined) return at;
  throw usageError(
    `${flag} ${JSON.stringify(text)} is not a valid date, timestamp or duration.`,
    'Use a date (2027-01-31), a timestamp with its offset (2027-01-31T18:00:00+01:00) or a time ago (30d, 12h, 30m).',
  );
}
