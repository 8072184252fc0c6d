import { ok, type SimRequest, type SimResponse } from '../kit/message.ts';
import type { Handler } from '../kit/router.ts';
import { objectAt, put } from '../rest/objects.ts';
import type { Context } from '../rest/state.ts';
import { bodiesIn, bodyOf, collection, existing, type FakeApi, nextSerial, notFound } from './collection.ts';

/** An update replaces `filters` whole, including the payloads. Encrypted ones become unreadable unless it says that they are encrypted. */
function posthogFlag(request: SimRequest, ctx: Context): SimResponse {
  const filters = { groups: [{ properties: [], rollout_percentage: 5 }], payloads: { true: '"blue"' } };
  const flag = existing(ctx, request.path, {
    id: Number(request.params['id']),
    key: 'wishlist',
    active: true,
    filters,
  });
  const body = bodyOf(request);
  const isCorrupted = body['filters'] && flag.body['has_encrypted_payloads'] && !('has_encrypted_payloads' in body);
  Object.assign(flag.body, body);
  return isCorrupted ? { status: 500 } : ok(flag.body);
}

export const posthog: FakeApi = {
  host: /./,
  routes: {
    'GET /api/projects/:project/feature_flags/:id/': posthogFlag,
    'PATCH /api/projects/:project/feature_flags/:id/': posthogFlag,
  },
};

/** An update that leaves no active strategy turns the flag off in that environment. */
const turningFlagOff =
  (handler: Handler<Context>): Handler<Context> =>
  (request, ctx) => {
    const response = handler(request, ctx);
    const environment = request.path.replace(/\/strategies\/[^/]+$/, '');
    const strategies = request.method === 'PUT' ? bodiesIn(ctx, `${environment}/strategies`) : [];
    if (strategies.length > 0 && strategies.every(({ disabled }) => disabled === true))
      put(ctx, environment, { enabled: false });
    return response;
  };

/** Hosted instances have their name before `/api`. */
function unleashRoutes(prefix: string): FakeApi['routes'] {
  const environment = `${prefix}/api/admin/projects/:project/features/:feature/environments/:name`;
  const strategies = collection(`${environment}/strategies`, {
    methods: ['GET', 'PUT', 'DELETE'],
    build: (body, serial) => ({ ...body, id: `strategy-${serial}`, variants: body['variants'] ?? [] }),
    // An update clears `constraints`, `variants` and `parameters` if it omits them. Other omitted fields stay.
    merge: (strategy, body) => ({ ...strategy, constraints: [], variants: [], parameters: {}, ...body }),
    list: ok,
    deleted: () => ({ status: 200 }),
  });
  return {
    [`GET ${environment}`]: ({ path, params }, ctx) =>
      ok({
        name: params['name'],
        enabled: objectAt(ctx, path)?.body['enabled'] ?? true,
        strategies: bodiesIn(ctx, `${path}/strategies`),
      }),
    ...Object.fromEntries(Object.entries(strategies).map(([pattern, handler]) => [pattern, turningFlagOff(handler)])),
  };
}

export const unleash: FakeApi = {
  host: /./,
  headers: { authorization: /./ },
  routes: { ...unleashRoutes(''), ...unleashRoutes('/:instance') },
};

/** Every rule request returns the whole gate. */
function statsigGate(request: SimRequest, ctx: Context): SimResponse {
  const { method, path, params } = request;
  const gatePath = path.split('/').slice(0, 6).join('/');
  const id = params['rule'] ?? `rule${nextSerial(ctx)}`;
  if (method === 'POST') put(ctx, `${gatePath}/rules/${id}`, { id, environments: null, ...bodyOf(request) });
  else if (method !== 'GET') {
    const rule = objectAt(ctx, path);
    if (!rule) return notFound();
    Object.assign(rule.body, bodyOf(request));
    rule.deleted = method === 'DELETE';
  }
  const data = { id: params['gate'], isEnabled: true, rules: bodiesIn(ctx, `${gatePath}/rules`) };
  return ok({ message: 'Done.', data });
}

export const statsig: FakeApi = {
  host: /^statsigapi\.net$/,
  headers: { 'statsig-api-key': /./ },
  routes: {
    'GET /console/v1/gates/:gate': statsigGate,
    'POST /console/v1/gates/:gate/rule': statsigGate,
    'PATCH /console/v1/gates/:gate/rules/:rule': statsigGate,
    'DELETE /console/v1/gates/:gate/rules/:rule': statsigGate,
  },
};
