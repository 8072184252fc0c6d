/**
 * Escapes untrusted text for GitHub Markdown. Ids, values and provider messages can contain mentions, links, HTML, markers, table bars, fences
 * or bidi overrides.
 * GitHub parses CommonMark, then links mentions, issue numbers and emoji in the result. Entities stop only the first pass; the second needs a
 * zero-width space. Nothing is linked inside code. See CommonMark 0.31 sections 2.5 and 4.6, and GFM section 6.9.
 */

import { maskUrlPasswords } from '../../redact/url-passwords.ts';
import { replaceInvisible } from '../../text/invisible.ts';

const ZERO_WIDTH_SPACE = '\u200B';

/** Length limits in UTF-16 units. */
const MAX_TEXT_LENGTH = 1000;
const MAX_CODE_LENGTH = 200;

/**
 * Sanitizes text to one line: collapses whitespace, masks URL passwords and replaces invisible characters with U+FFFD unless a script needs
 * them. Does not escape Markdown. This is lossy, so use `sideText` for values.
 */
export function plain(text: string, longest = MAX_TEXT_LENGTH): string {
  const oneLine = maskUrlPasswords(text)
    .slice(0, longest * 4)
    .replace(/[^\S\u3000]+/gu, ' ')
    .trim();
  const visible = replaceInvisible(oneLine, () => '\u{FFFD}');
  const whole = text.length <= longest * 4 && visible.length <= longest;
  return whole ? visible : `${visible.slice(0, longest).replace(/[\uD800-\uDBFF]$/, '')}…`;
}

/** Escapes text for a paragraph, list item or table cell. Empty text gets a placeholder, because an empty list item turns the previous line into a heading. */
export const prose = (text: string, longest = MAX_TEXT_LENGTH): string =>
  escapeMarkdown(plain(text, longest) || '(no text)');

/** Escapes a message or hint and shortens its timestamps. Code spans are preserved, so commands can be copied without invisible characters. */
export function message(text: string, longest = MAX_TEXT_LENGTH): string {
  const parts = splitCodeSpans(plain(text, longest) || '(no text)');
  return parts
    .map((part) => (part.code === undefined ? escapeMarkdown(part.prose) : code(part.code, longest)))
    .join('');
}

type Piece = { readonly prose: string; readonly code?: undefined } | { readonly code: string };

/** Splits a line into prose and code spans. An unmatched backtick is prose. */
export function splitCodeSpans(visible: string): readonly Piece[] {
  return visible.split(/`([^`]+)`/).flatMap((part, at, all): Piece[] => {
    if (at % 2 === 1) return [{ code: part }];
    // Separate adjacent spans, or their backticks would merge into one delimiter.
    if (part === '') return at > 0 && at < all.length - 1 ? [{ prose: ' ' }] : [];
    return [{ prose: part.replace(exactTime, '$1 $2 UTC') }];
  });
}

/** A time in ISO 8601 to the second or finer, in UTC. */
const exactTime = /\b(\d{4}-\d\d-\d\d)T(\d\d:\d\d):\d\d(?:\.\d+)?Z\b/g;

function escapeMarkdown(visible: string): string {
  return visible
    .replace(/@|(?<=^|\W)gh-(?=\d)|#(?=\d)|:(?=[\w+-]+:)|www(?=\.)/gi, `$&${ZERO_WIDTH_SPACE}`)
    .replace(/:(?=\/\/)/g, `${ZERO_WIDTH_SPACE}:`)
    .replace(/[&<>`*[\]|\\~$]|_(?![\p{L}\p{N}])|(?<![\p{L}\p{N}])_|^[-+=#]|(?<=^\d+)[.)]/gu, entity)
    .replaceAll(ZERO_WIDTH_SPACE, entity(ZERO_WIDTH_SPACE));
}

/** Formats inline code. Uses `<code>` with entities if the text could end a code span or table cell. Empty text becomes `""`. */
export function code(text: string, longest = MAX_CODE_LENGTH): string {
  const visible = plain(text, longest);
  if (visible === '') return '`""`';
  return /[`|<>]|\\$/.test(visible) ? `<code>${markup(visible)}</code>` : `\`${visible}\``;
}

/** Formats inline code inside HTML, where Markdown is not parsed. */
export const htmlCode = (text: string): string => `<code>${markup(plain(text, MAX_CODE_LENGTH))}</code>`;

/** Renders escaped lines in a `<pre>` block. GitHub links nothing there, so no zero-width spaces are needed and commands stay copyable. */
export const preformatted = (rows: readonly string[]): string =>
  `<pre>${rows.map((row) => row.replace(/[&<>"'`@#[\]*_~|\\$!]/g, entity)).join('\n')}</pre>`;

/** Encodes every character that could be Markdown or HTML syntax. */
const markup = (visible: string): string =>
  visible.replace(/[^\p{L}\p{N} ,;=%/…\u{FFFD}-]/gu, (found) =>
    found === '@' ? entity(found) + entity(ZERO_WIDTH_SPACE) : entity(found),
  );

function entity(character: string): string {
  if (character === '<') return '&lt;';
  if (character === '>') return '&gt;';
  if (character === '&') return '&amp;';
  return `&#${character.codePointAt(0)};`;
}

/** Serializes to ASCII JSON, escaping characters that could form a fence, HTML comment or mention. */
export function asciiJson(value: unknown): string {
  return JSON.stringify(value).replace(
    /[`<>&@\u007f-\uffff]/g,
    (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
}

/** `json` must not contain backticks. Use {@link asciiJson}. */
export const jsonBlock = (json: string): string => `\`\`\`json\n${json}\n\`\`\``;
