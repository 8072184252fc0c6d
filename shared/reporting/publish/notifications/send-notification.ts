import { together } from '../../../async/together.ts';
import { codedError, LockkeeperError } from '../../../errors/error.ts';
import { definedFields } from '../../../json/defined-fields.ts';
import type { Receiver } from '../../../model/config/notify.ts';
import { modeOf, modeTraits } from '../../../model/run/mode.ts';
import type { Run } from '../../../model/run/run.ts';
import { receiverName, receiversOf } from '../../../policy/notify.ts';
import { present } from '../../../ports/table.ts';
import type { Notice } from '../../../render/notice.ts';
import type { Ports } from '../../../runtime/ports.ts';
import { readIntactRun } from '../../../store/runs/run-store.ts';
import { write } from '../../../table/write.ts';
import { formatUtc, isoTime } from '../../../time/timestamps.ts';
import type { NotificationItem } from './notification.ts';
import { clearUndelivered, recordUndelivered } from './notification-failures.ts';
import { loadNotifyPolicy } from './notify-policy.ts';
import { type Message, type PostFailure, postNotification } from './post-notification.ts';

const minute = 60_000;
/** A message that is older misleads more than it helps. */
const retryForMs = 24 * 60 * minute;
const backoffMinutes = [1, 5, 30, 60, 120];
const lateAfterMs = 5 * minute;

/** A receiver that is to be tried again. */
interface Retry {
  readonly receiver: string;
  readonly why: string;
  /** Not before this time, epoch ms. 0 for the next opportunity. */
  readonly at: number;
}

/**
 * Sends a claimed item to each receiver that the policy lists now, and that has not had it.
 * @throws LockkeeperError if one is to be tried again.
 */
export async function sendNotification(ports: Ports, item: NotificationItem): Promise<Partial<NotificationItem>> {
  const { receivers } = ports;
  if (!receivers) return {};
  const { repository, environment, topic } = item;
  const [policy, run] = await together([loadNotifyPolicy(ports, repository), readRunOf(ports, item)]);
  const posting = { ...ports, receivers, secrets: (run && ports.secretsFor?.(run)) ?? ports.secrets };
  const message = messageOf(item, ports.clock.now());
  const isTooOld = ports.clock.now() - item.changedAt > retryForMs;
  const isForChat = item.notice !== undefined && !isAnswered(item, run);
  const serve = async (receiver: Receiver): Promise<Retry | undefined> => {
    if (receiver.format !== 'webhook' && !isForChat) return record(ports, item, receiver, undefined);
    const name = receiverName(receiver);
    const at = item.retryAt?.[name] ?? 0;
    if (at > ports.clock.now()) return { receiver: name, why: `${name} is not due yet`, at };
    const failure = isTooOld
      ? { why: 'it could not be delivered within 24 hours', isFinal: true }
      : await postNotification(posting, { repository, policy, environment }, receiver, message);
    return record(ports, item, receiver, failure);
  };
  const waiting = receiversOf(policy, environment, topic).filter(
    (receiver) => !item.served?.has(receiverName(receiver)),
  );
  const left = (await together(waiting.map(serve))).flatMap((failure) => failure ?? []);
  if (left.length === 0) return {};
  const retryAt = Object.fromEntries(left.map(({ receiver, at }) => [receiver, at]));
  await write(ports, { pk: item.pk, sk: item.sk }, { set: { retryAt } }, present);
  throw retryError(left);
}

const readRunOf = async ({ table }: Ports, { run }: NotificationItem): Promise<Run | undefined> =>
  run === undefined ? undefined : readIntactRun(table, run);

/** Nobody is asked for an approval that is no longer open. */
const isAnswered = ({ request }: NotificationItem, run: Run | undefined): boolean =>
  request !== undefined && !(run?.phase === 'awaiting' && run.approval.request.q === request);

function messageOf({ eventType, detail, notice, changedAt }: NotificationItem, now: number): Message {
  const { title = '', rows = [], footer = '' }: Partial<Notice> = notice ?? {};
  const late = now - changedAt > lateAfterMs ? ` · delayed, from ${formatUtc(changedAt)}` : '';
  return {
    event: { type: eventType, detail: JSON.parse(detail) },
    timestamp: isoTime(changedAt),
    notice: { title, rows, footer: `${footer}${late}` },
  };
}

/** Records each receiver at once, so that neither another's failure nor a crash repeats its message. */
async function record(
  ports: Ports,
  item: NotificationItem,
  target: Receiver,
  failure: PostFailure | undefined,
): Promise<Retry | undefined> {
  const receiver = receiverName(target);
  const isFinal = failure?.isFinal === true;
  if (failure) {
    const next = isFinal ? 'was not sent' : 'was not sent yet, and will be tried again';
    const why = `${receiver}: ${failure.why}`;
    // A command shows its user only errors.
    const level = isFinal || !modeOf(ports).hasTimers ? 'error' : 'warn';
    ports.log[level](`a notification ${next}`, {
      repository: item.repository.id,
      ...definedFields({ run: item.run }),
      why,
    });
    await recordUndelivered(ports, item, { receiver, why: failure.why, isFinal });
    if (!isFinal) return { receiver, why: failure.why, at: nextAttemptAt(ports, item, failure) };
  }
  await write(ports, { pk: item.pk, sk: item.sk }, { add: { served: [receiver] } }, present);
  if (!failure && (item.tries !== undefined || item.unsure)) await clearUndelivered(ports, item, receiver);
  return undefined;
}

/** Without a sweep only the next run retries, so there is no need to back off. */
function nextAttemptAt(
  { clock, mode }: Ports,
  { tries = 0 }: NotificationItem,
  { notBefore = 0 }: PostFailure,
): number {
  return Math.max(notBefore, modeTraits[mode].hasTimers ? clock.now() + (backoffMinutes[tries] ?? 240) * minute : 0);
}

/** The item is due when its first receiver is. */
function retryError(left: readonly Retry[]): LockkeeperError {
  const at = Math.min(...left.map((retry) => retry.at));
  const message = left.map(({ why }) => why).join('; ');
  return at === 0
    ? codedError('PROVIDER_TRANSIENT', message)
    : new LockkeeperError({ code: 'PROVIDER_AGAIN', message, details: { at } });
}
