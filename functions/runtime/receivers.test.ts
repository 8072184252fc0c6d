import { expect, onTestFinished, test } from 'vitest';
import { startReceiver } from '../../test/support/receiver.ts';
import { createReceiverNetwork } from './receivers.ts';

test('an installation reaches no private receiver, whatever the policy lists [SEC-1011]', async () => {
  const receiver = await startReceiver();
  onTestFinished(receiver.close);
  const network = createReceiverNetwork({});
  await expect(network.fetch(receiver.url, { method: 'POST' })).rejects.toMatchObject({ code: 'POLICY_DENIED' });
  expect([network.privateHost, receiver.requests]).toEqual([undefined, []]);
});
