import { divertOutput } from '../output/function-log.ts';
import { journaled } from './journal.ts';

const required = (name: string): string => {
  const value = process.env[name];
  if (value === undefined) throw new Error(`the demo worker needs ${name}`);
  return value;
};

process.env['AWS_ENDPOINT_URL_DYNAMODB'] = required('DEMO_PROXY');
divertOutput(required('DEMO_LOG'));

const product = await import(required('DEMO_WORKER'));

export const handler = journaled(required('DEMO_JOURNAL'), 'line-worker', product.handler);
