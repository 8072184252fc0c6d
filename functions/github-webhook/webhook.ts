import type { APIGatewayProxyEventV2, APIGatewayProxyStructuredResultV2, Context } from 'aws-lambda';
import type { Log } from '../../shared/ports/log.ts';
import type { RecordPorts } from '../recording/put-once.ts';
import { type AdmissionRules, admit } from './admission.ts';
import { recordAndQueue } from './record.ts';

export interface WebhookWorld extends RecordPorts, AdmissionRules {
  readonly log: Log;
}

type Answer = APIGatewayProxyStructuredResultV2;

/** Handles one delivery. After a 503 GitHub shows the delivery as failed, and it is safe to redeliver. */
export function webhook(world: WebhookWorld): (event: APIGatewayProxyEventV2, context: Context) => Promise<Answer> {
  return (event) =>
    receive(world, event).catch((error: unknown) => {
      world.log.error('webhook failed: fix the cause, then redeliver the event', {
        status: 503,
        error: error instanceof Error ? error.message : 'unknown',
      });
      return answer(503, { message: 'the event could not be stored or queued: redeliver it' });
    });
}

async function receive(world: WebhookWorld, event: APIGatewayProxyEventV2): Promise<Answer> {
  const verdict = await admit(event, world);
  if (!verdict.admitted) {
    const { status, reason } = verdict;
    const [delivery, name] = [event.headers['x-github-delivery'], event.headers['x-github-event']];
    world.log[status < 300 ? 'info' : 'warn'](`webhook returned ${status}: ${reason}`, { status, delivery, event: name });
    return answer(status, status === 204 ? undefined : { message: reason });
  }
  const { delivery, happening } = verdict;
  const intake = await recordAndQueue(world, delivery, happening);
  const action = 'action' in happening ? { action: happening.action } : {};
  world.log.info('event recorded and queued', { intake, delivery, event: happening.event, ...action, repository: happening.repository.id });
  return answer(202, { intake });
}

const answer = (statusCode: number, body?: object): Answer =>
  body === undefined ? { statusCode } : { statusCode, headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) };
