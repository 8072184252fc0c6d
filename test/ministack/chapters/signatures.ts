import { mark } from '../../../functions/demo/actions/pull-requests.ts';
import type { Chapter } from '../../../functions/demo/context/chapter.ts';
import { check } from '../../../functions/demo/context/chapter.ts';
import { deliver } from '../../../infra/simulator/github/deliver.ts';

export const signatures: Chapter = {
  name: 'door',
  title: 'Webhooks without a valid signature are rejected',
  after: [],
  async run(context, page) {
    const { webhookUrl, sim } = context.harness;
    const unsigned = await fetch(webhookUrl, {
      method: 'POST',
      body: '{}',
      headers: { 'content-type': 'application/json', 'x-github-event': 'ping' },
    });
    check(unsigned.status === 401, 'an unsigned request is refused with 401', unsigned.status);
    const push = { event: 'push', payload: { repository: { full_name: 'acme/storefront' } } } as unknown as Parameters<
      typeof deliver
    >[1];
    const forged = await deliver(webhookUrl, push, 'another secret');
    check(forged.status === 401, 'a request with a wrong signature is refused with 401', forged.status);
    check((await context.harness.runs()).length === 0, 'there is no run');
    check(mark(context) === 0, 'no external request is made', sim.requests());
    page.step(
      'One request has no signature, and another has a wrong one',
      'Lockkeeper returns HTTP 401 for both and starts no run',
    );
  },
};
