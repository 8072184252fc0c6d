import { holdsSensitive, isSensitiveKey } from './sensitive-key.ts';

export const sensitivePlaceholder = '(sensitive)';

/** Copies a value, replacing sensitive keys' values and whole strings that contain secrets. The caller must have checked the nesting depth. */
export function withoutSensitive(value: unknown): unknown {
  if (typeof value === 'string') return holdsSensitive(value) ? sensitivePlaceholder : value;
  if (Array.isArray(value)) return value.map(withoutSensitive);
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([key, child]) => [key, isSensitiveKey(key) ? sensitivePlaceholder : withoutSensitive(child)]));
}
