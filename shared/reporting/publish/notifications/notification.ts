/** Puts a notification into the outbox (P12). A step of its own sends it, so no receiver can delay a run. */

import { sha256 } from '../../../json/sha256.ts';
import type { NotifyTopic } from '../../../model/config/notify.ts';
import { modeOf } from '../../../model/run/mode.ts';
import { kindOf, type Run } from '../../../model/run/run.ts';
import type { Notice } from '../../../render/notice.ts';
import type { Ports } from '../../../runtime/ports.ts';
import { notificationOutboxKey } from '../../../table/outbox-keys.ts';
import { isoNow } from '../../../time/timestamps.ts';
import { checkUrlOf } from '../github/run-check.ts';
import { deferWith, type OutboxItem, queueSend, unsent } from '../outbox/outbox.ts';

/** A documented event. `detail.url` is set if the installation has a console. */
export interface PublishedEvent {
  readonly type: string;
  readonly detail: {
    readonly id: string;
    readonly url?: string | undefined;
    readonly dashboardUrl?: string | undefined;
  };
}

/** One event for all its receivers. Their list and their secrets are read when it is sent. */
export interface NotificationItem extends OutboxItem {
  readonly topic: NotifyTopic;
  readonly environment: string;
  /** Absent if a job failed before it had a run. */
  readonly run?: string;
  readonly eventType: string;
  /** JSON. */
  readonly detail: string;
  /** Absent if only webhooks get the event. */
  readonly notice?: Notice;
  /** The number of the approval request that the notice asks for. */
  readonly request?: number;
  /** The names of the receivers that have accepted the event, or refused it for good. */
  readonly served?: ReadonlySet<string>;
  /** By receiver's name, the earliest time of its next attempt, epoch ms. */
  readonly retryAt?: Readonly<Record<string, number>>;
}

export interface Notification extends Pick<NotificationItem, 'topic' | 'request'> {
  readonly event: PublishedEvent;
  readonly notice: Notice | undefined;
  /** Notifications with equal values are sent once. Default: the event's id. */
  readonly once?: readonly unknown[];
}

export const wantsNotification = ({ receivers }: Pick<Ports, 'receivers'>, run: Run, topic: NotifyTopic): boolean =>
  receivers !== undefined && run.settings.notifies?.includes(topic) === true;

/** Call it before the write after which the step is no longer repeated. The item outlives its delivery, so a repeated call sends nothing. */
export async function queueNotification(
  ports: Ports,
  run: Run,
  { event, notice, once, ...rest }: Notification,
): Promise<void> {
  const { repository, environment } = run;
  const key = notificationOutboxKey(repository.id, once ? sha256(JSON.stringify(once)).slice(0, 32) : event.detail.id);
  const item = {
    ...rest,
    type: 'notification' as const,
    repository,
    environment,
    run: run.id,
    eventType: event.type,
    detail: JSON.stringify({ ...event.detail, url: event.detail.url ?? (await linkWithoutConsole(ports, run)) }),
    ...(notice && { notice }),
  };
  await deferWith(ports, key, undefined, item, true);
}

async function linkWithoutConsole(ports: Ports, run: Run): Promise<string | undefined> {
  const repositoryUrl = ports.codeHost.channels?.repositoryUrl(run.repository);
  if (repositoryUrl === undefined) return ports.jobUrl;
  return (await checkUrlOf(ports, run)) ?? `${repositoryUrl}/commit/${run.commit}`;
}

/** Local and CI state has no sweep, so each run retries what earlier ones left. Only a job for the same environment has their secrets. */
export async function retryNotifications(ports: Ports, run: Run): Promise<void> {
  if (modeOf(ports).hasTimers || !ports.receivers || !run.settings.notifies) return;
  // A user who only plans may lack the receivers' secrets too.
  if (kindOf(run) === 'plan') return;
  const due = await ports.table.list({ index: 'due', partition: unsent, atMost: isoNow(ports.clock) });
  for (const item of due as unknown as NotificationItem[]) {
    const isHere = item.repository?.id === run.repository.id && item.environment === run.environment;
    if (item.type === 'notification' && isHere) await queueSend(ports, item, run.repository.id, 0);
  }
}
