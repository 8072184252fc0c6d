import { afterEach, expect, test } from 'vitest';
import { emulated } from '../../../test/contract/endpoints.ts';
import { type ScriptedEndpoint, scriptedEndpoint } from '../../../test/contract/scripted-endpoint.ts';
import { eventBridge } from './aws-clients.ts';
import { eventBus } from './event-bus.ts';

let endpoint: ScriptedEndpoint;
afterEach(() => endpoint.stop());

async function busThat(Entries: unknown[]) {
  endpoint = await scriptedEndpoint(() => ({ body: { FailedEntryCount: 0, Entries } }));
  return eventBus(eventBridge({ ...emulated, AWS_ENDPOINT_URL_EVENTBRIDGE: endpoint.url }), 'bus');
}

test('publishes one event with the lockkeeper source', async () => {
  await (await busThat([{ EventId: 'e' }])).publish('run.finished', { run: 'r1' });
  expect(endpoint.requests).toEqual([
    {
      operation: 'PutEvents',
      input: {
        Entries: [{ EventBusName: 'bus', Source: 'lockkeeper', DetailType: 'run.finished', Detail: '{"run":"r1"}' }],
      },
    },
  ]);
});

test('a rejected entry is an error even if the request succeeded', async () => {
  await expect((await busThat([{ ErrorCode: 'InternalFailure' }])).publish('run.finished', {})).rejects.toMatchObject({
    code: 'STORE_UNREACHABLE',
  });
});
