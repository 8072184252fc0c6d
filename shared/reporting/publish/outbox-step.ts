import type { Key } from '../../ports/table.ts';
import type { Ports } from '../../runtime/ports.ts';
import { type PlansItem, sendPlansComment } from './github/plans-comment.ts';
import { type PolicyItem, sendInvalidPolicy } from './invalid-policy.ts';
import { type EventItem, sendEvent } from './notifications/announce.ts';
import type { NotificationItem } from './notifications/notification.ts';
import { sendNotification } from './notifications/send-notification.ts';
import { type OutboxItem, sendPending } from './outbox/outbox.ts';
import { type CheckItem, resendCheck } from './outbox/outbox-check.ts';
import { type CommentItem, sendComment } from './outbox/outbox-comment.ts';
import { type DeploymentsItem, sendDeployments } from './outbox/outbox-deployments.ts';
import { type HoldItem, type SoakItem, sendHoldNotice, sendSoakNotice } from './slack/slack-hold.ts';

/** Handles a queue message about an outbox item. */
export async function outboxStep(ports: Ports, key: Key): Promise<void> {
  const item = (await ports.table.get(key)) as OutboxItem | undefined;
  switch (item?.type) {
    case 'check':
      return sendPending(ports, item as CheckItem, resendCheck);
    case 'comment':
      return sendPending(ports, item as CommentItem, sendComment);
    case 'deployments':
      return sendPending(ports, item as DeploymentsItem, sendDeployments);
    case 'plans':
      return sendPending(ports, item as PlansItem, sendPlansComment);
    case 'policy':
      return sendPending(ports, item as PolicyItem, sendInvalidPolicy);
    case 'event':
      return sendPending(ports, item as EventItem, sendEvent);
    case 'hold':
      return sendPending(ports, item as HoldItem, sendHoldNotice);
    case 'soak':
      return sendPending(ports, item as SoakItem, sendSoakNotice);
    case 'notification':
      return sendPending(ports, item as NotificationItem, sendNotification);
    case undefined:
      return;
  }
}
