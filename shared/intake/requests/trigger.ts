import type { InboundEvent } from '../../../events/inbound-event.ts';

/** `start` is the idempotency key from which run ids are derived. `by` is the triggering user. */
export interface RunTrigger {
  readonly start: string;
  readonly by: string;
}

export const triggerOf = ({ id, sender }: InboundEvent): RunTrigger => ({ start: id, by: sender.login });
