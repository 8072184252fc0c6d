import type { Intake } from '../../events/intake.ts';

/** `start` is the idempotency key from which run ids are derived. `by` is the triggering user. */
export interface Cause {
  readonly start: string;
  readonly by: string;
}

export const causeOf = ({ id, sender }: Intake): Cause => ({ start: id, by: sender.login });
