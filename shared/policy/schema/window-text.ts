/** Parses the text of a release window: days, times or both, as in `Mon,Wed-Fri 09:00-12:00,22:00-02:00`. */

import type { ReleaseWindow, WeeklySpan } from '../../model/config/release-window.ts';
import { codePointName } from '../../text/invisible.ts';
import { quoted } from '../../text/quoted.ts';
import { dayMinutes, weekdays } from '../../time/wall-clock.ts';

interface Mistake {
  readonly mistake: string;
}

interface WindowContent {
  readonly allow?: string | undefined;
  readonly deny?: string | undefined;
  readonly zone: string;
}

const shape = /^(?<days>[a-z]+(?:[,-][a-z]+)*)?(?:(?:^| )(?<times>\d[\d:,-]*))?$/i;
const timeRange = /^(\d?\d):([0-5]\d)-(\d?\d):([0-5]\d)$/;

/** Converts a validated entry of `windows`. */
export function releaseWindowOf({ allow, deny, zone }: WindowContent): ReleaseWindow {
  const text = (allow ?? deny ?? '').trim().replace(/\s+/g, ' ');
  const parsed = parseWindowText(text);
  return { effect: allow === undefined ? 'deny' : 'allow', text, zone, spans: 'spans' in parsed ? parsed.spans : [] };
}

/** A range that passes midnight belongs to the day on which it starts. */
export function parseWindowText(text: string): { readonly spans: readonly WeeklySpan[] } | Mistake {
  const compact = text
    .normalize('NFKC')
    .replace(/[\p{Pd}\u2212]/gu, '-')
    .trim()
    .replace(/\s+/g, ' ')
    .replace(/ ?([,-]) ?/g, '$1');
  const { days, times } = shape.exec(compact)?.groups ?? {};
  if (!days && !times) return { mistake: whyUnreadable(compact) };
  const spans: WeeklySpan[] = [];
  for (const dayRange of (days ?? 'Mon-Sun').split(',').map(parseDays)) {
    if ('mistake' in dayRange) return dayRange;
    for (const time of (times ?? '00:00-24:00').split(',').map(parseTimes)) {
      if ('mistake' in time) return time;
      spans.push(...dayRange.map((day) => ({ start: day * dayMinutes + time.start, length: time.length })));
    }
  }
  return { spans };
}

function whyUnreadable(text: string): string {
  const form = 'write days, times or both, as in `Mon-Thu 09:00-16:00`';
  const [odd] = /[^ -~]/u.exec(text) ?? [];
  if (odd !== undefined) return `the text has the character ${codePointName(odd)}: ${form}`;
  if (/\d ?[ap]\.?m\b/i.test(text)) return 'times use the 24-hour clock, without am or pm: write `17:00` for 5 pm';
  if (/\d (?:[A-Z]{2,5}|\w+\/\w+)$/.test(text)) return `the time zone belongs under \`zone\`: ${form}`;
  if (/\d-[a-z]/i.test(text)) return 'a range cannot end on a named day: write an entry for each part';
  return /\d[,;] ?[a-z]/i.test(text) ? 'days with different times need an entry each' : form;
}

/** Days since Monday. A range may pass Sunday. */
function parseDays(range: string): number[] | Mistake {
  const ends = range.split('-').map(dayOf);
  const [first = -1, last = first] = ends;
  if (ends.length > 2 || ends.includes(-1))
    return { mistake: `${quoted(range)} is not a day or a range of days: write \`Mon\` to \`Sun\`, as in \`Fri-Mon\`` };
  return Array.from({ length: ((last - first + 7) % 7) + 1 }, (_, passed) => (first + passed) % 7);
}

const dayOf = (name: string): number =>
  weekdays.findIndex((day) => [day, day.slice(0, 3)].some((known) => known.toLowerCase() === name.toLowerCase()));

function parseTimes(range: string): WeeklySpan | Mistake {
  const [, fromHour, fromMinute, toHour, toMinute] = timeRange.exec(range) ?? [];
  const [start, end] = [Number(fromHour) * 60 + Number(fromMinute), Number(toHour) * 60 + Number(toMinute)];
  if (!(start < dayMinutes && end <= dayMinutes))
    return { mistake: `${quoted(range)} is not a range of times from 00:00 to 24:00, as in \`09:00-16:00\`` };
  if (start === end) return { mistake: `${quoted(range)} is empty: for a whole day, write \`00:00-24:00\`` };
  return { start, length: end > start ? end - start : end - start + dayMinutes };
}
