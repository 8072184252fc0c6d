import { debounceSeconds, type IssueItem } from '../../store/dashboard/issue-item.ts';

/** GitHub allows an App 500 content writes per hour. After this many, updates slow down for the rest of the hour. */
const slowAfterWrites = 300;
const slowSeconds = 20;
const hourMs = 3_600_000;

/** The earliest time for the next issue update, epoch ms. */
export function nextWriteAt({ wroteAt, hour, writes = 0 }: IssueItem, now: number): number {
  if (wroteAt === undefined) return now;
  const slow = hour === hourOf(now) && writes >= slowAfterWrites;
  return wroteAt + (slow ? slowSeconds : debounceSeconds) * 1000;
}

export function countIssueWrite(
  { hour, writes = 0 }: IssueItem,
  now: number,
): Pick<IssueItem, 'wroteAt' | 'hour' | 'writes'> {
  return { wroteAt: now, hour: hourOf(now), writes: hour === hourOf(now) ? writes + 1 : 1 };
}

const hourOf = (now: number): number => Math.floor(now / hourMs);
