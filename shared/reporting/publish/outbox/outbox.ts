/**
 * The outbox holds what each check and comment should show, until GitHub has accepted it (P12). One writer at a time sends the latest content,
 * so a repeated write never brings back an older result.
 */

import { controlHeader } from '../../../../events/control/control-codec.ts';
import { requestOf } from '../../../errors/details.ts';
import { type Problem, problemOf } from '../../../errors/error.ts';
import type { Repository } from '../../../ports/code-host.ts';
import { maxQueueDelaySeconds } from '../../../ports/queue.ts';
import { absent, always, equal, type Key, present } from '../../../ports/table.ts';
import type { BasePorts, Ports } from '../../../runtime/ports.ts';
import { runTtl } from '../../../store/runs/run-log.ts';
import { claimMargin } from '../../../store/runs/run-store.ts';
import { write } from '../../../table/write.ts';
import { isoTime } from '../../../time/timestamps.ts';

export type OutboxPorts = BasePorts & Pick<Ports, 'codeHost' | 'redactor' | 'installation' | 'consoleUrl'>;

/** What a writer asks for. Each type adds its content. */
export interface OutboxRequest {
  readonly type: 'check' | 'comment' | 'deployments' | 'plans' | 'policy' | 'event' | 'hold' | 'soak' | 'notification';
  readonly repository: Repository;
}

export interface OutboxItem extends Key, OutboxRequest {
  readonly version: string;
  /** Present until the content is sent. With `since`, it lists the item for the sweep. */
  readonly status?: typeof unsent;
  /** When the content last changed, epoch ms. */
  readonly changedAt: number;
  /** The current writer's claim and its end, epoch ms. */
  readonly claim?: string;
  readonly claimedUntil?: number;
  /** The end of a rate limit, or of the pause between updates of a shared comment, epoch ms. */
  readonly notBefore?: number;
  /** Consecutive failed attempts. */
  readonly tries?: number;
  /** A write may have reached GitHub without being recorded, so `hostId` and `sent` may be out of date. */
  readonly unsure?: true;
  /** GitHub's id of the check run or comment. */
  readonly hostId?: number;
  /** Hash of the content that GitHub accepted last. */
  readonly sent?: string;
}

/** Writes a claimed item to GitHub, and returns the attributes to remember. */
export type Send<P, T extends OutboxItem> = (ports: P, item: T) => Promise<Partial<T>>;

export const unsent = 'unsent';

/** A refused write is repeated on each sweep for this long, which bounds the cost of a deleted repository. */
export const republishForMs = 30 * 24 * 3_600_000;
/** Retries before the sweep takes over. */
const quickRetries = 2;
const retrySeconds = 60;
const claimPollSeconds = 5;

/** Stores the content and claims the item in one write. Returns undefined if the item is not free, or has changed since it was read. */
export async function claimWith<T extends OutboxItem>(
  ports: BasePorts,
  key: Key,
  known: T | undefined,
  request: OutboxRequest,
): Promise<T | undefined> {
  return secondsUntilFree(ports, known) > 0 ? undefined : claim(ports, key, known, changeOf(ports, request));
}

/**
 * Stores the content for a later writer and queues that writer.
 * @param unchanged write only if the item is still `known`.
 */
export async function deferWith(
  ports: BasePorts,
  key: Key,
  known: OutboxItem | undefined,
  request: OutboxRequest,
  unchanged = false,
): Promise<boolean> {
  const change = { ...changeOf(ports, request), since: isoTime(Math.max(ports.clock.now(), known?.notBefore ?? 0)) };
  const { won } = await write(
    ports,
    key,
    (version) => ({ set: { ...change, version } }),
    unchanged ? stillIs(known) : always,
  );
  if (won) await queueSend(ports, key, request.repository.id, secondsUntilFree(ports, known));
  return won;
}

/** Makes the next writer read the content again, without asking for one. Returns false if the item is in use or no longer `known`. */
export async function leaveToNextWriter(
  ports: BasePorts,
  key: Key,
  known: OutboxItem | undefined,
  request: OutboxRequest,
): Promise<boolean> {
  if (known?.claim !== undefined) return false;
  const { status: _status, ...change } = changeOf(ports, request);
  return (await write(ports, key, (version) => ({ set: { ...change, version } }), stillIs(known))).won;
}

/**
 * Stores the content and sends it, or leaves it to a queued writer.
 * @param requestFor returns undefined to leave the item as it is.
 * @returns why GitHub refused the write, which will be repeated.
 */
export async function submit<P extends OutboxPorts, T extends OutboxItem>(
  ports: P,
  key: Key,
  requestFor: (known: T | undefined) => Promise<OutboxRequest | undefined>,
  send: Send<P, T>,
): Promise<Problem | undefined> {
  // Each repetition follows another writer's successful write.
  for (;;) {
    const known = (await ports.table.get(key)) as T | undefined;
    const request = await requestFor(known);
    if (!request) return undefined;
    const claimed = await claimWith(ports, key, known, request);
    if (claimed) return sendClaimed(ports, claimed, send);
    if (secondsUntilFree(ports, known) > 0 && (await deferWith(ports, key, known, request, true))) return undefined;
  }
}

/** Sends an item that a writer deferred, or that GitHub refused. */
export async function sendPending<P extends OutboxPorts, T extends OutboxItem>(
  ports: P,
  item: T,
  send: Send<P, T>,
): Promise<void> {
  if (item.status === undefined) return;
  const seconds = secondsUntilFree(ports, item);
  const claimed = seconds > 0 ? undefined : await claim(ports, keyOf(item), item, {});
  if (claimed) await sendClaimed(ports, claimed, send);
  else await queueSend(ports, item, item.repository.id, seconds);
}

/** Sends the item and releases its claim. Returns why GitHub refused it. Table errors are thrown, so that the step is repeated. */
export async function sendClaimed<P extends OutboxPorts, T extends OutboxItem>(
  ports: P,
  item: T,
  send: Send<P, T>,
): Promise<Problem | undefined> {
  let remembered: Partial<T>;
  try {
    remembered = await send(ports, item);
  } catch (error) {
    const problem = problemOf(error);
    await releaseRefused(ports, item, problem);
    return problem;
  }
  const over = ['tries', 'unsure', 'notBefore'].filter((name) => !(name in remembered));
  await release(ports, item, remembered, over, true);
  return undefined;
}

async function releaseRefused(ports: OutboxPorts, item: OutboxItem, problem: Problem): Promise<void> {
  const now = ports.clock.now();
  const tries = (item.tries ?? 0) + 1;
  const { code, message } = problem;
  const limit = code === 'PROVIDER_AGAIN' ? requestOf(problem).at : undefined;
  const fields = { repository: item.repository.id, type: item.type, code, why: ports.redactor.mask(message) };
  const isAbandoned = now - item.changedAt > republishForMs;
  const target = item.type === 'notification' ? 'a receiver of notifications' : 'GitHub or Slack';
  if (isAbandoned) ports.log.error(`gave up publishing to ${target}`, fields);
  else ports.log.warn(`could not publish to ${target}`, fields);
  const retry = isAbandoned ? {} : { since: isoTime(limit ?? now), ...(limit !== undefined && { notBefore: limit }) };
  await release(ports, item, { tries, unsure: true, ...retry }, [], isAbandoned);
  if (tries <= quickRetries)
    await queueSend(ports, item, item.repository.id, limit === undefined ? retrySeconds * tries : (limit - now) / 1000);
}

/** A writer that changed the content meanwhile has queued its own message, so the item only has to stay listed. */
async function release(
  ports: BasePorts,
  item: OutboxItem,
  set: object,
  over: readonly string[],
  isDone: boolean,
): Promise<void> {
  const key = keyOf(item);
  const remove = ['claim', 'claimedUntil', ...over];
  const change = (more: readonly string[]) => (version: string) => ({
    set: { ...set, version },
    remove: [...remove, ...more],
  });
  if (isDone && (await write(ports, key, change(['status', 'since']), equal('version', item.version))).won) return;
  if ((await write(ports, key, change([]), equal('claim', item.claim as string))).won) return;
  // This writer stalled past its claim, and may have overwritten its successor's content. Ending the successor's claim too stops it from clearing `unsure`.
  const again = { status: unsent, since: isoTime(ports.clock.now()), unsure: true };
  await write(ports, key, (version) => ({ set: { ...again, version }, remove: ['claim'] }), present);
  await queueSend(ports, key, item.repository.id, 0);
}

async function claim<T extends OutboxItem>(
  ports: BasePorts,
  key: Key,
  known: T | undefined,
  change: object,
): Promise<T | undefined> {
  const claimedUntil = ports.clock.now() + ports.timing.functionTimeout + claimMargin;
  // A claim that was never released belongs to a writer that crashed.
  const set = {
    ...change,
    claimedUntil,
    since: isoTime(claimedUntil),
    ...(known?.claimedUntil !== undefined && { unsure: true }),
  };
  const result = await write(ports, key, (version) => ({ set: { ...set, version, claim: version } }), stillIs(known));
  return result.won
    ? ({ ...known, ...key, ...set, version: result.writeId, claim: result.writeId } as unknown as T)
    : undefined;
}

function changeOf({ clock }: BasePorts, request: OutboxRequest) {
  const now = clock.now();
  return { ...request, format: 1, status: unsent, changedAt: now, ttl: runTtl(now) };
}

/** A live claim is polled, because it usually ends long before it expires. */
function secondsUntilFree({ clock, timing }: BasePorts, item: OutboxItem | undefined): number {
  const left = (until: number | undefined, margin = 0): number =>
    until === undefined ? 0 : Math.max(0, until + margin - clock.now()) / 1000;
  return Math.max(left(item?.notBefore), Math.min(claimPollSeconds, left(item?.claimedUntil, 2 * timing.skew)));
}

/** Longer waits are left to the sweep. */
export async function queueSend(
  { queues }: Pick<BasePorts, 'queues'>,
  key: Key,
  group: string,
  seconds: number,
): Promise<void> {
  if (seconds > maxQueueDelaySeconds) return;
  await queues.control({ ...controlHeader.publish, key: keyOf(key), group }, Math.max(0, Math.ceil(seconds)));
}

/** Whether GitHub is known to show the content with this hash, with nothing else to come. */
export const isShown = (item: OutboxItem | undefined, hash: string): boolean =>
  item?.sent === hash && item.status === undefined && !item.unsure;

const stillIs = (known: OutboxItem | undefined) => (known ? equal('version', known.version) : absent);
const keyOf = ({ pk, sk }: Key): Key => ({ pk, sk });
