/** The real Lambda handlers on the harness, with fresh ports for each invocation. */

import type {
  APIGatewayProxyEventV2,
  APIGatewayProxyStructuredResultV2,
  Context,
  SQSBatchResponse,
  SQSRecord,
} from 'aws-lambda';
import { deadLetterJob } from '../../../functions/dead-letter/job.ts';
import { webhook } from '../../../functions/github-webhook/webhook.ts';
import { lineJob } from '../../../functions/line-worker/job.ts';
import { controlJob } from '../../../functions/run-controller/job.ts';
import { allowList } from '../../../functions/runtime/allow-list.ts';
import type { Requeue } from '../../../functions/runtime/queue-job.ts';
import { requestNightlyCleanup } from '../../../functions/schedule/nightly.ts';
import { runPeriodicTasks } from '../../../functions/schedule/periodic.ts';
import { handleInteraction } from '../../../functions/slack-interaction/interaction.ts';
import type { ReceivedMessage } from '../ports/redelivery.ts';
import { type Harness, repository } from './harness.ts';
import type { Jobs } from './poller.ts';
import { signingSecret } from './slack.ts';

export const webhookSecret = 'the webhook secret of the simulator, long enough';

export interface Handlers {
  readonly jobs: Jobs;
  /** Calls the handler for the message's queue. */
  message(mail: ReceivedMessage, record: SQSRecord, requeue: Requeue): Promise<SQSBatchResponse>;
  webhook(event: APIGatewayProxyEventV2): Promise<APIGatewayProxyStructuredResultV2>;
  click(event: APIGatewayProxyEventV2): Promise<APIGatewayProxyStructuredResultV2>;
  schedule(which: 'tick' | 'night', scheduledAt?: number): Promise<unknown>;
}

export function handlersOf(
  harness: Harness,
  { log = () => harness.log, allows = allowList(`${repository.owner}/${repository.name}`) } = {},
): Handlers {
  const context = {} as Context;
  const world = (): ReturnType<Harness['world']> => harness.world();
  const opened = async (): Promise<ReturnType<Harness['world']>> => harness.world();
  const jobs: Jobs = {
    control: (requeue) => controlJob(opened, requeue, log),
    lines: (requeue) => lineJob(opened, requeue, log),
    dead: (requeue) => deadLetterJob(world, requeue, log),
  };
  return {
    jobs,
    message: (mail, record, requeue) => jobs[mail.dead ? 'dead' : mail.queue](requeue)({ Records: [record] }, context),
    async webhook(event) {
      return webhook({ ...world(), secret: async () => webhookSecret, allows })(event, context);
    },
    click: (event) => handleInteraction({ ...world(), signingSecret: async () => signingSecret }, event),
    schedule: (which, scheduledAt) =>
      which === 'tick' ? runPeriodicTasks(world(), scheduledAt) : requestNightlyCleanup(world()),
  };
}
