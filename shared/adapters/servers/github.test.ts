import { expect, test } from 'vitest';
import { LockkeeperError } from '../../errors/error.ts';
import type { OpCall } from '../../model/op/call.ts';
import { confirmGone } from '../http-api/status-errors.ts';

test.each([
  ['https://git.example/api/v1', '/repos/shop/web/labels/{id}', 404, true],
  ['https://git.example', '/api/v1/orgs/shop/hooks', 404, true],
  ['https://api.github.com', '/repos/shop/web/topics', 404, true],
  ['https://git.example/api/v1', '/repos/shop/web/labels', 200, false],
  ['https://git.example/api/v1', '/repos/shop/web/labels', 403, false],
  ['https://git.example/api/v1', '/repos/shop/web', 404, false],
  ['https://other.example', '/orgs/shop/hooks', 404, false],
])('%s%s, whose owner answers %d, may be hidden: %s', async (base_url, path, status, isHidden) => {
  const code = status === 404 ? 'PROVIDER_NOT_FOUND' : 'PROVIDER_AUTH';
  const send = async () =>
    status === 200 ? {} : Promise.reject(new LockkeeperError({ code, message: 'Refused.', details: { status } }));
  const call = { http: { send }, provider: { git: { base_url } } } as unknown as OpCall;
  const message = await confirmGone({ path }, call).catch(String);
  expect(message).toEqual(isHidden ? expect.stringContaining('cannot tell whether') : undefined);
});

test.each([
  ['issues', 'issues/1'],
  ['pulls', 'pulls/1'],
  ['wiki/pages', 'wiki/page/Home'],
])('turning off %s may hide %s in a visible repository', async (list, object) => {
  const missing = new LockkeeperError({ code: 'PROVIDER_NOT_FOUND', message: 'Missing.', details: { status: 404 } });
  const send = async ({ path }: { path: string }) =>
    path === `/repos/shop/web/${list}` ? Promise.reject(missing) : {};
  const call = { http: { send }, provider: { git: { base_url: 'https://git.example/api/v1' } } } as unknown as OpCall;
  await expect(confirmGone({ path: `/repos/shop/web/${object}` }, call)).rejects.toMatchObject({
    message: expect.stringContaining('turned off'),
    problem: {
      code: 'PROVIDER_AUTH',
      next: [{ verb: 'forget' }, { verb: 'retry', note: expect.stringContaining('0.2.0 counted this as deleted') }],
    },
  });
});
