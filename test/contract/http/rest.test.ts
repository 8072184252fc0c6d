import { describe, expect, test } from 'vitest';
import type { Previous } from '../../../shared/model/op/resource.ts';
import { authorizeLines } from '../../../shared/policy/authorize/authorize-lines.ts';
import { policyOf } from '../../../shared/policy/policy.ts';
import { type Api, activate, connect, thing } from './harness.ts';

const listed = (paging: object) => ({
  find: { path: '/things?size=1', list_path: '/items', match: { id: 'c' }, ...paging },
  create: { path: '/things' },
  delete: { path: '/things/{id}' },
});
const page = (index: number, more: object = {}, link = ''): Response =>
  Response.json(
    { items: [{ id: 'a' }, { id: 'b' }, { id: 'c' }].slice(index, index + 1), ...more },
    { headers: { link } },
  );
const missing = (): Response => new Response('', { status: 404 });
const paged =
  (respond: (at: string) => Response): Api =>
  (request) =>
    respond(new URL(request.url).searchParams.get('p') ?? '');

describe('paging', () => {
  const link = { link_header: true };
  test.each<[string, object, (at: string) => Response, number]>([
    [
      'absolute links',
      link,
      (p) =>
        page(
          +p,
          {},
          +p < 2
            ? `<?p=0>; title="a, rel=next"; rel=first, <https://api.example/v1/x?f=a,b&p=${+p + 1}>; rel="next last"`
            : '',
        ),
      3,
    ],
    ['relative links that never end', link, (p) => page(+p, {}, `<?p=${+p + 1}>; REL=next; results="${+p < 2}"`), 3],
    ['a link on an empty page', link, (p) => (p ? page(2) : page(9, {}, '<?p=2>; rel=next')), 2],
    ['numbers until an empty page', { page_param: 'p' }, (p) => page(+p - 1), 4],
    ['numbers until a 404', { page_param: 'p' }, (p) => (+p > 3 ? missing() : page(+p - 1)), 4],
    ['numbers until a repeated page', { page_param: 'p' }, (p) => page(Math.min(+p - 1, 2)), 4],
    [
      'numbers from zero with a count',
      { page_param: 'p', first_page: 0, total_pages: '/n' },
      (p) => page(+p, { n: 3 }),
      3,
    ],
    ['offsets', { offset_param: 'p' }, (p) => page(+p), 4],
    [
      'last ids',
      { next_item: '/id', cursor_param: 'p', has_more: '/more' },
      (p) => page(['', 'a', 'b'].indexOf(p), { more: p !== 'b' }),
      3,
    ],
  ])('follows %s, also from the ledger', async (_name, paging, respond, requests) => {
    const { op, call, live, state } = connect(paged(respond), listed(paging));
    const found = await live();
    expect(state.requests).toHaveLength(requests);
    expect(await op.lookup(found, call)).toMatchObject({ id: 'c', key: '/things?size=1[id="c"]' });
  });

  test.each([
    'https://other.example/v1/x',
    '//other.example/v1/x',
    'http://api.example/v1/x',
    'https://api.example:8443/v1/x',
    'https://api.example@other.example/v1/x',
    '/v1/../x',
    '/v10/x',
  ])('does not follow %s', async (target) => {
    const { read, state } = connect(() => page(0, {}, `<${target}>; rel="next"`), listed(link));
    await expect(read()).rejects.toThrow('was not followed');
    expect(state.requests).toHaveLength(1);
  });

  test.each<[object, (at: string) => Response]>([
    [link, (p) => (p ? missing() : page(0, {}, '<?p=1>; rel=next'))],
    [{ next: '/typo', has_more: '/more' }, () => page(0, { more: true })],
  ])('an incomplete list does not make the object look deleted (%j)', async (paging, respond) => {
    const { op, call, planned } = connect(paged(respond), listed(paging));
    await expect(op.lookup(planned() ?? { key: '' }, call)).rejects.toMatchObject({ code: 'PROVIDER_RESPONSE' });
  });
});

describe('if_match', () => {
  /** Requires the current ETag. Another client makes one of `edits` just before each write. */
  function versioned(...edits: object[]): { api: Api; object: object } {
    const object = { id: 'a', size: 1, tags: ['x'], env: { A: 'old' } };
    const etag = (): string => `W/"${btoa(JSON.stringify(object))}"`;
    const api: Api = async (request) => {
      if (request.method === 'GET') return Response.json(object, { headers: { etag: etag() } });
      Object.assign(object, edits.shift());
      if (request.headers.get('if-match') !== etag()) return new Response('', { status: 412 });
      return Response.json(
        Object.assign(object, request.method === 'PATCH' ? await request.json() : { deleted: true }),
      );
    };
    return { api, object };
  }
  const guarded = { ...thing, if_match: true };
  const tag = { op: 'list_item', parent: { path: '/things/a' }, list_path: '/tags', item: 'ours', if_match: true };

  test('updates, restores and deletes despite an edit to another field', async () => {
    const { api, object } = versioned({ note: 1 });
    const { op, call, params, read, apply, live } = connect(api, guarded);
    const previous = op.capture?.('', await read(), params) as Previous;
    await apply();
    expect(object).toMatchObject({ size: 2, note: 1 });
    await op.restore?.(await live(), previous, call);
    await op.destroy(await live(), call);
    expect(object).toMatchObject({ size: 1, deleted: true });
  });

  test('keeps an item that another client adds at the same moment', async () => {
    const { api, object } = versioned({ tags: ['x', 'theirs'] });
    await connect(api, tag).apply();
    expect(object).toMatchObject({ tags: ['x', 'theirs', 'ours'] });
  });

  test.each([
    [guarded, [{ size: 9 }]],
    [guarded, [{ note: 1 }, { note: 2 }, { note: 3 }]],
    [tag, [{ tags: ['ours'] }]],
    [{ ...tag, list_path: '/env', shape: 'map', item: 'A', value: 'new' }, [{ env: { A: 'theirs' } }]],
  ])('reports a conflict instead of overwriting (%#)', async (line, edits) => {
    const { apply, state } = connect(versioned(...edits).api, line);
    await expect(apply()).rejects.toMatchObject({ code: 'PROVIDER_CONFLICT' });
    expect(state.writes).toBe(edits.length);
  });

  test.each([guarded, tag])('writes nothing without an ETag (%#)', async (line) => {
    const { apply, state } = connect(() => Response.json({ id: 'a' }), line);
    await expect(apply()).rejects.toThrow('no ETag');
    expect(state.writes).toBe(0);
  });
});

test('sends templated bodies with the block’s headers', async () => {
  const sent: unknown[] = [];
  const api: Api = async (request) => {
    if (request.method === 'GET') return sent.length > 0 ? Response.json({ id: 'a', size: 2 }) : missing();
    sent.push([
      request.method,
      await request.json(),
      ...['accept', 'content-type', 'x-key'].map((name) => request.headers.get(name)),
    ]);
    return sent.length === 1 ? Response.json({ made: { id: 'a', size: 2 } }) : new Response('OK');
  };
  const create = { path: '/things', send_fields: false, body: { Size: '{fields.size}' }, item_path: '/made' };
  const type = 'application/vnd.api+json';
  const block = { media_type: type, auth: { headers: [{ header: 'X-Key', value_env: 'A_KEY', prefix: 'Key ' }] } };
  const { op, call, apply, live } = connect(api, { ...thing, create, delete: { body: { ids: ['{id}'] } } }, block, {
    A_KEY: 'k',
  });
  await apply();
  await op.destroy(await live(), call);
  expect(sent).toEqual([
    ['POST', { Size: 2 }, type, type, 'Key k'],
    ['DELETE', { ids: ['a'] }, type, type, 'Key k'],
  ]);
});

test('a line without the newer keys stores the lookup data that earlier versions read', () => {
  expect(connect(missing, listed({ next: '/next' })).planned()?.recall).toStrictEqual({
    find: { path: '/things?size=1', list_path: '/items', match: { id: 'c' }, next: '/next', cursor_param: 'cursor' },
    item_path: '',
    fields: [],
    remove: { method: 'DELETE', path: '/things/{id}' },
    gone: [],
  });
});

test('both forms of an action plan the same change', () => {
  const request = { method: 'PUT', path: '/sync', body: { all: true } };
  expect(connect(missing, { op: 'action', request }).planned()).toEqual(
    connect(missing, { op: 'action', ...request }).planned(),
  );
});

test.each(['User-Agent', 'user-agent'])('a header %s replaces the default, as Discord’s API demands', async (name) => {
  const agent = 'DiscordBot (https://acme.example, 1)';
  const line = { op: 'action', request: { method: 'GET', path: '/me' }, outputs: { agent: '' } };
  const { op, params, call } = connect(({ headers }) => Response.json(headers.get('user-agent')), line, {
    headers: { [name]: agent },
  });
  expect(await op.action?.send(params, call, 'key')).toEqual({ agent });
});

test('an action’s URL gets only its own headers, and obeys the host policy', async () => {
  const request = { method: 'GET', url: 'https://app.example?a=1', headers: { 'X-Bypass': 'b' } };
  const line = { op: 'action', api: undefined, request, outputs: { names: '' } };
  const { op, params, call, state } = connect(({ headers }) => Response.json([...headers.keys()].join()), line, {
    auth: { bearer_env: 'A_TOKEN' },
  });
  expect(await op.action?.send(params, call, 'key')).toEqual({ names: 'accept,user-agent,x-bypass' });
  expect(state).toMatchObject({ writes: 1, requests: ['GET https://app.example/?a=1'] });
  expect(authorizeLines(policyOf(), 'preview', [activate(line)])[0]?.message).toContain(
    '`app.example` may not be reached',
  );
});

test.each([
  [listed({ link_header: true, page_param: 'p' }), 'keep one'],
  [listed({ first_page: 0 }), 'requires `page_param`'],
  [{ ...listed({}), if_match: true }, 'needs `read.path`'],
  [{ ...thing, create: {} }, 'set `path` or `graphql`'],
  [{ op: 'action' }, 'set `request` or `path`'],
  [{ op: 'action', request: { path: '/a' }, body: {} }, 'move this key'],
  [{ op: 'action', request: { url: 'https://app.example' } }, 'remove `api`'],
  [{ op: 'action', api: undefined, request: { url: { from: 'web.url' } } }, 'not supported'],
  [{ op: 'action', path: '/a', undo: { path: '/a/{job}' } }, 'has no value'],
])('validation refuses %j', (line, message) => {
  expect(() => activate(line)).toThrow(message);
});

test('an action appends its query, encoded, and keeps it out of its key', async () => {
  const request = { path: '/seeds?v=1', query: { tag: 'a&b c' } };
  const line = connect(() => Response.json({}), { op: 'action', request });

  await line.op.action?.send(line.params, line.call, 'key');

  expect(line.state.requests).toEqual(['POST /seeds?v=1&tag=a%26b%20c']);
  expect(line.planned()?.key).toBe('action:POST /seeds?v=1');
});
