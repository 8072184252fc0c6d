import type { z } from 'zod';
import { LockkeeperError } from '../../shared/errors/error.ts';

const maxIssues = 5;

/** Parses an SQS message body. @throws LockkeeperError MESSAGE_UNREADABLE, naming the invalid fields but not their values, which may be secret. */
export function parseMessage<M>(body: string, schema: z.ZodType<M>): M {
  const read = schema.safeParse(parseJson(body));
  if (read.success) return read.data;
  const issues = read.error.issues
    .slice(0, maxIssues)
    .map(({ path, code }) => `${path.length > 0 ? path.join('.') : 'body'} (${code})`);
  throw unreadable(`This version does not support the queue message’s format: ${issues.join(', ')}.`);
}

function parseJson(body: string): unknown {
  try {
    return JSON.parse(body);
  } catch {
    throw unreadable('The queue message is not valid JSON.');
  }
}

const unreadable = (message: string): LockkeeperError => new LockkeeperError({ code: 'MESSAGE_UNREADABLE', message });
