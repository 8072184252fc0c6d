/** Wraps the line worker's bundle for the demo: routes DynamoDB through the proxy, logs to a file and records invocations. */
import { appendFileSync } from 'node:fs';
import { journaled } from './journal.ts';

const required = (name: string): string => {
  const value = process.env[name];
  if (value === undefined) throw new Error(`the demo worker needs ${name}`);
  return value;
};

process.env['AWS_ENDPOINT_URL_DYNAMODB'] = required('DEMO_PROXY');
const log = required('DEMO_LOG');
process.stdout.write = ((chunk: string | Uint8Array) => {
  appendFileSync(log, chunk);
  return true;
}) as typeof process.stdout.write;

const product = await import(required('DEMO_WORKER'));

export const handler = journaled(
  required('DEMO_JOURNAL'),
  'line-worker',
  product.handler as Parameters<typeof journaled>[2],
);
