import { type EventBridgeClient, PutEventsCommand } from '@aws-sdk/client-eventbridge';
import type { Bus } from '../../ports/bus.ts';
import { awsRequestError } from './aws-errors.ts';

/** Publishes events to EventBridge with the source `lockkeeper`. */
export function eventBus(client: EventBridgeClient, name: string): Bus {
  return {
    async publish(detailType, detail) {
      const entry = {
        EventBusName: name,
        Source: 'lockkeeper',
        DetailType: detailType,
        Detail: JSON.stringify(detail),
      };
      try {
        const { Entries = [] } = await client.send(new PutEventsCommand({ Entries: [entry] }));
        const failed = Entries.find((one) => one.ErrorCode !== undefined);
        if (failed) throw new Error(`${failed.ErrorCode}: ${failed.ErrorMessage ?? ''}`);
      } catch (error) {
        throw awsRequestError(`publishing ${detailType}`, error);
      }
    },
  };
}
