import { LockkeeperError } from '../errors/error.ts';
import type { Item } from '../ports/table.ts';

/**
 * Throws for an unreadable item, so that it is never mistaken for a missing one.
 * @param what names the item in the error.
 * @param newest the newest supported format. An item without `format` has format 1.
 * @throws LockkeeperError RECEIPT_VERSION for a newer format; RECEIPT_CORRUPT for an invalid item.
 */
export function assertReadableItem(item: Item, what: string, newest: number, isValid: (item: Item) => boolean): void {
  const format = item['format'] ?? 1;
  if (typeof format === 'number' && format > newest) {
    throw new LockkeeperError({
      code: 'RECEIPT_VERSION',
      message: `${what} has format ${format}; this version reads format ${newest}.`,
    });
  }
  if (typeof format !== 'number' || format < 1 || !isValid(item)) {
    throw new LockkeeperError({
      code: 'RECEIPT_CORRUPT',
      message: `${what} is damaged: required fields are missing or invalid.`,
    });
  }
}

export const isText = (value: unknown): value is string => typeof value === 'string' && value !== '';
export const isNumber = (value: unknown): value is number => typeof value === 'number' && Number.isFinite(value);
export const isRecord = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);
