import { definedFields } from '../../json/defined-fields.ts';
import { number, record, text } from '../../json/shape.ts';
import type { Run } from '../../model/run/run.ts';
import type { Chat, ChatMessage, ChatMessageRef, TimeRange } from '../../ports/chat.ts';
import { absent, type Item, present } from '../../ports/table.ts';
import type { Ports } from '../../runtime/ports.ts';
import { isText, unchangedSince } from '../../table/damaged.ts';
import { chatKey } from '../../table/keys.ts';
import { write } from '../../table/write.ts';
import { runTtl } from './run-log.ts';

/** The item `RUN#<id>` / `CHAT#<purpose>`. Without `ts`, the outcome of the post is unknown. */
interface RecordedPost {
  readonly damaged?: undefined;
  readonly channel: string;
  readonly ts?: string;
  /** Start of the last post attempt, epoch ms. */
  readonly at: number;
  /** Cards only: hash of the displayed content. */
  readonly shown?: string;
  /** Cards only: consecutive failed edits. */
  readonly tries?: number;
  /** Cards only: the run that took over the card. */
  readonly passedTo?: string;
}

/** A damaged item counts as a post with an unknown outcome, made at any time. {@link findPost} replaces it. */
interface DamagedPost extends Partial<Pick<RecordedPost, 'channel' | 'passedTo'>> {
  readonly damaged: Item;
  readonly ts?: undefined;
  readonly shown?: undefined;
  readonly tries?: undefined;
}

export type PostedMessage = RecordedPost | DamagedPost;

/** The block id used to find a message after a lost response. */
export const blockIdOf = (run: Pick<Run, 'id'>, purpose: string): string => `lockkeeper:${run.id}:${purpose}`;

export async function readPosted(
  ports: Pick<Ports, 'table'>,
  run: Pick<Run, 'id'>,
  purpose: string,
): Promise<PostedMessage | undefined> {
  return postedOf(await ports.table.get(chatKey(run.id, purpose)));
}

const isRecordedPost = record(
  { channel: isText, at: number },
  { ts: isText, shown: text, tries: number, passedTo: isText },
);

export function postedOf(item: Item | undefined): PostedMessage | undefined {
  if (!item || isRecordedPost(item)) return item as unknown as RecordedPost | undefined;
  const { channel, passedTo } = item;
  return { damaged: item, ...(isText(channel) && { channel }), ...(isText(passedTo) && { passedTo }) };
}

/** A run has one card for all its approval requests. */
export const cardPurpose = 'card';

export const pendingPost = (ports: Pick<Ports, 'clock'>, run: Pick<Run, 'id'>, channel: string) => {
  const at = ports.clock.now();
  return { format: 1, run: run.id, channel, at, ttl: runTtl(at) };
};

const slackClockSkewMs = 60_000;

/** The period in which a post attempt can have reached Slack. Limits the search in busy channels. */
const postWindow = ({ timing, clock }: Pick<Ports, 'timing' | 'clock'>, known: PostedMessage): TimeRange =>
  known.damaged
    ? { since: 0, until: clock.now() + slackClockSkewMs }
    : { since: known.at - slackClockSkewMs, until: known.at + timing.functionTimeout + slackClockSkewMs };

/**
 * Locates a recorded post, by a search if the response to it was lost or its item is damaged.
 * @param channel where to search if the item names none.
 */
export async function findPost(
  ports: Pick<Ports, 'table' | 'clock' | 'ids' | 'timing'>,
  chat: Chat,
  run: Pick<Run, 'id'>,
  purpose: string,
  known: PostedMessage,
  channel: string,
  thread?: string,
): Promise<ChatMessageRef | undefined> {
  if (known.ts !== undefined) return { channel: known.channel, ts: known.ts };
  const where = known.channel ?? channel;
  const place = await chat.find(where, blockIdOf(run, purpose), postWindow(ports, known), thread);
  if (known.damaged) {
    const put = { ...pendingPost(ports, run, where), ...definedFields({ ts: place?.ts, passedTo: known.passedTo }) };
    await write(ports, chatKey(run.id, purpose), { put }, unchangedSince(known.damaged));
  }
  return place;
}

/**
 * Posts a message once. Slack has no idempotency key, so the attempt is recorded first, and after a crash or lost response the channel is
 * searched by block id before posting again. A post that Slack processes after that search leaves a duplicate, which is never edited but whose
 * buttons work.
 */
export async function postOnce(
  ports: Pick<Ports, 'table' | 'clock' | 'ids' | 'timing'>,
  chat: Chat,
  run: Pick<Run, 'id'>,
  purpose: string,
  channel: string,
  message: ChatMessage,
  thread?: string,
): Promise<ChatMessageRef> {
  const key = chatKey(run.id, purpose);
  const known = postedOf(await ports.table.get(key));
  const begun = known ?? postedOf(await begin());
  if (begun?.ts !== undefined) return { channel: begun.channel, ts: begun.ts };
  const lost = begun && (await findPost(ports, chat, run, purpose, begun, channel, thread));
  if (begun && !lost) await write(ports, key, { set: { at: ports.clock.now() } }, present);
  const place = lost ?? (await chat.post(begun?.channel ?? channel, message, thread));
  await write(ports, key, { set: { channel: place.channel, ts: place.ts } }, present);
  return place;

  /** Records the attempt. Returns the existing item if another step was first. */
  async function begin(): Promise<Item | undefined> {
    const first = await write(ports, key, { put: pendingPost(ports, run, channel) }, absent);
    return first.won ? undefined : first.found;
  }
}
