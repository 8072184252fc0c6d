import type { z } from 'zod';
import { codedError, type LockkeeperError } from '../../shared/errors/error.ts';
import { tryParseJson } from '../../shared/json/try-parse.ts';

const maxIssues = 5;

/** Parses an SQS message body. @throws LockkeeperError MESSAGE_UNREADABLE, naming the invalid fields but not their values, which may be secret. */
export function parseMessage<M>(body: string, schema: z.ZodType<M>): M {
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
