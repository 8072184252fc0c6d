import { BatchProcessor, EventType, processPartialResponse } from '@aws-lambda-powertools/batch';
import type { Context, SQSBatchResponse, SQSEvent, SQSRecord } from 'aws-lambda';
import type { z } from 'zod';
import { hintOf } from '../../shared/advice/sentences.ts';
import { failedRequest, isPermanent } from '../../shared/errors/details.ts';
import { codedError, isOutage, type LockkeeperError, problemOf, RetryLater } from '../../shared/errors/error.ts';
import { tryParseJson } from '../../shared/json/json-value.ts';
import { hashedJitter } from '../../shared/json/sha256.ts';
import type { Log } from '../../shared/ports/log.ts';
import { ResponseLost } from '../../shared/ports/table.ts';
import type { WorkerPorts } from '../../shared/runtime/ports.ts';

/** Makes the message visible in its source queue again after `seconds`. */
export type Requeue = (record: SQSRecord, seconds: number) => Promise<void>;

type LoggingPorts = Pick<WorkerPorts, 'log' | 'redactor' | 'timing'>;

interface QueueJob<M extends object, W extends LoggingPorts> {
  readonly message: z.ZodType<M>;
  /** Creates the ports for one record. */
  readonly open: () => W | Promise<W>;
  /** Fallback logger for failures that occur before the ports exist. */
  readonly log: () => Log;
  readonly requeue: Requeue;
  readonly work: (ports: W, message: M) => Promise<void>;
  /** Retry delay in seconds when another worker holds the claim. Defaults to the claim's remaining time. */
  readonly claimDelay?: (claimEnds: number, receives: number) => number;
  /** Retry delay in seconds after any other error. Defaults to the visibility timeout. */
  readonly failureDelay?: (ports: W, receives: number) => number | undefined;
  /** Whether the table still marks the message's work as due, so that the sweep sends it again. */
  readonly isSwept?: (message: M) => boolean;
}

/**
 * Creates an SQS handler that reports failures per record. A job that must wait is requeued, with backoff after a failed AWS or GitHub request. Any
 * other error, including an unreadable body, is retried after the visibility timeout until the message is dead-lettered. Every failure is
 * logged, but ordinary waits are not.
 */
export function queueJob<M extends object, W extends LoggingPorts>(job: QueueJob<M, W>) {
  const { message, open, log, requeue, work, claimDelay = (claimEnds) => claimEnds, isSwept = () => false } = job;
  const processRecord = async (record: SQSRecord): Promise<void> => {
    let parsed: M | undefined;
    let ports: W | undefined;
    try {
      parsed = parseMessage(record.body, message);
      ports = await open();
      await work(ports, parsed);
    } catch (error) {
      const receives = Number(record.attributes.ApproximateReceiveCount);
      const hostSeconds = codeHostSeconds(error, record, visibilitySeconds(ports));
      if (hostSeconds !== undefined && receives >= maxCodeHostReceives && parsed && isSwept(parsed))
        return ports?.log.error('GitHub keeps refusing a job, which is left to the schedule', {
          ...messageFields(record, parsed),
          ...errorFields(error, ports),
        });
      if (error instanceof RetryLater && error.because !== 'unavailable') {
        await requeue(
          record,
          hostSeconds ?? (error.because === 'claimed' ? claimDelay(error.seconds, receives) : error.seconds),
        );
        throw error;
      }
      const retrySeconds =
        hostSeconds ??
        redeliverySeconds(error, record, visibilitySeconds(ports)) ??
        (ports && job.failureDelay?.(ports, receives));
      const fields = { ...messageFields(record, parsed), ...errorFields(error, ports), retrySeconds };
      (ports?.log ?? log())[error instanceof RetryLater ? 'warn' : 'error'](
        parsed ? 'a job failed; the message will be retried' : 'a message cannot be read',
        fields,
      );
      if (retrySeconds !== undefined) await requeue(record, retrySeconds);
      throw error;
    }
  };
  // BatchProcessor holds a batch's failures, and the local emulator runs invocations concurrently, so each invocation needs its own.
  return (event: SQSEvent, context: Context): Promise<SQSBatchResponse> =>
    processPartialResponse(event, processRecord, new BatchProcessor(EventType.SQS), {
      context,
      throwOnFullBatchFailure: false,
    }) as Promise<SQSBatchResponse>;
}

/** The queue's visibility time-out, which a lease outlasts: six function time-outs. */
const visibilitySeconds = (ports: LoggingPorts | undefined): number =>
  (6 * (ports?.timing.functionTimeout ?? 30_000)) / 1000;

/** Log fields that identify the message. The rest of the body is never logged. */
function messageFields(
  { messageId, eventSourceARN, attributes }: SQSRecord,
  parsed: object | undefined,
): Record<string, unknown> {
  const about = Object.entries(parsed ?? {}).filter(([field]) =>
    ['run', 'line', 'phase', 'look', 'group'].includes(field),
  );
  return {
    messageId,
    queue: eventSourceARN?.split(':').at(-1),
    receives: Number(attributes.ApproximateReceiveCount),
    ...Object.fromEntries(about),
  };
}

function errorFields(error: unknown, ports: LoggingPorts | undefined): Record<string, unknown> {
  const { code, message, hint } =
    error instanceof RetryLater
      ? {
          code: error.because === 'limited' ? 'PROVIDER_AGAIN' : 'STORE_UNREACHABLE',
          message: error.message,
          hint: undefined,
        }
      : { ...problemOf(error), hint: hintOf(problemOf(error)) };
  return { code, why: ports?.redactor.mask(message) ?? message, hint };
}

/** Control steps are short and their queue allows many receives, so back off exponentially instead of waiting for the claim to expire. */
export const controlBackoff = (claimEnds: number, receives: number): number => Math.min(claimEnds, 2 ** (receives - 1));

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
function codeHostSeconds(error: unknown, { messageId, attributes }: SQSRecord, longest: number): number | undefined {
  const receives = Number(attributes.ApproximateReceiveCount);
  const jitter = hashedJitter(`${messageId} ${receives}`);
  if (error instanceof RetryLater)
    return error.because === 'limited' ? error.seconds + Math.ceil(Math.min(60, error.seconds) * jitter) : undefined;
  const { host, status } = failedRequest(error);
  const mayPass = isOutage(problemOf(error).code) || status === 401;
  return host === 'github' && mayPass ? Math.ceil(Math.min(longest, 5 ** receives) * (1 - jitter)) : undefined;
}

/** Half of the control queue's receives, so that waiting for GitHub never dead-letters a message that the sweep would send again. */
const maxCodeHostReceives = 5;

const maxIssues = 5;

/** Parses an SQS message body. @throws LockkeeperError MESSAGE_UNREADABLE, naming the invalid fields but not their values, which may be secret. */
function parseMessage<M>(body: string, schema: z.ZodType<M>): M {
  const json = tryParseJson(body);
  if (json === undefined) throw unreadable('The queue message is not valid JSON.');
  const read = schema.safeParse(json);
  if (read.success) return read.data;
  const issues = read.error.issues
    .slice(0, maxIssues)
    .map(({ path, code }) => `${path.length > 0 ? path.join('.') : 'body'} (${code})`);
  throw unreadable(`This version does not support the queue message’s format: ${issues.join(', ')}.`);
}

const unreadable = (message: string): LockkeeperError => codedError('MESSAGE_UNREADABLE', message);
