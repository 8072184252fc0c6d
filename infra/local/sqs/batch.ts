import type { Message, MessageAttributeValue } from '@aws-sdk/client-sqs';
import { z } from 'zod';
import { region } from '../template/endpoints.ts';
import { traceAttribute } from '../wire/trace-header.ts';

/** The records of an SQS event, as Lambda hands them to a function. */
export function recordsOf(messages: readonly Message[], queueArn: string): unknown[] {
  return messages.map(({ MessageAttributes: { [traceAttribute]: trace, ...own } = {}, ...message }) => ({
    messageId: message.MessageId,
    receiptHandle: message.ReceiptHandle,
    body: message.Body,
    attributes: { ...message.Attributes, ...(trace ? { AWSTraceHeader: trace.StringValue } : {}) },
    messageAttributes: Object.fromEntries(Object.entries(own).map(([name, value]) => [name, attributeOf(value)])),
    md5OfBody: message.MD5OfBody,
    eventSource: 'aws:sqs',
    eventSourceARN: queueArn,
    awsRegion: region,
  }));
}

function attributeOf(value: MessageAttributeValue): unknown {
  const binary = value.BinaryValue && Buffer.from(value.BinaryValue).toString('base64');
  return {
    stringValue: value.StringValue,
    binaryValue: binary,
    stringListValues: [],
    binaryListValues: [],
    dataType: value.DataType,
  };
}

const answerSchema = z
  .looseObject({ batchItemFailures: z.array(z.looseObject({ itemIdentifier: z.string().min(1) })).nullish() })
  .nullish();

/**
 * Reads failed ids from a partial batch response. A malformed response or unknown id fails the whole batch. In a FIFO batch, messages after
 * the first failure fail too.
 */
export function failedMessageIds(response: unknown, messages: readonly Message[], fifo: boolean): ReadonlySet<string> {
  const ids = messages.map((message) => message.MessageId ?? '');
  const parsed = answerSchema.safeParse(response);
  if (!parsed.success) return new Set(ids);
  const named = (parsed.data?.batchItemFailures ?? []).map((failure) => failure.itemIdentifier);
  if (named.some((id) => !ids.includes(id))) return new Set(ids);
  if (fifo && named.length > 0) return new Set(ids.slice(ids.findIndex((id) => named.includes(id))));
  return new Set(named);
}
