import type { APIGatewayProxyEventV2, APIGatewayProxyStructuredResultV2 } from 'aws-lambda';
import { controlFormat } from '../../events/control/control-format.ts';
import type { HoldClick, RollbackClick } from '../../events/slack-click.ts';
import { sha256OfParts } from '../../shared/json/sha256.ts';
import { slackClickCodec } from '../../shared/model/event/codec.ts';
import type { Log } from '../../shared/ports/log.ts';
import { clickIdOf, deliveryKey } from '../../shared/table/keys.ts';
import { epochSeconds, isoNow } from '../../shared/time/timestamps.ts';
import { putOnce, type RecordPorts } from '../recording/put-once.ts';
import { type AdmissionRules, admit, type Click } from './admission.ts';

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

/** Far longer than the window in which a replayed request has a valid signature. */
const SEVEN_DAYS_S = 7 * 24 * 3600;

/**
 * Stores the click, then queues it (P6). After a crash between the two steps, the sweep queues it.
 * A duplicate is not queued, unless a lost response makes it indistinguishable from our own write. The controller skips processed clicks.
 * @returns the record id, or undefined for a duplicate.
 * @throws ResponseLost if two DynamoDB responses are lost. Queue errors propagate.
 */
async function recordAndQueue(ports: RecordPorts, body: Uint8Array, click: Click): Promise<string | undefined> {
  const id = clickIdOf(sha256OfParts(['slack:', body]).slice(0, 32));
  const receivedAt = isoNow(ports.clock);
  const ttl = epochSeconds(ports.clock.now()) + SEVEN_DAYS_S;
  const recorded = { status: 'recorded', receivedAt, since: receivedAt, writeId: ports.ids.fresh(), ttl } as const;
  const common = { kind: 'slack', id, ...recorded } as const;
  const put =
    'hold' in click
      ? ({ format: 2, ...common, ...click } satisfies HoldClick)
      : 'rollback' in click
        ? ({ format: 3, ...common, ...click } satisfies RollbackClick)
        : slackClickCodec.encode({ format: 1, ...common, ...click });
  if (!(await putOnce(ports.table, deliveryKey(id), put))) return undefined;
  await ports.queues.control({ format: controlFormat.wake, run: id, group: click.repository.id });
  return id;
}
