/** Remembers the text of the numbers that parsing has rounded, so that a caller can use or refuse them. */

import { orUndefined } from '../errors/error.ts';
import { tryParseJson } from './json-value.ts';

const texts = new WeakMap<object, Map<string, string>>();

const digitsOf = (text: string): string => text.replace(/e.*|\D/gi, '').replace(/^0+|0+$/g, '');

/** A server that keeps 64-bit floats prints up to 17 digits, and loses nothing. */
function isRounded(value: number, text: string): boolean {
  if (Math.abs(value) > Number.MAX_SAFE_INTEGER) return true;
  return ![String(value), value.toPrecision(17)].map(digitsOf).includes(digitsOf(text));
}

function note(this: object, name: string, value: unknown, context?: { readonly source: string }): unknown {
  if (typeof value === 'number' && context && isRounded(value, context.source))
    texts.set(this, (texts.get(this) ?? new Map()).set(name, context.source));
  return value;
}

/** Like {@link tryParseJson}. A reviver is slow, so only a text with a long number gets one. */
export const parseNotingRounded = (text: string): unknown =>
  /[:,[]\s*-?[\d.]{16}/.test(text) ? orUndefined(() => JSON.parse(text, note)) : tryParseJson(text);

/** The text of a member that was rounded. @param holder a map or list as it was parsed, not a copy. */
export const roundedTextOf = (holder: unknown, name: string): string | undefined =>
  texts.get(holder as object)?.get(name);
