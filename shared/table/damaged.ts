import { type Advice, advised } from '../errors/advice.ts';
import { hasCode, LockkeeperError, type Problem } from '../errors/error.ts';
import { absent, type Condition, equal, type Item, present } from '../ports/table.ts';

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
 * @param advice the way out, if it is not `recover`.
 * @throws LockkeeperError RECEIPT_VERSION for a newer format; RECEIPT_CORRUPT for an invalid item.
 */
export function assertReadableItem(
  item: Item,
  what: string,
  newest: number,
  isValid: (item: Item) => boolean,
  advice?: Advice,
): void {
  const format = item['format'] ?? 1;
  if (typeof format === 'number') rejectNewerFormat(what, format, newest);
  if (typeof format !== 'number' || format < 1 || !isValid(item)) {
    const [, scope] = /^SCOPE#(.*)/s.exec(item.pk) ?? [];
    throw new LockkeeperError({ ...damagedProblem(what, advice), ...(scope !== undefined && { details: { scope } }) });
  }
}

export const damagedProblem = (what: string, advice: Advice = []): Problem & { readonly details?: never } => ({
  code: 'RECEIPT_CORRUPT',
  message: `${what} is damaged: required fields are missing or invalid.`,
  ...advised(...advice),
});

/** For a reader that can do without a damaged item. An item of a newer format still throws. */
export function unlessDamaged<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch (error) {
    if (hasCode(error, 'RECEIPT_CORRUPT')) return undefined;
    throw error;
  }
}

/** Holds while the item is as it was read. A damaged one may have no `writeId` to compare. */
export function unchangedSince(before: Item | undefined): Condition {
  if (!before) return absent;
  return typeof before['writeId'] === 'string' ? equal('writeId', before['writeId']) : present;
}

export const isText = (value: unknown): value is string => typeof value === 'string' && value !== '';
export const isNumber = (value: unknown): value is number => typeof value === 'number' && Number.isFinite(value);
