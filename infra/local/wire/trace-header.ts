import type { IncomingHttpHeaders } from 'node:http';

/** fauxqs does not store `AWSTraceHeader`. It travels in this message attribute, and the poller moves it to where Lambda puts it. */
export const traceAttribute = 'lockkeeper.local.trace';

interface Sent {
  MessageAttributes?: object;
}

/** A request to the SQS emulator, with its body parsed. */
export interface SqsRequest {
  readonly headers: IncomingHttpHeaders;
  readonly body: Sent & { readonly Entries?: Sent[] };
}

/** Stores the `X-Amzn-Trace-Id` header, which the AWS SDK sends from inside a function, with each message of the request. */
export async function storeTraceHeader({ headers, body }: SqsRequest): Promise<void> {
  const trace = headers['x-amzn-trace-id'];
  if (!trace || !String(headers['x-amz-target']).startsWith('AmazonSQS.SendMessage')) return;
  for (const sent of body.Entries ?? [body])
    sent.MessageAttributes = {
      ...sent.MessageAttributes,
      [traceAttribute]: { DataType: 'String', StringValue: trace },
    };
}
