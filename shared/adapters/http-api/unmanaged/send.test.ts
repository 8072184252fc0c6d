import { expect, test, vi } from 'vitest';
import { ProviderError } from '../../../http/provider-error.ts';
import type { Update } from './body.ts';
import { sendKeepingUnmanaged, type Target } from './send.ts';

const path = '/repos/shop/labels/release';
const refusal = (text: string): ProviderError =>
  new ProviderError(
    { code: 'PROVIDER_INVALID', message: `http: PUT ${path} returned 400: ${text}`, details: { status: 400 } },
    text,
  );

function send(live: object, write: Target['write'], settings: Update['settings'] = {}): Promise<void> {
  const own = { data: { color: 'red' } };
  const update: Update = {
    endpoint: { method: 'PUT', path },
    encoding: 'json',
    section: 'update',
    settings,
    live,
    own,
    declared: own,
    managed: ['/data/color'],
  };
  return sendKeepingUnmanaged(update, { write, read: async () => live });
}

test('unmanaged values are hidden in the answer, but not in the path of the request', async () => {
  const live = { url: `https://git.example${path}`, name: 'release', token: 'canary-0001' };
  await expect(send(live, vi.fn().mockRejectedValue(refusal('bad canary-0001')))).rejects.toThrow(
    `PUT ${path} returned 400: bad (sensitive)`,
  );
});

test('Vault gets the version that was read if it asks for one', async () => {
  const write = vi.fn().mockRejectedValueOnce(refusal('check-and-set parameter required for this call'));
  await send({ data: { other: 'a' }, metadata: { version: 4 } }, write);
  expect(write.mock.lastCall).toMatchObject([{ data: { color: 'red', other: 'a' }, options: { cas: 4 } }]);
});

test('an outdated Vault version is a conflict, not a rejected value', async () => {
  const write = vi.fn().mockRejectedValue(refusal('check-and-set parameter did not match the current version'));
  await expect(send({ data: { other: 'a' } }, write)).rejects.toMatchObject({ code: 'PROVIDER_CONFLICT' });
});

test('`masked: send` sends a mask, but never a rounded integer', async () => {
  const write = vi.fn().mockResolvedValue({});
  await expect(send({ quota: 2 ** 63 }, write, { masked: 'send' })).rejects.toThrow('`/quota`');
  await send({ password: '****' }, write, { masked: 'send' });
  expect(write.mock.calls).toMatchObject([[{ password: '****' }]]);
});
