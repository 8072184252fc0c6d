import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import type { Json } from '../../../infra/simulator/kit/message.ts';
import { mergePatch } from '../../../infra/simulator/rest/objects.ts';
import type { Previous } from '../../../shared/model/op/resource.ts';
import { type Api, connect, thing } from './harness.ts';

interface Behavior {
  /** Default: the body replaces the object. */
  store?(object: Json, body: Json): Json;
  refuse?(body: Json, object: Json): string | false;
  readonly status?: number;
}

/** One object. `history` has its state after each accepted write, which is what a crash would leave. */
function server(object: Json, { store = (_, body) => body, refuse, status = 400 }: Behavior = {}) {
  const state = { object, history: [] as Json[], sent: [] as Json[], responsesToLose: 0 };
  const api: Api = async (request) => {
    const etag = `"${state.history.length}"`;
    if (request.method === 'GET') return Response.json(state.object, { headers: { etag } });
    if ((request.headers.get('if-match') ?? etag) !== etag) return new Response(null, { status: 412 });
    const body = (await request.json()) as Json;
    state.sent.push(body);
    const message = refuse?.(body, state.object);
    if (message) return Response.json({ message }, { status });
    state.object = store(state.object, body);
    state.history.push(state.object);
    if (state.responsesToLose-- > 0) throw new TypeError('connection reset');
    return new Response(null, { status: 204 });
  };
  return { state, api };
}

const put = { ...thing, update: { method: 'PUT' } };
const item = { op: 'list_item', parent: { path: '/things/a', method: 'PUT' }, list_path: '/config/urls', item: 'ours' };
const shallow: Behavior = { store: (object, body) => ({ ...object, ...body }) };
const merging: Behavior = { store: (object, body) => mergePatch(object, body) as Json };

/** Applies a line, and returns a function that restores it. */
async function applied(api: Api, line: object): Promise<() => Promise<void>> {
  const { op, params, call, read, apply, live } = connect(api, line);
  const previous = op.capture?.('', await read(), params) as Previous;
  await apply();
  return async () => op.restore?.(await live(), previous, call);
}

describe.each([
  ['PUT', {}],
  ['POST', {}],
  ['PATCH', shallow],
  ['PATCH', merging],
  ['PUT', merging],
])('%s (%#)', (method, behavior) => {
  const initial = {
    owner: 'kim',
    config: { size: 1, 'a/b': true, urls: ['theirs'] },
    rules: [{ to: 'a', hits: 1 }, {}],
  };

  it('keeps nested fields through an update and a repeated restore', async () => {
    const { api, state } = server(initial, behavior);
    const fields = { '/config/size': 2, '/rules/0/to': 'b', owner: { keep: true } };

    const restore = await applied(api, { ...thing, update: { method }, fields });
    expect(state.object).toEqual({
      owner: 'kim',
      config: { ...initial.config, size: 2 },
      rules: [{ to: 'b', hits: 1 }, {}],
    });
    state.object = { ...state.object, owner: 'robin', added: 1 };
    await restore();
    await restore();

    expect(state.object).toEqual({ ...initial, owner: 'robin', added: 1 });
  });

  it.each([{}, { list_path: '/config', shape: 'map', value: 1 }])(
    'adds and removes only the item %j',
    async (shape) => {
      const { api, state } = server(initial, behavior);
      const { op, call, apply, live } = connect(api, { ...item, parent: { ...item.parent, method }, ...shape });

      await apply();
      await op.destroy(await live(), call);

      expect(state.object).toEqual(initial);
    },
  );
});

it('replaces a managed map whole, and restores a field to missing', async () => {
  const { api, state } = server({ labels: { old: 1 } });
  const restore = await applied(api, { ...put, fields: { labels: { new: 1 }, '/config/size': 2 } });
  expect(state.object).toEqual({ labels: { new: 1 }, config: { size: 2 } });
  state.object['config'] = { size: 2, theirs: 1 };
  await restore();
  expect(state.object).toEqual({ labels: { old: 1 }, config: { theirs: 1 } });
});

it('keeps the fields of an object that a template wraps [MUT-5071]', async () => {
  const { api, state } = server({ size: 1, owner: 'kim' }, { store: (_, body) => body['thing'] as Json });
  const update = { method: 'PUT', send_fields: false, body: { thing: { size: '{fields.size}' } } };
  await (await applied(api, { ...thing, update }))();
  expect(state.history).toEqual([2, 1].map((size) => ({ size, owner: 'kim' })));
});

it('writes a field whose second name the API prefers', async () => {
  const store = (_: Json, { ttl, token_ttl = ttl }: Json): Json => ({ ttl: token_ttl, token_ttl });
  const { api, state } = server({ ttl: 1, token_ttl: 1 }, { store });
  await applied(api, { ...put, fields: { ttl: 2 } });
  expect(state.object).toEqual({ ttl: 2, token_ttl: 2 });
});

it('never leaves out a field with a similar name when reads lag', async () => {
  const { api, state } = server({ size: 1, max_size: 1 }, { store: (object) => object });
  await expect(applied(api, put)).rejects.toMatchObject({ problem: { hint: expect.stringContaining('update.omit') } });
  expect(state.sent).toEqual([{ size: 2, max_size: 1 }]);
});

it('keeps the other fields when a template renames the managed one', async () => {
  const { api, state } = server({ size: 1, note: 'x' }, { store: (_, { value, note }) => ({ size: value, note }) });
  const update = { method: 'PUT', send_fields: false, body: { value: '{fields.size}' } };
  await (await applied(api, { ...thing, update }))();
  expect(state.history).toEqual([2, 1].map((size) => ({ size, note: 'x' })));
});

it('succeeds when a repeated write conflicts with its own version number', async () => {
  const { api, state } = server(
    { size: 1, version: 1 },
    {
      store: (_, body) => ({ ...body, version: 2 }),
      refuse: (body, { version }) => body['version'] !== version && 'stale',
      status: 409,
    },
  );
  state.responsesToLose = 1;
  await applied(api, put);
  expect(state.history).toEqual([{ size: 2, version: 2 }]);
});

it('reads an entry of 0.2.0 without drift after its list became a set, and restores its capture', async () => {
  const { line, object, resource, previous } = JSON.parse(
    readFileSync(new URL('released-put.json', import.meta.url), 'utf8'),
  );
  const { api, state } = server({ ...object, owner: 'kim' });
  const { op, call, apply } = connect(api, { ...line, sets: ['tags'] });

  expect(await connect(api, line).live()).toEqual(resource);
  expect(await op.lookup(resource, call)).toMatchObject({ hash: resource.hash });
  await apply();
  await op.restore?.(resource, previous, call);

  expect(state.history).toEqual([{ tags: ['old'], owner: 'kim' }]);
});

describe('an API that refuses read-only fields', () => {
  const strict = (fixed: Json, message: (name: string) => string) =>
    server(
      { ...fixed, size: 1, max_size: 1, variants: ['blue'], paused: true },
      {
        store: (object, body) => ({
          paused: false,
          ...body,
          ...fixed,
          ...('rev' in fixed && { rev: Number(object['rev']) + 1 }),
        }),
        refuse: (body) =>
          Object.keys(fixed)
            .filter((name) => name in body)
            .map(message)[0] ?? false,
      },
    );
  const kept = { max_size: 1, variants: ['blue'], paused: true };

  it.each([
    [{ id: 'a', usage: 3 }, (name: string) => `${name} is read-only`],
    [{ usage: 3 }, (name: string) => `unknown field \`${name}\`, expected one of \`size\`, \`variants\``],
    [{ usage: 3, rank: 4 }, (name: string) => `"${name}" is not allowed`],
    [{ usage: 3 }, (name: string) => `${name} can only be set on role creation`],
    [{ usage: 3 }, (name: string) => `${name} is read-only, unlike the variants`],
    [{ id: 'a', createdAt: 'then' }, () => 'Bad request'],
  ])('is updated by one write that lacks %j', async (fixed, message) => {
    const { api, state } = strict(fixed, message);
    await applied(api, put);
    expect(state.history).toEqual([{ ...fixed, ...kept, size: 2 }]);
  });

  it.each([
    'Bad request',
    'rev 1 is not allowed',
    'rev is not allowed on your plan',
    'rev cannot be set above the limit',
    'Read-only variants of this object have no rev',
  ])('is not written to after "%s"', async (message) => {
    const { api, state } = strict({ rev: 1 }, () => message);
    for (const line of [put, item])
      await expect(applied(api, line)).rejects.toMatchObject({ problem: { hint: expect.stringContaining('.omit`') } });
    expect(state.history).toEqual([]);
  });

  it('is still sent empty lists and links when it names no field', async () => {
    const settings = { allow: [], links: ['a'], expires: null };
    const { api, state } = server({ size: 1, etag: 'a', ...settings }, { refuse: (body) => 'etag' in body && 'No' });
    await applied(api, put);
    expect(state.history).toEqual([{ size: 2, ...settings }]);
  });

  it('is sent one request with `omit`', async () => {
    const { api, state } = strict({ rev: 1 }, () => 'Bad request');
    await applied(api, { ...put, update: { method: 'PUT', omit: ['rev'] } });
    expect(state.sent).toEqual([{ ...kept, size: 2 }]);
  });
});

it.each([1, 60])('neither erases nor shows an unmanaged value that the API objects to (%#)', async (count) => {
  const refuse = ({ login }: Json): string | false => login !== undefined && `login ${login} has expired`;
  const { api, state } = server({ size: 1, login: 'CANARY-7c1d9e3f'.repeat(count) }, { refuse });

  const { problem } = await applied(api, put).catch((error) => error);

  expect(problem).toMatchObject({ code: 'PROVIDER_INVALID', hint: expect.stringContaining('update.omit') });
  expect(JSON.stringify(problem)).not.toContain('CANARY');
  expect(state.history).toEqual([]);
});

describe('a masked value', () => {
  it.each([
    '********',
    'sk_live_****1a2b',
    'Bearer ****1a2b',
    '[REDACTED]',
    '••••',
    '<hidden>',
    'db://app:***@host',
    2 ** 60,
  ])('such as %s stops the update until the line says that the API keeps it', async (secret) => {
    const { api, state } = server({ size: 1, secret, auth: { secret, note: '*** read this ***' } }, merging);
    const line = { ...put, fields: { size: 2, secret: { keep: true } } };
    expect((await connect(api, line).read()).warnings?.[0]?.message).toContain('`/secret` and `/auth/secret`');
    const advice = typeof secret === 'number' ? /update\.omit/ : /update\.masked.*0\.2\.0 sent such an update/;
    await expect(applied(api, line)).rejects.toMatchObject({
      message: expect.stringContaining('could erase'),
      problem: { hint: expect.stringMatching(advice) },
    });
    const keeps = typeof secret === 'number' ? { omit: ['secret', '/auth/secret'] } : { masked: 'omit' };
    await (await applied(api, { ...line, update: { method: 'PUT', ...keeps } }))();
    expect(state.sent).toEqual([2, 1].map((size) => ({ size, auth: { note: '*** read this ***' } })));
  });

  it.each([
    ['omit', {}],
    ['send', { secret: '****' }],
  ])('in another item stops the write until the line sets `masked: %s`', async (masked, other) => {
    const { api, state } = server({ config: { urls: [{ secret: '****' }] } });
    await expect(applied(api, item)).rejects.toThrow('could erase `/config/urls/0/secret`');
    await applied(api, { ...item, parent: { ...item.parent, masked } });
    expect(state.sent).toEqual([{ config: { urls: [other, 'ours'] } }]);
  });

  it.each([{ method: 'PATCH' }, { method: 'PUT', omit: 'all' }])('does not stop the update %j', async (update) => {
    const { api, state } = server({ size: 1, secret: '****' }, merging);
    await applied(api, { ...thing, update, fields: { size: 2, secret: { keep: true } } });
    expect(state.sent).toEqual([{ size: 2 }]);
  });

  it('stops a line that sends the whole parent [MUT-5072]', async () => {
    const { api, state } = server({ secret: '****' });
    await expect(applied(api, { ...item, parent: { ...item.parent, send: 'parent' } })).rejects.toThrow('`/secret`');
    expect(state.sent).toEqual([]);
  });

  it('is sent if the line declares that text', async () => {
    const { api, state } = server({ size: 1, replacement: '[REDACTED]' });
    await applied(api, { ...put, fields: { size: 2, replacement: '[REDACTED]' } });
    expect(state.object).toEqual({ size: 2, replacement: '[REDACTED]' });
  });
});

it.each([{ env: [{ name: 'DB_PASSWORD', value: '[hidden]' }] }, { secrets: { db: 'xxxxxxxx' } }])(
  'does not write back the mask in %j',
  async (theirs) => {
    const { api, state } = server({ size: 1, ...theirs });
    await expect(applied(api, put)).rejects.toThrow('could erase');
    expect(state.sent).toEqual([]);
  },
);

it.each([
  ['canary<&>77', 'canary\\u003c\\u0026\\u003e77'],
  ['canary<&>77', 'canary&lt;&amp;&gt;77'],
  ['canary<&>77', 'canary%3C%26%3E77'],
  ['postgres://app:canary-77@db.example/app', 'canary-77'],
  [918273, '918273'],
])('hides the unmanaged value %s in an error that has %s', async (theirs, echo) => {
  const { api } = server({ size: 1, theirs }, { refuse: () => `got ${echo} here` });
  await expect(applied(api, put)).rejects.toThrow(/got (\[REDACTED\]|\(sensitive\)) here/);
});

describe('a PATCH that resets what it leaves out, as in Gitea', () => {
  const initial = { size: 1, filter: 'main', events: ['release'], config: { urls: [] } };
  const resetting: Behavior = { store: (_, body) => ({ filter: '', events: ['push'], config: { urls: [] }, ...body }) };

  it('needs no setting for an object of Gitea', async () => {
    const { api, state } = server({ ...initial, branch_filter: 'main' }, resetting);
    await connect(api, thing).apply();
    expect(state.history).toMatchObject([{ branch_filter: 'main', events: ['release'] }]);
  });

  it.each([
    { color: 'red', exclusive: false, is_archived: true },
    { client_id: 'a', confidential_client: true, redirect_uris: [] },
  ])('keeps %j', async (theirs) => {
    const { api, state } = server({ size: 1, ...theirs });
    await connect(api, thing).apply();
    expect(state.history).toMatchObject([theirs]);
  });

  it('deactivates a webhook without losing its filter or widening its events', async () => {
    const { api, state } = server({ ...initial, branch_filter: 'main', events: ['issues'] }, resetting);
    const { op, call, live } = connect(api, { ...thing, delete: { method: 'PATCH', body: { active: false } } });
    await op.destroy(await live(), call);
    expect(state.sent).toMatchObject([{ active: false, branch_filter: 'main', events: ['issues_only'] }]);
  });

  it('warns of a switch that was turned off', async () => {
    const { api } = server({ size: 1, locked: true }, { store: (_, body) => ({ locked: false, ...body }) });
    expect(await connect(api, thing).apply()).toMatchObject({
      warnings: [{ message: expect.stringContaining('locked') }],
    });
  });

  it('warns of cleared and reset fields', async () => {
    expect(await connect(server(initial, resetting).api, thing).apply()).toMatchObject({
      warnings: [{ message: expect.stringMatching(/filter.*events/), hint: expect.stringContaining('omit: none') }],
    });
  });

  it.each([
    { ...thing, update: { omit: 'none' } },
    { ...item, parent: { path: '/things/a', omit: 'none' } },
  ])('keeps them with `omit: none` (%#)', async (line) => {
    const { api, state } = server(initial, resetting);
    await connect(api, line).apply();
    expect(state.history).toMatchObject([{ filter: 'main', events: ['release'] }]);
  });
});

it('does not send back the lease times of a Vault mount', async () => {
  const { api, state } = server({ size: 1, default_lease_ttl: 9, max_lease_ttl: 9, force_no_cache: false }, shallow);
  await connect(api, put).apply();
  expect(state.sent).toEqual([{ size: 2, force_no_cache: false }]);
});

it('replaces and restores a managed map with a merge patch', async () => {
  const initial = { data: { ours: { a: 1, b: 2 }, theirs: 3 } };
  const { api, state } = server(initial, merging);
  const update = { content_type: 'application/merge-patch+json' };

  const restore = await applied(api, { ...thing, update, fields: { '/data/ours': { a: 1, c: 4 } } });
  await restore();

  expect(state.history).toEqual([{ data: { ours: { a: 1, c: 4 }, theirs: 3 } }, initial]);
});

it.each([
  ['replaces the object', {}, undefined],
  ['keeps what a PUT leaves out', merging, 'the API did not reset `note`'],
])('a restore is read back from an API that %s', async (_, behavior, reason) => {
  const { api } = server({ size: 1 }, behavior);
  const { op, params, call, read, apply, live } = connect(api, { ...put, fields: { size: 2, note: 'CANARY' } });
  const original = op.capture?.('', await read(), params) as Previous;
  await apply();
  await op.restore?.(await live(), original, call);
  expect(await op.whyNotRestored?.(await live(), original, call)).toBe(reason);
  const wider = await connect(api, { ...put, fields: { size: 1, tier: 'a' } }).live();
  expect(await op.whyNotRestored?.(wider, original, call)).toContain('no original was saved for `tier`');
});

const mergePatchUpdate = { method: 'PATCH', content_type: 'application/merge-patch+json' };

it.each([
  [put.update, mergePatchUpdate, {}],
  [mergePatchUpdate, put.update, merging],
])('an original of %j removes a field that was added with another method', async (first, later, behavior) => {
  const { api, state } = server({ size: 1 }, behavior);
  const adoption = connect(api, { ...thing, update: first, fields: { size: 2 } });
  const { op, params, call, read, apply, live } = connect(api, {
    ...thing,
    update: later,
    fields: { size: 2, note: 'a' },
  });
  const original = op.capture?.('', await adoption.read(), adoption.params) as Previous;
  const whole = op.extendOriginal?.(original, op.capture?.('', await read(), params) as Previous, params) as Previous;
  await apply();
  await op.restore?.(await live(), whole, call);
  expect(state.object).toEqual({ size: 1 });
});

it.each([
  [put.update, {}],
  [mergePatchUpdate, merging],
])('an original that 0.2.0 saved for %j gains new fields, and names one that it lacks', async (update, behavior) => {
  const { api, state } = server({ size: 2, tier: 'ours', note: 'theirs' }, behavior);
  const earlier = { size: 2, tier: 'ours' };
  const recorded = await connect(api, { ...thing, update, fields: earlier }).live();
  const { op, params, call, read, apply, live } = connect(api, {
    ...thing,
    update,
    fields: { ...earlier, note: 'ours' },
  });
  const current = op.capture?.('', await read(), params) as Previous;
  const { coverage: _, ...form } = current.form ?? {};
  const whole = op.extendOriginal?.({ secret: '{"size":1}', form }, current, params, recorded) as Previous;
  await apply();
  await op.restore?.(await live(), whole, call);
  expect(state.object).toMatchObject({ size: 1, note: 'theirs' });
  expect(await op.whyNotRestored?.(await live(), whole, call)).toBe('an earlier version may not have saved `tier`');
});
