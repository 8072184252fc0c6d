/**
 * Deadlines for jobs that requeue themselves and have no shorter limit of their own. Lambda's recursive loop detection is off for the
 * queue functions, so nothing else ends such a chain. docs/reference/limits.md#aws-limits lists every self-requeue.
 */
import { advised } from '../errors/advice.ts';
import { type Problem, permanentError } from '../errors/error.ts';
import { isoTime } from '../time/timestamps.ts';

const HOUR = 3_600_000;

const lineWaits = {
  provider: {
    ms: HOUR,
    text: 'one hour for its provider, which keeps asking it to retry later',
    check: 'the provider’s rate limits and status',
  },
  // Longer than the longest `time_limit`, with room for restarts.
  tool: { ms: 24 * HOUR, text: '24 hours for its tool job to end', check: 'that the job’s build has stopped' },
} as const;

/** The problem of a line that has requeued itself for too long; undefined while it may go on. */
export function overdueLine(
  line: string,
  waitsFor: keyof typeof lineWaits,
  waitedMs: number,
  lastAnswer?: string,
): Problem | undefined {
  const { ms, text, check } = lineWaits[waitsFor];
  if (waitedMs <= ms) return undefined;
  return {
    code: 'WAIT_TIMEOUT',
    message: `Line ${line} waited more than ${text}.${lastAnswer ? ` Last response: ${lastAnswer}` : ''}`,
    ...advised({ verb: 'retry', first: `check ${check}` }),
  };
}

const LEASE_WAIT_HOURS = 48;

/** @throws a permanent LOCK_HELD when the run has waited too long for its scope's lease. */
export function limitLeaseWait(run: string, holder: string, waitedMs: number): void {
  if (waitedMs <= LEASE_WAIT_HOURS * HOUR) return;
  throw permanentError({
    code: 'LOCK_HELD',
    message: `The run waited more than ${LEASE_WAIT_HOURS} hours for the lease, which run ${holder} holds.`,
    ...advised(
      { verb: 'log', run: holder, to: 'see what that run is doing' },
      { verb: 'retry', run, when: 'Once it has ended' },
    ),
  });
}

/** How long a control step that keeps crashing is queued again after each dead letter, ms. */
export const longestCrashLoop = 6 * HOUR;

/** How long an approved run waits for GitHub, ms. */
export const longestHostOutage = 24 * HOUR;

/** @throws a permanent WAIT_TIMEOUT when GitHub is still unreachable at `deadline` (epoch ms). */
export function limitHostWait(run: string, deadline: number, now: number): void {
  if (now < deadline) return;
  throw permanentError({
    code: 'WAIT_TIMEOUT',
    message: `GitHub was still unreachable at ${isoTime(deadline)}, so the run stopped waiting.`,
    ...advised({ verb: 'retry', run, when: 'When GitHub responds again' }),
  });
}
