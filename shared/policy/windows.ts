/**
 * When release windows are open. A window follows its zone's wall clock, so the minutes that daylight saving skips
 * never happen, and those that it repeats count twice.
 */

import type { Policy } from '../model/config/policy.ts';
import type { ReleaseWindow, WindowsByEnvironment } from '../model/config/release-window.ts';
import { dayMinutes, minuteMs, minuteOfWeek, utcOffset, weekMinutes } from '../time/wall-clock.ts';
import { environmentPolicy } from './policy.ts';

/** A weekly window opens within two weeks, even if daylight saving skips it once. */
const longestClosureMs = 15 * dayMinutes * minuteMs;

/** Zones shift against each other during a year. The year is fixed, so that a policy's errors and warnings do not depend on the date. */
export const everyWeek: readonly number[] = Array.from({ length: 52 }, (_, week) => Date.UTC(2026, 0, 1 + 7 * week));

/** The windows of those environments that have any. */
export function windowsOf(policy: Policy, environments: readonly string[]): WindowsByEnvironment | undefined {
  const found = [...new Set(environments)].flatMap((environment) => {
    const { windows } = environmentPolicy(policy, environment);
    return windows ? [[environment, windows] as const] : [];
  });
  return found.length > 0 ? Object.fromEntries(found) : undefined;
}

/** Deny beats allow. Without an `allow` entry, every time that is not denied is open. */
export function isOpen(windows: readonly ReleaseWindow[], at: number): boolean {
  const { allow, deny } = Object.groupBy(windows, ({ effect }) => effect);
  const applies = (window: ReleaseWindow): boolean => covers(window, at);
  // mutation-point: window.deny-wins
  return !deny?.some(applies) && (allow?.some(applies) ?? true);
}

export function covers({ zone, spans }: ReleaseWindow, at: number): boolean {
  const minute = minuteOfWeek(zone, at);
  return spans.some(({ start, length }) => minutesBetween(start, minute) < length);
}

/**
 * The first time from `from` on at which all the sets are open. Undefined if there is none within {@link
 * longestClosureMs}.
 */
export function nextOpening(sets: readonly (readonly ReleaseWindow[])[], from: number): number | undefined {
  for (let at = from; at <= from + longestClosureMs; at = nextChange(sets.flat(), at))
    if (sets.every((windows) => isOpen(windows, at))) return at;
  return undefined;
}

/** A later minute, no later than the next edge of a window or the next change of a zone's offset. */
function nextChange(windows: readonly ReleaseWindow[], after: number): number {
  const at = Math.floor(after / minuteMs) * minuteMs;
  let minutes = dayMinutes;
  for (const { zone, spans } of windows) {
    const minute = minuteOfWeek(zone, at);
    for (const edge of spans.flatMap(({ start, length }) => [start, start + length]))
      minutes = Math.min(minutes, minutesBetween(minute, edge) || weekMinutes);
  }
  for (const { zone } of windows)
    while (minutes > 1 && utcOffset(zone, at + minutes * minuteMs) !== utcOffset(zone, at))
      minutes = Math.ceil(minutes / 2);
  return at + minutes * minuteMs;
}

/** Forward from one minute of the week to another. */
const minutesBetween = (from: number, to: number): number => (to - from + weekMinutes) % weekMinutes;
