import { controlFormat } from '../../events/control/control-format.ts';
import type { InboundEvent } from '../../events/inbound-event.ts';
import { inboundEventCodec } from '../../shared/model/event/codec.ts';
import { runKey } from '../../shared/table/keys.ts';
import { epochSeconds, isoNow } from '../../shared/time/timestamps.ts';
import { putOnce, type RecordPorts } from '../recording/put-once.ts';
import { inboundEventId, type ParsedEvent } from './parse-event.ts';

const NINETY_DAYS_S = 90 * 24 * 3600;

/**
 * Stores the event, then queues it (P6). After a crash between the two steps, the sweep or a redelivery queues it.
 * A duplicate is also queued, because the controller skips processed events. No read is needed after a rejected put.
 * @returns the event id.
 * @throws ResponseLost if two DynamoDB responses are lost. Queue errors propagate.
 */
export async function recordAndQueue(ports: RecordPorts, deliveryId: string, event: ParsedEvent): Promise<string> {
  // mutation-point: webhook.event-id
  const id = inboundEventId(deliveryId);
  const receivedAt = isoNow(ports.clock);
  const ttl = epochSeconds(ports.clock.now()) + NINETY_DAYS_S;
  const recorded = { status: 'recorded', receivedAt, since: receivedAt, writeId: ports.ids.fresh(), ttl } as const;
  const inbound: InboundEvent = { kind: 'intake', id, source: 'github', deliveryId, ...event, ...recorded };
  await putOnce(ports.table, runKey(id), inboundEventCodec.encode(inbound));
  await ports.queues.control({ format: controlFormat.wake, run: id, group: event.repository.id });
  return id;
}
