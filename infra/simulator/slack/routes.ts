/**
 * Slack's Web API, based on the prose at docs.slack.dev rather than a spec:
 *
 * - S1 Errors return 200 with `{ok: false, error}`. Rate limits return 429 with `Retry-After`. Not verified.
 * - S2 Write methods accept JSON. Read methods accept only forms. Not verified.
 * - S3 A channel id and `ts` identify a message. Not verified.
 * - S4 `conversations.history` is newest first and omits replies. `conversations.replies` is oldest first. Bots may be denied thread access; a
 * reply whose response was lost is then posted twice. Not verified.
 * - S5 `block_id` is returned unchanged. Not verified.
 * - S6 Ephemeral messages reach one channel member and appear in no history. Not verified.
 */

import { epochSeconds } from '../../../shared/time/timestamps.ts';
import { type Json, objectOf, ok, type SimRequest, type SimResponse } from '../kit/message.ts';
import type { Handler, Routes } from '../kit/router.ts';
import { validateBlocks } from './block-kit.ts';
import type { Channel, Context, Message } from './state.ts';

export const slackRefusal = (error: string, more: Json = {}): SimResponse => ok({ ok: false, error, ...more });

export function refuseSlack({ headers }: SimRequest): SimResponse | undefined {
  return /^Bearer xoxb-\S+$/.test(headers['authorization'] ?? '') ? undefined : slackRefusal('not_authed');
}

export const slackRoutes: Routes<Context> = {
  'POST /auth.test': (_request, { state }) => ok({ ok: true, team_id: state.team, user_id: 'U0BOT', bot_id: 'B0BOT' }),
  'POST /chat.postMessage': write(postMessage),
  'POST /chat.update': write(updateMessage),
  'POST /chat.postEphemeral': write(postEphemeral),
  'POST /conversations.history': (request, ctx) => listed(request, ctx, 'history'),
  'POST /conversations.replies': (request, ctx) => listed(request, ctx, 'replies'),
};

/** Validates a JSON write request before it is performed. */
function write(perform: (body: Json, channel: Channel, ctx: Context) => SimResponse): Handler<Context> {
  return (request, ctx) => {
    const body = objectOf(request.body);
    if (!body || !request.headers['content-type']?.startsWith('application/json'))
      return slackRefusal('invalid_form_data');
    const channel = channelOf(ctx, body['channel']);
    if (!channel) return slackRefusal('channel_not_found');
    if (channel.archived) return slackRefusal('is_archived');
    if (!channel.joined) return slackRefusal('not_in_channel');
    if (typeof body['text'] !== 'string' && body['blocks'] === undefined) return slackRefusal('no_text');
    if (String(body['text'] ?? '').length > 40_000) return slackRefusal('msg_too_long');
    const messages = body['blocks'] === undefined ? [] : validateBlocks(body['blocks']);
    if (messages.length > 0) return slackRefusal('invalid_blocks', { response_metadata: { messages } });
    return perform(body, channel, ctx);
  };
}

const channelOf = ({ state }: Context, id: unknown): Channel | undefined =>
  state.channels.find((each) => each.id === id);

function postMessage(body: Json, channel: Channel, ctx: Context): SimResponse {
  const thread = body['thread_ts'];
  if (thread !== undefined && !channel.messages.some(({ ts }) => ts === thread))
    return slackRefusal('thread_not_found');
  const message: Message = {
    ts: stamp(ctx),
    ...(typeof thread === 'string' ? { thread } : {}),
    text: String(body['text'] ?? ''),
    blocks: blocksOf(body),
    edits: 0,
  };
  channel.messages.push(message);
  return ok({ ok: true, channel: channel.id, ts: message.ts, message: shape(message) });
}

/** Seconds with six decimals, always later than the one before. */
function stamp(ctx: Context): string {
  const at = ctx.moment();
  return `${epochSeconds(at)}.${String((at % 1000) * 1000).padStart(6, '0')}`;
}

function updateMessage(body: Json, channel: Channel): SimResponse {
  const message = channel.messages.find(({ ts }) => ts === body['ts']);
  if (!message) return slackRefusal('message_not_found');
  message.text = String(body['text'] ?? '');
  message.blocks = blocksOf(body);
  message.edits += 1;
  return ok({ ok: true, channel: channel.id, ts: message.ts, text: message.text });
}

const blocksOf = (body: Json): unknown[] => (Array.isArray(body['blocks']) ? body['blocks'] : []);

function postEphemeral(body: Json, channel: Channel, ctx: Context): SimResponse {
  const user = String(body['user'] ?? '');
  if (!channel.people.includes(user)) return slackRefusal('user_not_in_channel');
  ctx.state.whispers.push({ channel: channel.id, user, text: String(body['text'] ?? '') });
  return ok({ ok: true, message_ts: stamp(ctx) });
}

function listed(request: SimRequest, ctx: Context, what: 'history' | 'replies'): SimResponse {
  const form = new URLSearchParams(
    request.headers['content-type']?.startsWith('application/x-www-form-urlencoded') ? request.text : '',
  );
  const channel = channelOf(ctx, form.get('channel'));
  if (!channel) return slackRefusal('channel_not_found');
  const [oldest, latest] = [Number(form.get('oldest') ?? 0), Number(form.get('latest') ?? Number.MAX_VALUE)];
  const thread = form.get('ts');
  if (what === 'replies' && !channel.messages.some(({ ts }) => ts === thread)) return slackRefusal('thread_not_found');
  const found = channel.messages.filter(
    (each) =>
      Number(each.ts) >= oldest &&
      Number(each.ts) <= latest &&
      (what === 'history' ? each.thread === undefined : each.ts === thread || each.thread === thread),
  );
  const ordered = what === 'history' ? found.toReversed() : found;
  const start = Number(form.get('cursor') ?? 0);
  const end = start + Math.min(Number(form.get('limit') ?? 100), 999);
  const more = end < ordered.length;
  return ok({
    ok: true,
    messages: ordered.slice(start, end).map(shape),
    has_more: more,
    response_metadata: { next_cursor: more ? String(end) : '' },
  });
}

const shape = ({ ts, thread, text, blocks }: Message): Json => ({
  type: 'message',
  user: 'U0BOT',
  bot_id: 'B0BOT',
  ts,
  ...(thread === undefined ? {} : { thread_ts: thread }),
  text,
  blocks,
});
