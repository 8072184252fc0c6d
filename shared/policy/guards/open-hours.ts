/** What an environment's windows add up to in a week. */

import type { ReleaseWindow, WeeklySpan } from '../../model/config/release-window.ts';
import { dayMinutes, utcOffset, weekdays, weekMinutes } from '../../time/wall-clock.ts';
import { everyWeek } from '../windows.ts';

/** Minutes ahead of UTC, by zone. */
export type Offsets = ReadonlyMap<string, number>;

export interface OpenHours {
  /** That of the first `allow` entry, or else of the first entry. */
  readonly zone: string;
  /** In the syntax of a window. A range ends at midnight at the latest. */
  readonly open: readonly string[];
  readonly hoursPerWeek: number;
  /** The times differ in other seasons, because the entries' zones change their clocks differently. */
  readonly seasonal: boolean;
}

const inWeek = (minute: number): number => ((minute % weekMinutes) + weekMinutes) % weekMinutes;

const mainZone = (windows: readonly ReleaseWindow[]): string =>
  (windows.find(({ effect }) => effect === 'allow') ?? windows[0])?.zone ?? 'UTC';

/** Each zone's distance from the main one. */
function offsetsAt(windows: readonly ReleaseWindow[], at: number): Offsets {
  const base = utcOffset(mainZone(windows), at);
  return new Map([...new Set(windows.map(({ zone }) => zone))].map((zone) => [zone, utcOffset(zone, at) - base]));
}

/** The distinct offsets between the windows' time zones that daylight saving causes over a year. */
export function seasonsOf(windows: readonly ReleaseWindow[]): Offsets[] {
  if (windows.every(({ zone }) => zone === mainZone(windows))) return [new Map()];
  const all = everyWeek.map((at) => offsetsAt(windows, at));
  return [...new Map(all.map((offsets) => [[...offsets.values()].join(), offsets])).values()];
}

/** The open parts of the week on the main zone's clock, in order. */
export function openSpans(windows: readonly ReleaseWindow[], offsets: Offsets): WeeklySpan[] {
  const open = new Uint8Array(weekMinutes).fill(windows.some(({ effect }) => effect === 'allow') ? 0 : 1);
  for (const effect of ['allow', 'deny'])
    for (const { zone, spans } of windows.filter((window) => window.effect === effect))
      for (const span of spans) {
        const [start, value] = [inWeek(span.start - (offsets.get(zone) ?? 0)), effect === 'allow' ? 1 : 0];
        open.fill(value, start, start + span.length).fill(value, 0, Math.max(0, start + span.length - weekMinutes));
      }
  const found: WeeklySpan[] = [];
  for (let start = open.indexOf(1); start >= 0;) {
    const end = open.indexOf(0, start);
    found.push({ start, length: (end < 0 ? weekMinutes : end) - start });
    start = end < 0 ? -1 : open.indexOf(1, end);
  }
  return found;
}

export const clockText = (minutes: number): string =>
  [Math.floor(minutes / 60), minutes % 60].map((part) => String(part).padStart(2, '0')).join(':');

export const dayName = (day: number): string => weekdays[day]?.slice(0, 3) ?? '';

/** The week's open hours with the zones' offsets at `now`. */
export function openHours(windows: readonly ReleaseWindow[], now: number): OpenHours {
  const spans = openSpans(windows, offsetsAt(windows, now));
  const minutes = spans.reduce((sum, { length }) => sum + length, 0);
  return {
    zone: mainZone(windows),
    open: spansText(spans),
    hoursPerWeek: Math.round((minutes / 60) * 100) / 100,
    seasonal: seasonsOf(windows).some(
      (offsets) => JSON.stringify(openSpans(windows, offsets)) !== JSON.stringify(spans),
    ),
  };
}

/** Joins consecutive days that have the same times. */
function spansText(spans: readonly WeeklySpan[]): string[] {
  const times = weekdays.map((_, day) =>
    spans
      .map(({ start, length }) =>
        [start, start + length].map((at) => Math.min(Math.max(at - day * dayMinutes, 0), dayMinutes)),
      )
      .flatMap((ends) => (ends[0] === ends[1] ? [] : [ends.map(clockText).join('-')]))
      .join(','),
  );
  return times.flatMap((text, first) => {
    if (text === '' || times[first - 1] === text) return [];
    const last = [...times, ''].findIndex((other, day) => day > first && other !== text) - 1;
    return [`${dayName(first)}${last > first ? `-${dayName(last)}` : ''} ${text}`];
  });
}
