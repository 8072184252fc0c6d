/**
 * Escapes untrusted text for Slack mrkdwn. `&`, `<` and `>` become entities, which prevents links and mentions. A zero-width space breaks up
 * other formatting, and `verbatim` disables automatic links. See docs.slack.dev/messaging/formatting-message-text.
 */

import { epochSeconds, formatUtc } from '../../time/timestamps.ts';
import { plain, splitCodeSpans } from '../text/escape.ts';

const ZERO_WIDTH_SPACE = '\u200B';

const entities: Readonly<Record<string, string>> = { '&': '&amp;', '<': '&lt;', '>': '&gt;' };
const escaped = (text: string): string => text.replace(/[&<>]/g, (character) => entities[character] as string);

/** Escapes text so that it cannot start a mention, link, emoji or style. */
export const mrkdwn = (text: string, longest = 300): string => escapeMrkdwn(plain(text, longest));

/** Escapes a message or hint, preserving code spans so that commands can be copied. */
export function message(text: string, longest = 300): string {
  return splitCodeSpans(plain(text, longest))
    .map((part) => (part.code === undefined ? escapeMrkdwn(part.prose) : code(part.code, longest)))
    .join('');
}

/** Underscores inside words have no effect in Slack and are left intact for copying. */
const escapeMrkdwn = (visible: string): string =>
  escaped(visible).replace(/[*~`@]|(?<![\p{L}\p{N}])_|_(?![\p{L}\p{N}])|:(?=[\w+'-]+:)/gu, `$&${ZERO_WIDTH_SPACE}`);

/** Formats inline code. Backticks are replaced with a look-alike character. */
export function code(text: string, longest = 60): string {
  const visible = plain(text, longest).replaceAll('`', 'ˋ');
  return visible === '' ? '`""`' : `\`${escaped(visible)}\``;
}

/** Shows a time in the reader's time zone, with UTC as the fallback. @param at epoch ms. */
export const slackDate = (at: number): string =>
  `<!date^${epochSeconds(at)}^{date_short_pretty} {time}|${formatUtc(at)}>`;

/** Mentions a Slack user id. Anything else is shown as plain text. */
export const mentionUser = (named: string): string =>
  /^[UW][A-Z0-9]{1,30}$/.test(named) ? `<@${named}>` : mrkdwn(named, 60);

/** Mentions a Slack group id, falling back to {@link mentionUser}. */
export const mentionGroup = (id: string): string =>
  /^S[A-Z0-9]{1,30}$/.test(id) ? `<!subteam^${id}>` : mentionUser(id);

/** Formats a link, or only its label if the URL is not a safe HTTP(S) URL. */
export function link(url: string, label: string): string {
  return /^https?:\/\/[^\s|<>"]+$/.test(url) ? `<${url.replaceAll('&', '&amp;')}|${escaped(label)}>` : escaped(label);
}

/** Cuts escaped text, but not within an entity, a link or a character. */
export const clipEscaped = (escaped: string, longest: number): string =>
  escaped.length <= longest
    ? escaped
    : `${escaped.slice(0, longest - 1).replace(/<[^>]*$|&\w*$|[\uD800-\uDBFF]$/, '')}…`;
