import { z } from 'zod';
import { badResponse, problemOf } from '../../errors/error.ts';
import type { Chat, ChatMessage } from '../../ports/chat.ts';
import { epochSeconds } from '../../time/timestamps.ts';
import { type SlackTransport, slackApi } from './api.ts';

/** Default API URL. The environment variable of the same name overrides it. */
export const SLACK_API_URL = 'https://slack.com/api';

const emptyResponse = z.looseObject({});
const postResponse = z.looseObject({ channel: z.string().min(1), ts: z.string().min(1) });
const authResponse = z.looseObject({ team_id: z.string().min(1) });
const messages = z.looseObject({
  messages: z.array(
    z.looseObject({ ts: z.string(), blocks: z.array(z.looseObject({ block_id: z.string().optional() })).optional() }),
  ),
  has_more: z.boolean().optional(),
  response_metadata: z.looseObject({ next_cursor: z.string().optional() }).optional(),
});

/** Guards against endless pagination. Searches cover only minutes of channel history. */
const maxPages = 200;

/** Disables automatic links, mentions and previews. Messages format their own. */
const verbatim = { parse: 'none', link_names: false, unfurl_links: false, unfurl_media: false } as const;

const content = ({ text, blocks }: ChatMessage) => ({ text, ...(blocks ? { blocks } : {}) });

/** Implements Chat with Slack. It caches the team id, so create one per process. */
export function slackChat(transport: SlackTransport): Chat {
  const call = slackApi(transport);
  let team: Promise<string> | undefined;

  return {
    team() {
      team ??= call({ method: 'auth.test', as: 'form', parameters: {}, repeatable: true, answer: authResponse }).then(
        ({ team_id }) => team_id,
      );
      team.catch(() => {
        team = undefined;
      });
      return team;
    },
    async post(channel, message, thread) {
      const parameters = {
        channel,
        ...content(message),
        ...verbatim,
        ...(thread === undefined ? {} : { thread_ts: thread }),
      };
      const { channel: where, ts } = await call({
        method: 'chat.postMessage',
        as: 'json',
        parameters,
        repeatable: false,
        answer: postResponse,
      });
      return { channel: where, ts };
    },
    async update({ channel, ts }, message) {
      const { parse, link_names } = verbatim;
      await call({
        method: 'chat.update',
        as: 'json',
        parameters: { channel, ts, ...content(message), parse, link_names },
        repeatable: true,
        answer: emptyResponse,
      });
    },
    async postEphemeral(channel, user, text) {
      const { parse, link_names } = verbatim;
      await call({
        method: 'chat.postEphemeral',
        as: 'json',
        parameters: { channel, user, text, parse, link_names },
        repeatable: false,
        answer: emptyResponse,
      });
    },
    async find(channel, blockId, { since, until }, thread) {
      const method = thread === undefined ? 'conversations.history' : 'conversations.replies';
      const [oldest, latest] = [String(epochSeconds(since)), String(Math.ceil(until / 1000))];
      const within = { channel, oldest, latest, limit: 100, ...(thread === undefined ? {} : { ts: thread }) };
      let cursor = '';
      for (let page = 0; page < maxPages; page += 1) {
        const parameters = { ...within, ...(cursor === '' ? {} : { cursor }) };
        const response = await call({ method, as: 'form', parameters, repeatable: true, answer: messages }).catch(
          (error: unknown) => {
            // Slack may refuse to show a bot a channel's threads. A reply posted twice is better than one that is never posted.
            if (thread !== undefined && problemOf(error).code === 'PROVIDER_AUTH') return undefined;
            throw error;
          },
        );
        if (!response) return undefined;
        const found = response.messages.find(({ blocks = [] }) => blocks.some(({ block_id }) => block_id === blockId));
        if (found) return { channel, ts: found.ts };
        cursor = response.response_metadata?.next_cursor ?? '';
        if (!response.has_more || cursor === '') return undefined;
      }
      throw badResponse(`slack: ${method} returned too many pages.`, { host: 'slack', method });
    },
  };
}
