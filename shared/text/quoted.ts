import { escapeInvisible } from './invisible.ts';

/** Quotes a name for a message, truncating it and escaping invisible characters. Never use this for values. */
export function quoted(name: string): string {
  const cut = name.length > 80 ? `${name.slice(0, 79)}…` : name;
  return foreignText(`\`${escapeInvisible(cut.toWellFormed())}\``);
}

/** Formats names as "`a`, `b` and `c`". A long list ends with the number omitted. */
export function listed(names: readonly string[], conjunction: 'and' | 'or' = 'and', most = 20): string {
  const shown = names.slice(0, most).map(quoted);
  if (names.length > most) return `${shown.join(', ')} ${conjunction} ${names.length - most} more`;
  if (shown.length < 2) return shown.join('');
  return `${shown.slice(0, -1).join(', ')} ${conjunction} ${shown.at(-1)}`;
}

/** Names a plan's lines, as "line `a`" or "lines `a` and `b`". */
export const listedLines = (ids: readonly string[], most?: number): string =>
  `${ids.length === 1 ? 'line' : 'lines'} ${listed(ids, 'and', most)}`;

/** Names a YAML value's type for an error message. */
export function describeType(value: unknown): string {
  if (value === undefined || value === null) return 'nothing';
  if (Array.isArray(value)) return 'a list';
  if (typeof value === 'string') return 'text';
  if (typeof value === 'number') return 'a number';
  if (typeof value === 'boolean') return 'true or false';
  return 'a map';
}

export const capitalize = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1);

/**
 * Prepares text from a provider or a tool for use in a message. Readers and renderers take a `lockkeeper` command in backticks for our own
 * advice, and complete it with the run's flags. Text that has one loses its backticks.
 */
export const foreignText = (text: string): string =>
  /`\s*\/?lockkeeper\s/i.test(text) ? text.replaceAll('`', "'") : text;
