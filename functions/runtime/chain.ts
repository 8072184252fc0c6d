import middy from '@middy/core';
import type { Context } from 'aws-lambda';
import { problemOf } from '../../shared/errors/error.ts';
import type { Environment } from '../../shared/platform/aws/aws-clients.ts';
import { systemClock } from '../../shared/platform/clock.ts';
import { jsonLog } from '../../shared/platform/log.ts';
import type { Log } from '../../shared/ports/log.ts';
import { createRedactor, type Redactor } from '../../shared/redact/redactor.ts';

/** The log of one invocation. It masks every value registered with the redactor. */
export interface Logging {
  readonly log: Log;
  readonly redactor: Redactor;
}

/** Lambda's context with the invocation's log. */
export type InvocationContext = Context & Logging;

/** A log on stdout that masks the credentials in `environment`. With a `context`, every line carries the request id. */
export function createLogging(environment: Environment, context?: Context): Logging {
  const redactor = createRedactor();
  redactor.registerEnvironment(environment);
  return { redactor, log: jsonLog(redactor, systemClock, (line) => process.stdout.write(line), context) };
}

/**
 * The middy chain of every Lambda function: it adds the log to the context and logs uncaught errors.
 *
 * @param errorResponse what an HTTP function returns after an uncaught error. Without it the invocation fails.
 */
export function lambdaHandler<E, R>(
  handle: (event: E, context: InvocationContext) => Promise<R>,
  errorResponse?: R,
): (event: E, context: Context) => Promise<R> {
  // Middy's early time-out answers just before Lambda's. Lambda would then freeze the process instead of resetting it, and the
  // unfinished work would resume during a later invocation, after its claim has expired.
  const chain = middy<E, R, Error, InvocationContext>({ timeoutEarlyInMillis: 0 })
    .before(({ context }) => void Object.assign(context, createLogging(process.env, context)))
    .onError((request) => {
      const { log, redactor } = request.context;
      const { code, message } = problemOf(request.error);
      log.error('invocation failed', { code, error: request.error });
      // The runtime prints whatever is thrown, unmasked and with its cause.
      request.error = Object.assign(new Error(redactor.mask(message)), { name: request.error?.name ?? 'Error' });
      return errorResponse;
    })
    .handler<E, R>((event, context) => handle(event, context));
  return (event, context) => chain(event, context as InvocationContext);
}
