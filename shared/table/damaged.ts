import { codedError, LockkeeperError } from '../errors/error.ts';
import type { Item } from '../ports/table.ts';

/** Refuses a record that a newer version wrote. @param newest the newest format that this version reads. */
export function rejectNewerFormat(what: string, format: unknown, newest: number): void {
  if (!(Number(format) > newest)) return;
  const message = `${what} has format ${String(format)}; this version reads format ${newest}.`;
  throw new LockkeeperError({ code: 'RECEIPT_VERSION', message });
}

/**
 * Throws for an unreadable item, so that it is never mistaken for a missing one.
 * @param what names the item in the error.
 * @param newest the newest supported format. An item without `format` has format 1.
 * @param hint the way out, if it is not `recover`.
 * @throws LockkeeperError RECEIPT_VERSION for a newer format; RECEIPT_CORRUPT for an invalid item.
 */
export function assertReadableItem(
  item: Item,
  what: string,
  newest: number,
  isValid: (item: Item) => boolean,
  hint?: string,
): void {
  const format = item['format'] ?? 1;
  if (typeof format === 'number') rejectNewerFormat(what, format, newest);
  if (typeof format !== 'number' || format < 1 || !isValid(item)) {
    throw codedError('RECEIPT_CORRUPT', `${what} is damaged: required fields are missing or invalid.`, hint);
  }
}

export const isText = (value: unknown): value is string => typeof value === 'string' && value !== '';
export const isNumber = (value: unknown): value is number => typeof value === 'number' && Number.isFinite(value);
