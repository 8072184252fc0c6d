import { LogFormatter, Logger, LogItem } from '@aws-lambda-powertools/logger';
import type { LogAttributes, UnformattedAttributes } from '@aws-lambda-powertools/logger/types';
import type { Context } from 'aws-lambda';
import type { Clock } from '../ports/clock.ts';
import type { Log } from '../ports/log.ts';
import type { Redactor } from '../redact/redactor.ts';
import { isoNow } from '../time/timestamps.ts';

/** Keys that this format or Powertools owns. A field with one of these names is written with the prefix `field_`. */
const reserved = new Set(['level', 'time', 'message', 'requestId', 'traceId', 'sampling_rate', 'service', 'timestamp']);

/** The keys and lower-case levels that metric filters and the runbook read. */
class LineFormatter extends LogFormatter {
  formatAttributes(
    { logLevel, message, lambdaContext, xRayTraceId }: UnformattedAttributes,
    { time, ...fields }: LogAttributes,
  ): LogItem {
    return new LogItem({
      attributes: {
        level: logLevel.toLowerCase(),
        time,
        message,
        requestId: lambdaContext?.awsRequestId,
        traceId: xRayTraceId,
        ...fields,
      },
    });
  }
}

/** Powertools sends warnings and errors to stderr. The local emulator runs functions in its own process and needs all levels on one stream. */
class SingleStreamLogger extends Logger {
  write: ((line: string) => void) | undefined;

  protected override printLog(_level: number, item: LogItem): void {
    this.write?.(`${JSON.stringify(item.getAttributes(), this.getJsonReplacer())}\n`);
  }
}

/**
 * Powertools Logger behind the redactor: one JSON object per line. Values are masked before the logger sees them, so that a secret
 * can neither leak nor break the JSON. `write` receives the line with its newline.
 */
export function jsonLog(
  redactor: Redactor,
  clock: Pick<Clock, 'now'>,
  write: (line: string) => void,
  context?: Context,
): Log {
  // The level is fixed because alarms count info lines.
  const logger = new SingleStreamLogger({ logLevel: 'INFO', sampleRateValue: 0, logFormatter: new LineFormatter() });
  logger.write = write;
  if (context) logger.addContext(context);
  const at =
    (level: 'info' | 'warn' | 'error') =>
    (message: string, fields: Record<string, unknown> = {}): void => {
      const plain = Object.fromEntries(
        Object.entries(fields).map(([name, value]) => [reserved.has(name) ? `field_${name}` : name, loggable(value)]),
      );
      logger[level](redactor.mask(message), { ...redactor.maskJson(plain), time: isoNow(clock) });
    };
  return { info: at('info'), warn: at('warn'), error: at('error') };
}

/** Plain data at any depth. The redactor does not look inside an Error, and Powertools would print one in full. */
function loggable(value: unknown): unknown {
  if (value instanceof Error) {
    const { name, message, stack } = value;
    return {
      name,
      message,
      ...('code' in value ? { code: value.code } : {}),
      stack,
      ...(value.cause === undefined ? {} : { cause: loggable(value.cause) }),
    };
  }
  if (value instanceof Set || Array.isArray(value)) return [...value].map(loggable);
  if (typeof value !== 'object' || value === null || value instanceof Date) return value;
  return Object.fromEntries(Object.entries(value).map(([name, inner]) => [name, loggable(inner)]));
}
