import { buildSchema, graphql } from 'graphql';
import { expect, test } from 'vitest';
import type { Previous } from '../../../shared/model/op/resource.ts';
import { type Api, activate, connect, guidePlans } from './harness.ts';

const schema = buildSchema(`
  type Hook { id: ID!, name: String!, url: String!, owner: String }
  type PageInfo { endCursor: String, hasNextPage: Boolean! }
  type Hooks { nodes: [Hook!]!, pageInfo: PageInfo! }
  type Query { hooks(after: String): Hooks!, hook(id: ID!): Hook }
  type Mutation { addHook(name: String!, url: String!): Hook, editHook(id: ID!, url: String!): Hook, deleteHook(id: ID!): Boolean }
`);

type Hook = { id: string; name: string; url: string };
const hook = guidePlans[1]?.changes[0] as object;
const fail = (message: string) => (): never => {
  throw new Error(message);
};

/** The reference implementation executes the requests. Every response has status 200. */
function server(resolvers: object = {}): { api: Api; hooks: Map<string, Hook> } {
  const hooks = new Map(['a', 'b'].map((id) => [id, { id, name: id, url: 'old' }]));
  const rootValue = {
    hooks: ({ after = '0' }) => ({
      nodes: [...hooks.values()].slice(+after, +after + 1),
      pageInfo: { endCursor: +after + 1, hasNextPage: +after + 1 < hooks.size },
    }),
    hook: ({ id }: Hook) => hooks.get(id),
    addHook: (given: Hook) => hooks.set('c', { ...given, id: 'c' }).get('c'),
    editHook: ({ id, url }: Hook) => Object.assign(hooks.get(id) as Hook, { url }),
    deleteHook: ({ id }: Hook) => hooks.delete(id) || fail('Hook not found')(),
    ...resolvers,
  };
  const api: Api = async (request) => {
    const { query, variables } = (await request.json()) as { query: string; variables: Record<string, unknown> };
    return Response.json(await graphql({ schema, rootValue, source: query, variableValues: variables }));
  };
  return { api, hooks };
}

const byQuery = (query = '{ hook(id: "a") { id url owner } }', data_path = '/hook') => ({
  ...hook,
  find: undefined,
  read: { graphql: { query, data_path } },
});

test('creates, finds on a later page, updates, restores and deletes the guide’s object', async () => {
  const { api, hooks } = server();
  const first = connect(api, hook);
  expect(await first.apply()).toMatchObject({ outputs: { id: 'c' } });
  await first.apply();
  expect(first.state.writes).toBe(1);
  const { op, call, params, read, apply, live } = connect(api, { ...hook, fields: { url: 'new' } });
  const previous = op.capture?.('', await read(), params) as Previous;
  await apply();
  expect(hooks.get('c')?.url).toBe('new');
  const recorded = await live();
  await op.restore?.(recorded, previous, call);
  expect(hooks.get('c')?.url).toBe('https://app.example/hook');
  await op.destroy(recorded, call);
  await op.destroy(recorded, call);
  expect([...hooks.keys()]).toEqual(['a', 'b']);
});

test.each([
  ['value', '{"value":"old"}'],
  ['other', undefined],
])('a scalar repeated in the variable `%s` is captured as %s', async (name, secret) => {
  const update = {
    graphql: {
      query: `mutation ($${name}: String!) { editHook(id: "a", url: $${name}) { id } }`,
      variables: { [name]: 'new' },
    },
  };
  const { api, hooks } = server();
  const line = connect(api, { ...byQuery(undefined, '/hook/url'), create: update, update, fields: { value: 'new' } });
  expect(line.op.capture?.('', await line.read(), line.params)?.secret).toBe(secret);
  await line.apply();
  expect(hooks.get('a')?.url).toBe('new');
});

test('a create whose response is lost is not repeated, and its intent finds the object', async () => {
  const { api, hooks } = server();
  const lossy: Api = async (request) => {
    const { size } = hooks;
    const response = await api(request);
    return hooks.size === size ? response : fail('reset')();
  };
  const line = connect(lossy, hook);
  await expect(line.apply()).rejects.toMatchObject({ code: 'PROVIDER_TRANSIENT' });
  expect(line.state.writes).toBe(1);
  expect(await line.op.lookup(line.planned() ?? { key: '' }, line.call)).toMatchObject({ id: 'c' });
});

test.each([
  ['Not Authorized', 'PROVIDER_AUTH'],
  ['Rate limit exceeded', 'PROVIDER_AGAIN'],
  ['Hook already exists', 'PROVIDER_CONFLICT'],
  ['Bad URL', 'PROVIDER_INVALID'],
])('"%s" in a 200 is %s', async (text, code) => {
  await expect(connect(server({ addHook: fail(text) }).api, hook).apply()).rejects.toMatchObject({
    code,
    message: expect.stringContaining(text),
  });
});

test('a mutation that ran is not repeated when one of its result fields is rate limited', async () => {
  const line = connect(server({ addHook: { id: fail('Rate limit exceeded') } }).api, hook);
  await expect(line.apply()).rejects.toMatchObject({ code: 'PROVIDER_RESPONSE' });
  expect(line.state.writes).toBe(1);
});

test.each([null, fail('Hook not found')])(
  'null or "not found" means that the object is missing (%#)',
  async (result) => {
    expect(await connect(server({ hook: result }).api, byQuery()).live()).toBeUndefined();
  },
);

test.each<[string, Api, object]>([
  ['Owner not found', server({ hook: { id: 'a', url: 'u', owner: fail('Owner not found') } }).api, byQuery()],
  ['Cannot query field', server().api, byQuery('{ notFound }')],
  ['GraphQL endpoint', () => new Response('', { status: 404 }), byQuery()],
  ['data_path', server().api, byQuery(undefined, '/data/hook')],
])('"%s" is an error, not a missing object', async (text, api, line) => {
  await expect(connect(api, line).read()).rejects.toThrow(text);
});

test.each([false, fail('Team not found')])('a delete that leaves the object fails (%#)', async (deleteHook) => {
  const { op, call, live } = connect(server({ deleteHook }).api, byQuery());
  await expect(op.destroy(await live(), call)).rejects.toThrow('still exists');
});

test('an action returns outputs, and fails on errors inside its data', async () => {
  const request = {
    graphql: { query: 'mutation { sync { id errors { message } } }', data_path: '/sync', errors_path: '/sync/errors' },
  };
  const send = (errors: object[]) => {
    const { op, params, call } = connect(() => Response.json({ data: { sync: { id: 7, errors } } }), {
      op: 'action',
      request,
      outputs: { job: '/id' },
    });
    return op.action?.send(params, call, 'key');
  };
  expect(await send([])).toEqual({ job: 7 });
  await expect(send([{ message: 'No quota' }])).rejects.toThrow('No quota');
});

test('the key follows the arguments, not the wording', () => {
  const key = (query?: string) => connect(server().api, byQuery(query)).planned()?.key;
  expect(key()).toBe('graphql:hook({},"a")/hook');
  expect(key('fragment F on Hook { id } # {\nquery Named { hook: hook(id:"a") { ...F } }')).toBe(key());
  expect(key('{ hook(id: "b") { id } }')).not.toBe(key());
});

test.each([
  [byQuery('mutation { deleteHook(id: "a") }'), 'runs during a plan'],
  [byQuery('hook'), 'expected a GraphQL operation'],
  [{ ...hook, fields: {} }, 'must name one of `fields`'],
  [
    { ...hook, delete: { graphql: { query: '{ a }', variables: { a: { secret: 'env://A' } } } } },
    'cannot contain a secret',
  ],
  [{ ...hook, create: { path: '/a', graphql: { query: '{ a }' } } }, 'does not apply'],
])('validation refuses a bad request (%#)', (line, message) => {
  expect(() => activate(line)).toThrow(message);
});
