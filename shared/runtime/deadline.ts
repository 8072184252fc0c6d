import { RetryLater } from '../errors/error.ts';
import type { WriteGuard } from '../http/request.ts';
import type { Clock } from '../ports/clock.ts';

/** The earlier of the job claim's expiry and the lease deadline, on the local clock (P1.2). */
export interface Deadline extends WriteGuard {
  /** Throws RetryLater if a write lasting `ms` could end after the deadline. */
  beforeWrite(ms: number): void;
}

export function deadline(clock: Clock, ...instants: readonly number[]): Deadline {
  const at = Math.min(...instants);
  return {
    beforeWrite(ms) {
      if (clock.now() + ms > at) throw new RetryLater('too little time is left to start a write', 1);
    },
  };
}

/** For calls that must not write to a provider. An attempt to do so is a bug in the op. */
export const readOnlyGuard: WriteGuard = {
  beforeWrite() {
    throw new Error('An op tried to write to its provider in a read-only call');
  },
};
