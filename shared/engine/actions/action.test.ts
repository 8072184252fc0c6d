import { expect, test } from 'vitest';
import { putPolicy } from '../../../test/support/harness/approvals.ts';
import { createHarness } from '../../../test/support/harness/harness.ts';
import { action } from '../../adapters/http-api/action/action.ts';
import { createRegistry } from '../../adapters/registry.ts';
import type { ProviderHttp } from '../../http/request.ts';
import type { Op } from '../../model/op/op.ts';

function setUp() {
  const sent: string[] = [];
  const provider: ProviderHttp = {
    async send({ method, path }) {
      sent.push(`${method} ${path}`);
      return {} as never;
    },
  };
  const harness = createHarness('installation', { registry: createRegistry([action as Op]), provider });
  putPolicy(harness, JSON.stringify({ version: 1, environments: { preview: { http_hosts: ['chat.example'] } } }));
  harness.secrets.set('TOKEN', 'CANARY-token');
  async function release(commit: string, more: object) {
    const body = { token: { secret: 'env://TOKEN' } };
    const line = { id: 'join', adapter: 'http', op: 'action', api: 'chat', path: '/join', body, ...more };
    const providers = { http: { chat: { base_url: 'https://chat.example' } } };
    return (await harness.report((await harness.release(7, commit, [line], { providers })).id)).lines;
  }
  return { harness, sent, release };
}

test('an edited undo replaces the stored one, and the action is not sent again', async () => {
  const { harness, sent, release } = setUp();
  await release('one', { undo: { path: '/mistyped' } });
  expect(await release('two', { undo: { path: '/leave' } })).toMatchObject([{ status: 'unchanged' }]);
  await harness.close(7, 'two');
  expect(sent).toEqual(['POST /join', 'POST /leave']);
});

test('a renamed action is not sent again, and is undone once', async () => {
  const { harness, sent, release } = setUp();
  const undo = { path: '/leave' };
  await release('one', { undo });
  await release('two', { id: 'renamed', undo });
  await harness.close(7, 'two');
  expect(sent).toEqual(['POST /join', 'POST /leave']);
});

const leaking = { undo: { path: '/leave', body: { token: 'CANARY-token' } } };
const refused = [{ problem: { code: 'PARAM_INVALID', message: expect.stringContaining('stored unencrypted') } }];

test('an action is not sent if its undo spells out a secret', async () => {
  const { sent, release } = setUp();
  expect([await release('one', leaking), sent]).toMatchObject([refused, []]);
});

test('an undo that is edited to spell out a secret is not stored', async () => {
  const { harness, release } = setUp();
  await release('one', { undo: { path: '/leave' } });
  expect(await release('two', leaking)).toMatchObject(refused);
  expect(JSON.stringify(harness.memory.items(({ sk }) => sk.startsWith('LEDGER#')))).not.toContain('CANARY');
});
