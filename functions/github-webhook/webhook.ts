import type { APIGatewayProxyEventV2, APIGatewayProxyStructuredResultV2, Context } from 'aws-lambda';
import type { Log } from '../../shared/ports/log.ts';
import type { RecordPorts } from '../recording/put-once.ts';
import { type AdmissionRules, admit } from './admission.ts';
import { wakeCheckWatchers } from './finished-check.ts';
import { recordAndQueue } from './record.ts';

export interface WebhookPorts extends RecordPorts, AdmissionRules {
  readonly table: RecordPorts['table'] & AdmissionRules['table'];
  readonly log: Log;
}

type HttpResponse = APIGatewayProxyStructuredResultV2;

/** Handles one delivery. After a 503 GitHub shows the delivery as failed, and it is safe to redeliver. */
export function webhook(
  ports: WebhookPorts,
): (event: APIGatewayProxyEventV2, context: Context) => Promise<HttpResponse> {
  return (event) =>
    receive(ports, event).catch((error: unknown) => {
      ports.log.error('webhook failed: fix the cause, then redeliver the event', {
        status: 503,
        error: error instanceof Error ? error.message : 'unknown',
      });
      return respond(503, { message: 'the event could not be stored or queued: redeliver it' });
    });
}

async function receive(ports: WebhookPorts, event: APIGatewayProxyEventV2): Promise<HttpResponse> {
  const admission = await admit(event, ports);
  if (!admission.admitted) {
    const { status, reason } = admission;
    const [delivery, name] = [event.headers['x-github-delivery'], event.headers['x-github-event']];
    const message = `webhook returned ${status}: ${reason}`;
    ports.log[status < 300 ? 'info' : 'warn'](message, { status, delivery, event: name });
    return respond(status, status === 204 ? undefined : { message: reason });
  }
  if ('check' in admission) {
    const woken = await wakeCheckWatchers(ports, admission.check);
    const status = woken.length > 0 ? 202 : 204;
    ports.log.info('a check has finished', { status, woken, repository: admission.check.repository });
    return respond(status, status === 204 ? undefined : { woken });
  }
  const { delivery, happening } = admission;
  const intake = await recordAndQueue(ports, delivery, happening);
  const action = 'action' in happening ? { action: happening.action } : {};
  ports.log.info('event recorded and queued', {
    intake,
    delivery,
    event: happening.event,
    ...action,
    repository: happening.repository.id,
  });
  return respond(202, { intake });
}

const respond = (statusCode: number, body?: object): HttpResponse =>
  body === undefined
    ? { statusCode }
    : { statusCode, headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) };
