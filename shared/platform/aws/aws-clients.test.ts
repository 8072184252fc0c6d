import { expect, test } from 'vitest';
import { dynamoReads, dynamoWrites, s3Reads, sqs } from './aws-clients.ts';

const environment = (endpoint: string) => ({ AWS_REGION: 'eu-central-1', AWS_ENDPOINT_URL: endpoint });

test('clients are cached per endpoint', () => {
  expect(dynamoReads(environment('http://127.0.0.1:1'))).toBe(dynamoReads(environment('http://127.0.0.1:1')));
  expect(dynamoReads(environment('http://127.0.0.1:1'))).not.toBe(dynamoReads(environment('http://127.0.0.1:2')));
  expect(dynamoReads(environment('http://127.0.0.1:1'))).not.toBe(dynamoWrites(environment('http://127.0.0.1:1')));
});

test('conditional writes are attempted once, reads more often', async () => {
  expect(await dynamoWrites(environment('http://127.0.0.1:1')).config.maxAttempts()).toBe(1);
  expect(await dynamoReads(environment('http://127.0.0.1:1')).config.maxAttempts()).toBeGreaterThan(1);
});

test('a service endpoint overrides the global one', async () => {
  const client = sqs({ ...environment('http://127.0.0.1:1'), AWS_ENDPOINT_URL_SQS: 'http://127.0.0.1:9' });
  expect((await client.config.endpoint?.())?.port).toBe(9);
});

test('S3 uses path-style URLs only with a custom endpoint', () => {
  expect(s3Reads(environment('http://127.0.0.1:1')).config.forcePathStyle).toBe(true);
  expect(s3Reads({ AWS_REGION: 'eu-central-1' }).config.forcePathStyle).toBe(false);
});
