/** Reads the queues and dead-letter queues on SQS or an emulator, as Lambda's pollers do. */
import {
  CreateQueueCommand,
  DeleteMessageCommand,
  DeleteQueueCommand,
  GetQueueAttributesCommand,
  type Message,
  ReceiveMessageCommand,
} from '@aws-sdk/client-sqs';
import { expect, vi } from 'vitest';
import { sqs } from '../../shared/platform/aws/aws-clients.ts';
import { sqsQueues } from '../../shared/platform/aws/sqs-queues.ts';
import { deferMessage } from '../../shared/platform/aws/visibility.ts';
import { manualClock } from '../support/ports/manual-clock.ts';
import { receives } from '../support/ports/redelivery.ts';
import { type AwsTarget, endpointOf, patience, uniqueName } from './aws-target.ts';
import { losingProxy } from './losing-proxy.ts';
import type { QueuesUnderTest, Received } from './queues-contract.ts';
import { withCleanup } from './with-cleanup.ts';

const operations = { control: 'SendMessage', lines: 'SendMessageBatch' } as const;

/** Creates temporary queues behind a proxy that can drop responses. */
export const queuesAt = (target: AwsTarget): Promise<QueuesUnderTest> =>
  withCleanup((defer) => createQueues(target, defer));

async function createQueues(
  { environment, pollSeconds }: AwsTarget,
  defer: (step: () => unknown) => void,
): Promise<Omit<QueuesUnderTest, 'stop'>> {
  const proxy = await losingProxy(endpointOf(environment, 'SQS'));
  defer(proxy.stop);
  const client = proxy.signed(sqs({ ...environment, AWS_ENDPOINT_URL_SQS: proxy.url }));
  const stamp = uniqueName();
  const attribute = async (QueueUrl: string, name: 'QueueArn' | 'ApproximateNumberOfMessagesDelayed') =>
    (await client.send(new GetQueueAttributesCommand({ QueueUrl, AttributeNames: [name] }))).Attributes?.[name] ?? '';
  const create = async (role: string, Attributes: Record<string, string>) => {
    const { QueueUrl = '' } = await client.send(new CreateQueueCommand({ QueueName: `${stamp}-${role}`, Attributes }));
    defer(() => client.send(new DeleteQueueCommand({ QueueUrl })));
    return QueueUrl;
  };
  const dead = { control: await create('control-dead', {}), lines: await create('lines-dead', {}) };
  const withDead = async (queue: 'control' | 'lines') => {
    const policy = { deadLetterTargetArn: await attribute(dead[queue], 'QueueArn'), maxReceiveCount: receives[queue] };
    return create(queue, { RedrivePolicy: JSON.stringify(policy) });
  };
  const urls = { control: await withDead('control'), lines: await withDead('lines') };

  async function received(QueueUrl: string, VisibilityTimeout: number, WaitTimeSeconds: number): Promise<Message[]> {
    const request = {
      QueueUrl,
      VisibilityTimeout,
      WaitTimeSeconds,
      MaxNumberOfMessages: 10,
      MessageSystemAttributeNames: ['All' as const],
    };
    return (await client.send(new ReceiveMessageCommand(request))).Messages ?? [];
  }

  const finish = (QueueUrl: string, { ReceiptHandle }: Message) =>
    client.send(new DeleteMessageCommand({ QueueUrl, ReceiptHandle }));

  function asReceived(url: string, message: Message): Received {
    const { Body = '', Attributes = {}, ReceiptHandle = '' } = message;
    return {
      message: JSON.parse(Body),
      receives: Number(Attributes.ApproximateReceiveCount),
      group: Attributes.MessageGroupId,
      requeue: (seconds) => deferMessage(client, url, ReceiptHandle, seconds),
      finish: async () => void (await finish(url, message)),
    };
  }

  return {
    queues: sqsQueues({ client, ...urls, clock: manualClock() }),
    receives,
    async receive(queue, hiddenSeconds, how) {
      const url = urls[queue];
      if (how !== 'waiting')
        return (await received(url, hiddenSeconds, pollSeconds)).map((message) => asReceived(url, message));
      return vi.waitFor(async () => {
        const messages = await received(url, hiddenSeconds, 1);
        expect(messages).not.toEqual([]);
        return messages.map((message) => asReceived(url, message));
      }, patience);
    },
    async dead(queue) {
      const messages = await received(dead[queue], 600, pollSeconds);
      for (const message of messages) await finish(dead[queue], message);
      return messages.map(({ Body = '' }) => JSON.parse(Body));
    },
    delayed: async (queue) => Number(await attribute(urls[queue], 'ApproximateNumberOfMessagesDelayed')),
    loseNextSend: (queue) =>
      proxy.next('answer lost', ({ headers }) => headers['x-amz-target'] === `AmazonSQS.${operations[queue]}`),
    afterLoss: 'sent',
    pass: () => undefined,
  };
}
