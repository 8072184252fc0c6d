/** Finds windows that open or close at other times than their text suggests, and entries without effect. */

import type { ReleaseWindow, WeeklySpan } from '../../model/config/release-window.ts';
import { quoted } from '../../text/quoted.ts';
import { dayMinutes, weekMinutes } from '../../time/wall-clock.ts';
import type { GuardWarning } from './guard-warning.ts';
import { clockText, dayName, type Offsets, openSpans, seasonsOf } from './open-hours.ts';

/** Why a window does not do what it seems to, and the likely fix. */
interface Mistake {
  readonly why: string;
  readonly fix: string;
}

const noon = dayMinutes / 2;

export function windowWarnings(environment: string, windows: readonly ReleaseWindow[]): GuardWarning[] {
  const seasons = seasonsOf(windows);
  const idle = idleEntries(windows, seasons);
  return windows.flatMap((window, at) => {
    const mistake =
      twelveHourClock(window) ??
      smallHours(window) ??
      invertedOffset(window) ??
      lastMinuteOpen(window, windows, seasons) ??
      (idle.has(at) ? withoutEffect(window, windows, seasons) : undefined);
    if (!mistake) return [];
    const message = `window ${quoted(`${window.effect}: ${window.text}`)} of ${environment} ${mistake.why}.`;
    return [{ path: ['windows', at, window.effect], message, hint: mistake.fix }];
  });
}

/** The entry's ranges of a day, as written. */
const rangesOf = ({ spans }: ReleaseWindow): WeeklySpan[] => [
  ...new Map(
    spans.map(({ start, length }) => [`${start % dayMinutes} ${length}`, { start: start % dayMinutes, length }]),
  ).values(),
];

const rangeText = (start: number, end: number): string => `${clockText(start)}-${clockText(end)}`;

function twelveHourClock(window: ReleaseWindow): Mistake | undefined {
  const ranges = rangesOf(window);
  for (const [at, { start, length }] of ranges.entries()) {
    const end = start + length - dayMinutes;
    // Read as an afternoon, the end would follow the start.
    if (end >= 60 && length > noon && start < noon + (window.effect === 'allow' ? 180 : 60))
      return {
        why: `passes midnight: it lasts ${Math.round(length / 6) / 10} hours, from ${clockText(start)} until ${clockText(end)} on the next day`,
        fix: `Times use the 24-hour clock: write ${quoted(rangeText(start, end + noon))}. If you mean the night, end this entry at 24:00 and add another.`,
      };
    const before = ranges[at - 1];
    const fitsAfter = before !== undefined && before.start > start && before.start + before.length <= start + noon;
    if (fitsAfter && start >= 60 && start + length < noon)
      return {
        why: `has ${rangeText(start, start + length)} in the morning, before the range that it follows`,
        fix: `Times use the 24-hour clock: write ${quoted(rangeText(start + noon, start + length + noon))}. If you mean the morning, put it first.`,
      };
  }
  return undefined;
}

/** Somebody who uses the 24-hour clock writes the small hours with a zero. */
function smallHours({ text }: ReleaseWindow): Mistake | undefined {
  const [, from, start, to, end] = /(?<![\d:])([1-6])(:\d\d) ?\p{Pd} ?([1-9])(:\d\d)/u.exec(text) ?? [];
  if (!from || Number(to) < Number(from)) return undefined;
  const [afternoon, night] = [12, 0].map((added) =>
    quoted(
      [
        [from, start],
        [to, end],
      ]
        .map(([hour, minutes]) => `${String(Number(hour) + added).padStart(2, '0')}${minutes}`)
        .join('-'),
    ),
  );
  return {
    why: 'starts in the early morning',
    fix: `Times use the 24-hour clock: write ${afternoon} for the afternoon, or ${night} if you mean the morning.`,
  };
}

function invertedOffset({ zone }: ReleaseWindow): Mistake | undefined {
  const [, sign, hours] = /^Etc\/GMT([+-])([1-9]\d?)$/i.exec(zone) ?? [];
  if (!sign) return undefined;
  return {
    why: `is in ${zone}, which is UTC${sign === '+' ? '-' : '+'}${hours} and has no daylight saving`,
    fix: 'Name the zone by its city, as in `Europe/Berlin`.',
  };
}

/** A waiting run starts within seconds of an opening, so one minute is enough for it. */
function lastMinuteOpen(
  { effect, zone, spans }: ReleaseWindow,
  windows: readonly ReleaseWindow[],
  [offsets = new Map()]: readonly Offsets[],
): Mistake | undefined {
  const open = effect === 'deny' ? openSpans(windows, offsets) : [];
  const gaps = open.filter(({ start, length }) => length === 1 && (start < weekMinutes - 1 || open[0]?.start !== 0));
  const end = spans
    .map(({ start, length }) => (start + length) % weekMinutes)
    .find((minute) =>
      gaps.some(({ start }) => (start + (offsets.get(zone) ?? 0) + weekMinutes) % weekMinutes === minute),
    );
  if (end === undefined) return undefined;
  const time = end % dayMinutes;
  return {
    why: `leaves one minute open on ${dayName(Math.floor(end / dayMinutes))} at ${clockText(time)}, in which waiting runs start`,
    fix: `A range does not include its end: write ${quoted(clockText(time + 1))}.`,
  };
}

const opensAlike = (
  first: readonly ReleaseWindow[],
  second: readonly ReleaseWindow[],
  seasons: readonly Offsets[],
): boolean =>
  seasons.every((offsets) => JSON.stringify(openSpans(first, offsets)) === JSON.stringify(openSpans(second, offsets)));

/** Indexes of the entries that can be removed without changing the open hours. Of two duplicates, the first is kept. */
function idleEntries(windows: readonly ReleaseWindow[], seasons: readonly Offsets[]): Set<number> {
  const idle = new Set<number>();
  const isOnlyAllow = (at: number): boolean =>
    windows.length > 1 && windows.every(({ effect }, other) => (effect === 'allow') === (other === at));
  for (const at of [...windows.keys()].reverse()) {
    const rest = windows.filter((_, other) => other !== at && !idle.has(other));
    // `allow` for the whole week, followed by exceptions, is a clear way to write a policy.
    if (!isOnlyAllow(at) && opensAlike(windows, rest, seasons)) idle.add(at);
  }
  return idle;
}

function withoutEffect(window: ReleaseWindow, windows: readonly ReleaseWindow[], seasons: readonly Offsets[]): Mistake {
  const allows = windows.filter(({ effect }) => effect === 'allow');
  const inZones = windows.some(({ zone }) => zone !== window.zone) ? ' The entries are in different zones.' : '';
  const fix = `Correct its days or times, or remove it.${inZones}`;
  if (window.effect === 'deny')
    return opensAlike(allows, [...allows, window], seasons)
      ? { why: 'has no effect: it overlaps no `allow` entry', fix }
      : { why: 'has no effect: other entries deny all that it does', fix };
  if (windows.length === 1) return { why: 'has no effect: it covers the whole week', fix };
  const alone = [window, ...windows.filter(({ effect }) => effect === 'deny')];
  return seasons.every((offsets) => openSpans(alone, offsets).length === 0)
    ? {
        why: 'has no effect: all of it is denied, and `deny` beats `allow`',
        fix: 'Deny less time, or remove this entry.',
      }
    : { why: 'has no effect: other entries allow all that it does', fix };
}
