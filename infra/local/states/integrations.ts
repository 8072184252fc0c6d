import { z } from 'zod';
import { unsupported } from '../template/unsupported.ts';
import { type Definition, tasksOf } from './definition.ts';

const sendMessage = 'arn:aws:states:::sqs:sendMessage';
const waiting = '.waitForTaskToken';

const known = new Set([sendMessage, sendMessage + waiting]);

/** SendMessage parameters. An object body is sent as JSON. */
const parametersSchema = z.looseObject({ QueueUrl: z.string(), MessageBody: z.unknown() });

export interface Message {
  readonly queueUrl: string;
  readonly body: string;
}

export function messageOf(parameters: unknown): Message {
  const { QueueUrl, MessageBody } = parametersSchema.parse(parameters);
  return { queueUrl: QueueUrl, body: typeof MessageBody === 'string' ? MessageBody : JSON.stringify(MessageBody) };
}

export const waitsForToken = (resource: string): boolean => resource.endsWith(waiting);

/** @throws LockkeeperError TEMPLATE_UNSUPPORTED if a task uses an unsupported integration or unknown queue. */
export function checkTasks(owner: string, definition: Definition, hasQueue: (url: string) => boolean): void {
  for (const { state, resource, parameters } of tasksOf(definition)) {
    if (!known.has(resource))
      throw unsupported(
        owner,
        `its state ${state} calls ${resource || 'nothing'}, which the local emulator does not support`,
      );
    const url = parameters['QueueUrl'];
    if (typeof url !== 'string' || !hasQueue(url))
      throw unsupported(owner, `its state ${state} sends to ${url}, which is not a queue in this template`);
  }
}
