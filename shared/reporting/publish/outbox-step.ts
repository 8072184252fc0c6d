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
      return sendPending(ports, item as CheckItem, (claimed) => resendCheck(ports, claimed));
    case 'comment':
      return sendPending(ports, item as CommentItem, (claimed) => sendComment(ports, claimed));
    case 'deployments':
      return sendPending(ports, item as DeploymentsItem, (claimed) => sendDeployments(ports, claimed));
    case 'plans':
      return sendPending(ports, item as PlansItem, (claimed) => sendPlansComment(ports, claimed));
    case 'policy':
      return sendPending(ports, item as PolicyItem, (claimed) => sendInvalidPolicy(ports, claimed));
    case 'event':
      return sendPending(ports, item as EventItem, (claimed) => sendEvent(ports, claimed));
    case 'hold':
      return sendPending(ports, item as HoldItem, (claimed) => sendHoldNotice(ports, claimed));
    case 'soak':
      return sendPending(ports, item as SoakItem, (claimed) => sendSoakNotice(ports, claimed));
    case 'notification':
      return sendPending(ports, item as NotificationItem, (claimed) => sendNotification(ports, claimed));
    case undefined:
      return;
  }
}
