/** Sends one message to one receiver. No result quotes any part of the URL: at some services the host is the secret. */

import { LockkeeperError, problemOf } from '../../../errors/error.ts';
import { PrivateAddressError } from '../../../http/address-refusals.ts';
import { type Attempt, exchange } from '../../../http/exchange.ts';
import { nextStep, retryAfterMs } from '../../../http/retry.ts';
import { signatureHeaders, signingKeyForm, signingKeys } from '../../../http/webhook-signature.ts';
import type { Receiver } from '../../../model/config/notify.ts';
import type { Policy } from '../../../model/config/policy.ts';
import { modeOf, modeTraits } from '../../../model/run/mode.ts';
import { privateHostAt, privateHostsKey } from '../../../policy/authorize/private-hosts.ts';
import { notifySecrets, notifySecretsEnvironment } from '../../../policy/notify.ts';
import { environmentPolicy } from '../../../policy/policy.ts';
import type { Repository } from '../../../ports/code-host.ts';
import type { Notice } from '../../../render/notice.ts';
import { chatBodies } from '../../../render/notice-formats.ts';
import type { Ports, ReceiverNetwork } from '../../../runtime/ports.ts';
import { resolveSecretSet } from '../../../secrets/secret-set.ts';
import type { PublishedEvent } from './notification.ts';

export type PostPorts = Pick<Ports, 'secrets' | 'redactor' | 'clock' | 'mode'> & {
  readonly receivers: ReceiverNetwork;
};

/** Whose secrets and private hosts apply. */
export interface Sender {
  readonly repository: Repository;
  readonly policy: Policy;
  readonly environment: string;
}

export interface Message {
  readonly event: PublishedEvent;
  /** When it happened, ISO 8601. */
  readonly timestamp: string;
  readonly notice: Notice;
}

export interface PostFailure {
  /** A clause for messages. */
  readonly why: string;
  /** Another attempt cannot succeed. */
  readonly isFinal?: boolean;
  /** The receiver's `Retry-After`, as epoch ms. */
  readonly notBefore?: number;
}

interface Endpoint {
  readonly url: URL;
  /** Only for `webhook`. */
  readonly keys?: readonly Buffer[];
}

/** For all attempts together. A command gives its last jobs ten seconds before it exits. */
const timeLimitMs = (mode: Ports['mode']): number => (modeTraits[mode].hasTimers ? 15_000 : 8_000);

/** Discord may block a User-Agent of any other form: https://docs.discord.com/developers/reference#user-agent */
const requiredHeaders: Partial<Record<Receiver['format'], Readonly<Record<string, string>>>> = {
  discord: { 'user-agent': 'DiscordBot (https://www.npmjs.com/package/lockkeeper, 1)' },
};

/** Resolves the receiver's secrets and checks their form. */
export async function openEndpoint(
  ports: Omit<PostPorts, 'clock'>,
  { policy, environment }: Sender,
  receiver: Receiver,
): Promise<Endpoint | PostFailure> {
  const owner = modeOf(ports).readsCheckout ? environment : notifySecretsEnvironment;
  const addresses = notifySecrets({ notify: [{ ...receiver, on: [] }] });
  const { references, failures } = await resolveSecretSet(ports.secrets, owner, addresses, [], ports.redactor);
  const [why] = Object.values(failures);
  if (why !== undefined) return { why };
  const url = URL.parse(references[receiver.url]?.trim() ?? '');
  const isPrivate = url && ports.receivers.privateHost && privateHostAt(environmentPolicy(policy, environment), url);
  if (!url || !(url.protocol === 'https:' || (url.protocol === 'http:' && isPrivate)))
    return { why: 'the secret is not an https:// URL, and only a host in `private_hosts` may use http://' };
  // Otherwise Discord also answers with success if it could not save the message.
  if (receiver.format === 'discord') url.searchParams.set('wait', 'true');
  if (receiver.format !== 'webhook') return { url };
  const keys = signingKeys(references[receiver.signingSecret] ?? '');
  return keys ? { url, keys } : { why: `${receiver.signingSecret} must be ${signingKeyForm}` };
}

/** Returns undefined if the receiver accepted the message. */
export async function postNotification(
  ports: PostPorts,
  sender: Sender,
  receiver: Receiver,
  message: Message,
): Promise<PostFailure | undefined> {
  const endpoint = await openEndpoint(ports, sender, receiver);
  if ('why' in endpoint) return { why: ports.redactor.mask(endpoint.why) };
  try {
    const attempt = await post(ports, sender, receiver, endpoint, message);
    return failureOf(attempt, receiver, endpoint.url, ports.clock.now());
  } catch (error) {
    if (!(error instanceof LockkeeperError)) throw error;
    return { why: refusalOf(ports, sender, endpoint.url, error) };
  }
}

async function post(
  { receivers, clock, mode }: PostPorts,
  { repository, policy, environment }: Sender,
  { format }: Receiver,
  { url, keys }: Endpoint,
  { event, timestamp, notice }: Message,
): Promise<Attempt> {
  const { type, detail } = event;
  const text = JSON.stringify(
    format === 'webhook'
      ? { type, timestamp, data: detail }
      : chatBodies[format](notice, detail.url, detail.dashboardUrl),
  );
  const body = { type: 'application/json; charset=utf-8', text };
  const listed = privateHostAt(environmentPolicy(policy, environment), url);
  const send = (listed && (await receivers.privateHost?.(repository, environment, listed))) ?? receivers.fetch;
  const deadline = AbortSignal.timeout(timeLimitMs(mode));
  for (let attempt = 0; ; attempt += 1) {
    const headers = keys ? signatureHeaders(keys, detail.id, clock.now(), text) : (requiredHeaders[format] ?? {});
    const result = await exchange(url, { method: 'POST', headers, body }, deadline, send);
    if (result.kind !== 'answered') return result;
    // A chat service cannot recognize a message that it has already posted.
    const failed = { ...result, busy: result.status === 503, idempotent: format === 'webhook', attempt };
    const next = nextStep(failed, { retries: 2, baseMs: 500, random: () => 1 }, clock.now());
    if (next.step !== 'wait') return result;
    await clock.sleep(next.ms);
  }
}

function failureOf(attempt: Attempt, { format }: Receiver, url: URL, now: number): PostFailure | undefined {
  // Only a response of success can be undecodable.
  if (attempt.kind === 'undecodable') return undefined;
  if (attempt.kind === 'timed-out') return { why: 'the receiver did not answer in time' };
  if (attempt.kind === 'too-large') return { why: 'the receiver’s answer is too large', isFinal: true };
  if (attempt.kind === 'broken') return { why: `the receiver cannot be reached (${attempt.why})` };
  const { status, text, retryAfter } = attempt;
  if (status < 300) return undefined;
  // Slack names the cause in one word. Other bodies may repeat the URL.
  const word = format === 'slack' && /^[a-z_]{1,40}$/.test(text) && !url.href.includes(text) ? ` (${text})` : '';
  const redirect = status < 400 ? ', and redirects are not followed' : '';
  const mayPass = status >= 500 || status === 408 || status === 429;
  const waitMs = retryAfterMs(retryAfter, now);
  return {
    why: `the receiver answered ${status}${word}${redirect}`,
    // The user's own server may be in the middle of a deployment, whatever it answers.
    isFinal: format === 'webhook' ? status === 410 : !mayPass,
    ...(waitMs !== undefined && { notBefore: now + waitMs }),
  };
}

/** Why the connection was refused. The error itself may name the host, which can be the secret. */
function refusalOf({ mode }: PostPorts, { environment }: Sender, url: URL, error: LockkeeperError): string {
  if (error instanceof PrivateAddressError)
    return !modeTraits[mode].reachesPrivateHosts
      ? 'its host is not public, and an installation connects only to public addresses'
      : `its host is not public, and is not listed in ${privateHostsKey(environment)}`;
  const { message } = problemOf(error);
  const hidden = message.replaceAll(url.host, '…').replaceAll(url.hostname.replace(/^\[|\]$/g, ''), '…');
  return `${hidden.charAt(0).toLowerCase()}${hidden.slice(1).replace(/\.$/, '')}`;
}
