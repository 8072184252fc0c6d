import { isPlainMap } from '../../json/json-value.ts';
import type { FailureNoticeSettings } from '../../model/scan/failure-streak.ts';
import type { Repository } from '../../ports/code-host.ts';
import type { Item } from '../../ports/table.ts';
import { assertReadableItem, isNumber, isText } from '../../table/damaged.ts';
import { isoTime } from '../../time/timestamps.ts';

/**
 * An environment's scan schedule, stored as `ENV#<repository>#<environment>` / `SCAN` while scans are enabled. The item's `status` and `since`
 * attributes put it in the `due` index.
 */
export interface ScanSchedule {
  readonly repository: Repository;
  readonly environment: string;
  /** Scan interval from the most recently read policy. */
  readonly scheduleMs: number;
  /** From the same policy, for when the next one cannot be read. */
  readonly failureNotice?: FailureNoticeSettings;
  /** Time of the next scan (ISO 8601). Part of the scan's run id. */
  readonly next: string;
  /** When scans were enabled (ISO 8601). */
  readonly began: string;
  /** Plans included in the most recent scheduled scan. */
  readonly plans: readonly string[];
  /** Last completion time by plan (ISO 8601). */
  readonly ended: Readonly<Record<string, string>>;
  readonly version: string;
}

/** The partition of the `due` index that these items are in. */
export const scanStatus = 'scan';

const endedPrefix = 'ended_';
/** Each plan has its own completion attribute, so concurrent writes do not conflict. */
export const endedAttribute = (plan: string): string => `${endedPrefix}${plan}`;

/** @throws LockkeeperError RECEIPT_VERSION, RECEIPT_CORRUPT. */
export function parseScanSchedule(item: Item): ScanSchedule {
  assertReadableItem(
    item,
    `Item ${item.pk} ${item.sk}`,
    1,
    ({ repository, environment, scheduleMs, next, version }) =>
      isPlainMap(repository) && isText(environment) && isNumber(scheduleMs) && isText(next) && isText(version),
  );
  const ended = Object.entries(item).filter(([name]) => name.startsWith(endedPrefix));
  const { repository, environment, scheduleMs, next, began, plans, failureNotice, version } =
    item as unknown as ScanSchedule;
  return {
    repository,
    environment,
    scheduleMs,
    ...(failureNotice && { failureNotice }),
    next,
    began,
    plans: plans ?? [],
    ended: Object.fromEntries(ended.map(([name, at]) => [name.slice(endedPrefix.length), String(at)])),
    version,
  };
}

/** Returns the latest slot at or before `until`. Missed slots are skipped. */
export function slotAt({ next, scheduleMs }: Pick<ScanSchedule, 'next' | 'scheduleMs'>, until: number): string {
  const missed = Math.max(0, Math.floor((until - Date.parse(next)) / scheduleMs));
  return isoTime(Date.parse(next) + missed * scheduleMs);
}

/** Intervals without a completed scan before the schedule counts as overdue. */
const maxMissedScans = 3;

export function isOverdue({ plans, ended, began, scheduleMs }: ScanSchedule, now: number): boolean {
  const last = plans.length === 0 ? [began] : plans.map((plan) => ended[plan] ?? began);
  return last.some((at) => now - Date.parse(at) > maxMissedScans * scheduleMs);
}
