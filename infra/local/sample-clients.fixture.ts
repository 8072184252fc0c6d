import { DynamoDBClient } from '@aws-sdk/client-dynamodb';
import { S3Client } from '@aws-sdk/client-s3';
import { SendMessageCommand, SQSClient } from '@aws-sdk/client-sqs';
import type { Emulator } from './emulator.ts';

const clientFor = (emulator: Emulator, service: 'DYNAMODB' | 'S3' | 'SQS') => ({
  endpoint: emulator.environment[`AWS_ENDPOINT_URL_${service}`] ?? '',
  region: 'us-east-1',
  credentials: { accessKeyId: 'test', secretAccessKey: 'test' },
  maxAttempts: 1,
});

/** SDK clients for emulator tests. */
export const dynamodbOf = (emulator: Emulator): DynamoDBClient => new DynamoDBClient(clientFor(emulator, 'DYNAMODB'));
export const s3Of = (emulator: Emulator): S3Client => new S3Client(clientFor(emulator, 'S3'));
export const sqsOf = (emulator: Emulator): SQSClient => new SQSClient(clientFor(emulator, 'SQS'));

/** Sends one message to a queue by logical id. */
export async function sendTo(emulator: Emulator, queueId: string, body: string, delaySeconds = 0): Promise<void> {
  const client = sqsOf(emulator);
  await client.send(
    new SendMessageCommand({ QueueUrl: emulator.physical(queueId), MessageBody: body, DelaySeconds: delaySeconds }),
  );
  client.destroy();
}
