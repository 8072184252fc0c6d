import type { SQSRecord } from 'aws-lambda';
import { failedRequest, isPermanent } from '../../shared/errors/details.ts';
import { isOutage, problemOf } from '../../shared/errors/error.ts';
import { RetryLater } from '../../shared/errors/retry-later.ts';
import { hashedJitter } from '../../shared/json/sha256.ts';
import { ResponseLost } from '../../shared/ports/table.ts';

/** Only a dead-letter queue delivers a message more often. It has no limit, so fast retries must end here. */
const MAX_FAST_RECEIVES = 10;

/**
 * Seconds until a message is delivered again after an AWS request failed; undefined for any other error.
 *
 * A temporary failure backs off by receive count (5, 25, 125 … seconds, less up to half), so that a short outage does not use up the receives.
 * A permanent refusal that the job could not record uses them up quickly, so that the dead-letter function fails the run.
 */
export function redeliverySeconds(
  error: unknown,
  { messageId, attributes }: SQSRecord,
  longest: number,
): number | undefined {
  const problem = problemOf(error);
  if (!(error instanceof RetryLater || error instanceof ResponseLost || problem.code === 'STORE_UNREACHABLE'))
    return undefined;
  const receives = Number(attributes.ApproximateReceiveCount);
  if (isPermanent(problem) && receives <= MAX_FAST_RECEIVES) return 1;
  return Math.ceil(Math.min(longest, 5 ** receives) * (1 - hashedJitter(`${messageId} ${receives}`)));
}

/**
 * Seconds until a message is delivered again after GitHub was unavailable, limited requests or refused a new token; undefined for any other
 * error. A rate limit is waited out, with up to half a minute more so that the waiting messages do not return at once.
 */
export function codeHostSeconds(
  error: unknown,
  { messageId, attributes }: SQSRecord,
  longest: number,
): number | undefined {
  const receives = Number(attributes.ApproximateReceiveCount);
  const jitter = hashedJitter(`${messageId} ${receives}`);
  if (error instanceof RetryLater)
    return error.because === 'limited' ? error.seconds + Math.ceil(Math.min(60, error.seconds) * jitter) : undefined;
  const { host, status } = failedRequest(error);
  const mayPass = isOutage(problemOf(error).code) || status === 401;
  return host === 'github' && mayPass ? Math.ceil(Math.min(longest, 5 ** receives) * (1 - jitter)) : undefined;
}

/** Half of the control queue's receives, so that waiting for GitHub never dead-letters a message that the sweep would send again. */
export const maxCodeHostReceives = 5;
