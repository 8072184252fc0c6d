import { expect, it } from 'vitest';
import { asKind } from '../../../shared/model/op/line-kind.ts';
import { type Api, connect, thing } from './harness.ts';

const item = { op: 'list_item', parent: { path: '/things/a' }, list_path: '/urls', item: 'ours' };

it('creates and updates an object whose API answers writes with text', async () => {
  let object: object | undefined;
  const api: Api = async (request) => {
    if (request.method === 'GET') return Response.json(object ?? {}, { status: object ? 200 : 404 });
    object = { ...object, ...((await request.json()) as object) };
    return new Response('OK');
  };

  for (const line of [thing, { ...thing, fields: { size: 3 } }, item]) await connect(api, line).apply();

  expect(object).toEqual({ size: 3, urls: ['ours'] });
});

it.each([
  [404, 'internal ID'],
  [307, 'final address'],
])('says what to check when a parent answers %i', async (status, advice) => {
  const { read } = connect(() => Response.json({}, { status }), item);

  await expect(read()).rejects.toMatchObject({ problem: { hint: expect.stringContaining(advice) } });
});

it.each(['9007199254740993', '0.12345678901234567890', '[9007199254740993]'])(
  'refuses to round the output %s',
  async (text) => {
    const api: Api = () => new Response(`{"size":2,"serial":${text}}`);
    const { read } = connect(api, { ...thing, outputs: { serial: '/serial' } });

    await expect(read()).rejects.toThrow('too long to read exactly');
  },
);

it.each([
  [200, 200, undefined],
  [404, 200, 'not-found'],
  [404, 404, 'PROVIDER_AUTH'],
])('an undo that gets %i, in a repository that answers %i, ends as %s', async (undo, repository, outcome) => {
  const api: Api = ({ method }) => Response.json({}, { status: method === 'GET' ? repository : undo });
  const line = { op: 'action', request: { path: '/repos/acme/shop/tags' } };
  const { op, call } = connect(api, line, { base_url: 'https://git.example/api/v1' });

  const sent = asKind('action', op).action.sendUndo(
    { method: 'DELETE', path: '/repos/acme/shop/tags/v1' },
    call,
    'key',
  );

  expect(await sent.catch(({ code }) => code)).toBe(outcome);
});
