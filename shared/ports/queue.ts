import type { ControlMessage } from '../../events/control/control-message.ts';
import type { LineMessage } from '../../events/line-message.ts';

/**
 * The two queues. No message carries a secret; every message may arrive twice, late, or in another order.
 *
 * @throws LockkeeperError STORE_UNREACHABLE; some or all of the messages may have been sent.
 */
export interface Queues {
  /** Wakes the controller for one inbound event or run, after `delaySeconds` (0 to 900). */
  control(message: ControlMessage, delaySeconds?: number): Promise<void>;
  /** Queues jobs for the line workers, in batches of ten. */
  lines(messages: readonly LineMessage[], delaySeconds?: number): Promise<void>;
}

/** The longest delay that SQS allows. It is also the time between two sweeps. */
export const maxQueueDelaySeconds: number = 900;
