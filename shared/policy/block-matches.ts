import { isPlainMap } from '../errors/quoted.ts';

/** Deep partial match. Maps may have extra keys, lists must match item by item, and scalars must be equal. */
export function blockMatches(value: unknown, expected: unknown): boolean {
  if (Array.isArray(expected))
    return Array.isArray(value) && value.length === expected.length && expected.every((item, index) => blockMatches(value[index], item));
  // An unquoted `project: 123` is text in the plan, and a number here.
  if (typeof expected === 'number' && typeof value === 'string') return value === String(expected);
  if (!isPlainMap(expected)) return Object.is(value, expected);
  return isPlainMap(value) && Object.entries(expected).every(([key, inside]) => Object.hasOwn(value, key) && blockMatches(value[key], inside));
}
