import { z } from 'zod';
import { LockkeeperError } from '../errors/error.ts';
import { durationMs, durationPattern } from '../policy/duration.ts';

/** A change that should last longer belongs in the plan file. */
const longestAccepted = 90;

const day = z.iso.date();
const moment = z.iso.datetime({ offset: true });

/**
 * Parses a date (midnight UTC), a timestamp with an offset, or a duration from `now` (epoch ms).
 * @returns an ISO 8601 time in UTC.
 * @throws LockkeeperError USAGE if it is malformed, in the past, or more than `maxDays` ahead.
 */
export function untilOf(written: string, now: number, longestDays = longestAccepted): string {
  const usage = (message: string) => refused(message, longestDays);
  const at = momentOf(written, now);
  if (at === undefined) throw usage(`${JSON.stringify(written)} is not a valid date or duration.`);
  if (at <= now) throw usage(`${JSON.stringify(written)} is in the past.`);
  if (at > now + durationMs(`${longestDays}d`)) throw usage(`${JSON.stringify(written)} is more than ${longestDays} days away.`);
  return new Date(at).toISOString();
}

function momentOf(written: string, now: number): number | undefined {
  if (durationPattern.test(written)) return now + durationMs(written);
  if (day.safeParse(written).success) return Date.parse(`${written}T00:00:00.000Z`);
  return moment.safeParse(written).success ? Date.parse(written) : undefined;
}

const refused = (message: string, longestDays: number): LockkeeperError =>
  new LockkeeperError({
    code: 'USAGE',
    message,
    hint: `Use a date (2027-01-31), a timestamp (2027-01-31T18:00:00Z) or a duration (7d, 12h, 30m), at most ${longestDays} days from now.`,
  });
