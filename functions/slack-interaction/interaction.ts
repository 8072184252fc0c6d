import type { APIGatewayProxyEventV2, APIGatewayProxyStructuredResultV2 } from 'aws-lambda';
import type { Log } from '../../shared/ports/log.ts';
import type { RecordPorts } from '../recording/put-once.ts';
import { type AdmissionRules, admit } from './admission.ts';
import { recordAndQueue } from './record.ts';

export interface InteractionPorts extends RecordPorts, AdmissionRules {
  readonly clock: RecordPorts['clock'];
  readonly log: Log;
}

type HttpResponse = APIGatewayProxyStructuredResultV2;

/**
 * Verifies, stores and queues a click. The controller does the rest, because Slack waits only three seconds and Lambda freezes after
 * responding. Duplicates also get 200, since Slack shows any other status as an error.
 */
export async function handleInteraction(ports: InteractionPorts, event: APIGatewayProxyEventV2): Promise<HttpResponse> {
  try {
    const verdict = await admit(event, ports);
    if (!verdict.admitted) {
      const message = `slack interaction returned ${verdict.status}: ${verdict.reason}`;
      ports.log[verdict.status === 200 ? 'info' : 'warn'](message, { status: verdict.status });
      return { statusCode: verdict.status };
    }
    const delivery = await recordAndQueue(ports, verdict.body, verdict.click);
    const { click } = verdict;
    const about = { ...('verdict' in click && { run: click.approvalRequest.run }), user: click.user };
    const button = 'hold' in click ? click.hold.verb : 'rollback' in click ? 'rollback' : click.verdict;
    if (delivery === undefined) ports.log.warn('ignored a duplicate slack click', about);
    else ports.log.info('slack click recorded and queued', { delivery, ...about, verdict: button });
    return { statusCode: 200 };
  } catch (error) {
    ports.log.error('slack interaction failed: whoever clicked is told to try again', {
      status: 503,
      error: error instanceof Error ? error.message : 'unknown',
    });
    return { statusCode: 503 };
  }
}
