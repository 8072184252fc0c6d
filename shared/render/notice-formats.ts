/** The request body of a notice for each chat service. No text in it can mention anyone, or become a link or markup. */
import type { ChatFormat } from '../model/config/notify.ts';
import { type Notice, noticeLimits } from './notice.ts';
import { context, section, sections } from './slack/block-kit.ts';
import { link, message } from './slack/mrkdwn.ts';
import { type ConsolePage, dashboardPage, pageLink } from './text/console-page.ts';

const ZERO_WIDTH_SPACE = '\u200B';

const pagesOf = (url: string | undefined, dashboardUrl: string | undefined): ConsolePage[] =>
  [dashboardPage(dashboardUrl) ?? [], url === undefined ? [] : { url, label: 'Open the run' }].flat();

/** Breaks up what a service finds in plain text: mentions, tags, addresses and Adaptive Cards' `{{DATE()}}`. */
const inert = (text: string): string =>
  text.replace(/[@<]|:(?=\/\/)|\{(?=\{)|\](?=\()|www(?=\.)|\.(?=[a-z]{2,}\/)/gi, `$&${ZERO_WIDTH_SPACE}`);

/** `text` is what a phone's notification shows. */
function slack({ title, rows, footer }: Notice, url: string | undefined, dashboardUrl?: string): object {
  const escaped = (text: string): string => inert(message(text, noticeLimits.row));
  return {
    text: [title, ...rows.slice(0, 1)].map(escaped).join('\n'),
    blocks: [
      section(`*${escaped(title)}*`),
      ...sections(rows.map(escaped)),
      context(escaped(footer), ...pagesOf(url, dashboardUrl).map((page) => link(page.url, page.label))),
    ],
    unfurl_links: false,
    unfurl_media: false,
  };
}

/** A `TextRun` is never read as Markdown, unlike a `TextBlock`. A mention would need an entry in `msteams.entities`. */
function teams({ title, rows, footer }: Notice, url: string | undefined, dashboardUrl?: string): object {
  const actions = pagesOf(url, dashboardUrl).map((page) => ({
    type: 'Action.OpenUrl',
    title: page.label,
    url: page.url,
  }));
  const block = (text: string, style: object = {}): object => ({
    type: 'RichTextBlock',
    inlines: [{ type: 'TextRun', text: inert(text), ...style }],
  });
  const content = {
    $schema: 'http://adaptivecards.io/schemas/adaptive-card.json',
    type: 'AdaptiveCard',
    version: '1.4',
    body: [
      block(title, { weight: 'Bolder', size: 'Medium' }),
      ...rows.map((row) => block(row)),
      block(footer, { isSubtle: true, size: 'Small' }),
    ],
    ...(actions.length > 0 && { actions }),
  };
  return { type: 'message', attachments: [{ contentType: 'application/vnd.microsoft.card.adaptive', content }] };
}

const discordLimits = { title: 256, description: 4096 } as const;

/** An embed's title and description are Markdown, and its footer is not. */
function discord({ title, rows, footer }: Notice, url: string | undefined, dashboardUrl?: string): object {
  const dashboard = pageLink(dashboardPage(dashboardUrl), '\n');
  const escaped = (text: string): string => inert(text).replace(/[\\*_~`|[\]<>]|^[#+-]|(?<=^\d+)\./g, '\\$&');
  const embed = {
    title: cut(escaped(title), discordLimits.title),
    description: cut(rows.map(escaped).join('\n'), discordLimits.description - dashboard.length) + dashboard,
    footer: { text: inert(footer) },
    ...(url !== undefined && { url }),
  };
  return { embeds: [embed], allowed_mentions: { parse: [] } };
}

const cut = (text: string, longest: number): string =>
  text.length <= longest ? text : `${text.slice(0, longest - 1).toWellFormed()}…`;

export const chatBodies: Readonly<
  Record<ChatFormat, (notice: Notice, url: string | undefined, dashboardUrl?: string) => object>
> = {
  slack,
  teams,
  discord,
};
