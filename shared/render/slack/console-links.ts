import type { ChatMessage } from '../../ports/chat.ts';
import type { ConsolePage } from '../text/console-page.ts';
import { context, section } from './block-kit.ts';
import { link } from './mrkdwn.ts';

/** The page's link after `lead`. Empty without a page. */
export const slackPageLink = (page: ConsolePage | undefined, lead = ''): string =>
  page ? `${lead}${link(page.url, page.label)}` : '';

/** Ends a message with the page's link, in a block of its own that nothing shortens. */
export const linkedMessage = (message: ChatMessage, page: ConsolePage | undefined): ChatMessage =>
  page
    ? { ...message, blocks: [...(message.blocks ?? [section(message.text)]), context(slackPageLink(page))] }
    : message;
