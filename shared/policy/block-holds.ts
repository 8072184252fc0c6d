import { isPlainMap } from '../errors/quoted.ts';

/** Deep partial match. Maps may have extra keys, lists must match item by item, and scalars must be equal. */
export function blockHolds(value: unknown, asked: unknown): boolean {
  if (Array.isArray(asked)) return Array.isArray(value) && value.length === asked.length && asked.every((item, index) => blockHolds(value[index], item));
  // An unquoted `project: 123` is text in the plan, and a number here.
  if (typeof asked === 'number' && typeof value === 'string') return value === String(asked);
  if (!isPlainMap(asked)) return Object.is(value, asked);
  return isPlainMap(value) && Object.entries(asked).every(([key, inside]) => Object.hasOwn(value, key) && blockHolds(value[key], inside));
}
