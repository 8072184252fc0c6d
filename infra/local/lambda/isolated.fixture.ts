import type { SQSEvent } from 'aws-lambda';

/** Calls the test server and returns when it responds. */
export async function handler({ Records }: SQSEvent): Promise<void> {
  for (const { body, attributes } of Records) {
    const work = {
      pid: process.pid,
      body,
      attempt: attributes.ApproximateReceiveCount,
      function: process.env['AWS_LAMBDA_FUNCTION_NAME'],
    };
    await fetch(process.env['PROVIDER'] ?? '', { method: 'POST', body: JSON.stringify(work) });
  }
}
