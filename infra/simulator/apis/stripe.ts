import { type Json, ok } from '../kit/message.ts';
import type { Handler } from '../kit/router.ts';
import { objectsIn } from '../rest/objects.ts';
import { restError } from '../rest/routes.ts';
import type { Context } from '../rest/state.ts';
import { bodyOf, type Collection, collection, type FakeApi, matching, omit, pageAfter } from './collection.ts';

const typedFields = ['active', 'unit_amount', 'amount_off', 'percent_off', 'duration_in_months'];

/** Forms carry only text, and responses have numbers and booleans. */
const typed = (body: Json): Json =>
  Object.fromEntries(
    Object.entries(omit(body, 'transfer_lookup_key')).map(([name, value]) => [
      name,
      typedFields.includes(name) ? value === 'true' || (value !== 'false' && Number(value)) : value,
    ]),
  );

const objects = (object: string, defaults: (serial: number) => Json): Collection => ({
  methods: ['GET', 'POST', 'DELETE'],
  build: (body, serial) => ({ id: `${object}_${serial}`, object, ...defaults(serial), ...typed(body) }),
  merge: (stored, body) => ({ ...stored, ...typed(body) }),
  created: ok,
  show: (stored) => omit(stored, 'secret'),
  deleted: ({ id }) => ok({ id, object, deleted: true }),
  list(all, { query }) {
    const keys = query.getAll('lookup_keys[]');
    const newestFirst = matching(all, query, ['active', 'product'])
      .filter((stored) => keys.length === 0 || keys.includes(String(stored['lookup_key'])))
      .reverse();
    const { data, next } = pageAfter(newestFirst, query.get('starting_after'));
    return ok({ object: 'list', data: data.map((stored) => omit(stored, 'secret')), has_more: next !== null });
  },
});

/** One price has a lookup key at a time. `transfer_lookup_key` takes it from that price; without it the write is refused. */
const withUniqueKey =
  (handler: Handler<Context>): Handler<Context> =>
  (request, ctx) => {
    const { lookup_key: key, transfer_lookup_key: transfers } = bodyOf(request);
    const holder = objectsIn(ctx, '/api.stripe.com/v1/prices').find(
      ({ path, body }) => key && body['lookup_key'] === key && path !== request.path,
    );
    if (holder && transfers !== 'true')
      return restError(400, `A price (${holder.body['id']}) already uses that lookup key.`);
    if (holder) holder.body['lookup_key'] = null;
    return handler(request, ctx);
  };

const prices = collection('/v1/prices', {
  ...objects('price', () => ({ active: true, recurring: null })),
  methods: ['GET', 'POST'],
});

const endpoints = objects('webhook_endpoint', (serial) => ({ status: 'enabled', secret: `whsec_simulated_${serial}` }));
const products = objects('product', () => ({ active: true }));
const coupons = objects('coupon', () => ({ valid: true }));

export const stripe: FakeApi = {
  host: /^api\.stripe\.com$/,
  routes: {
    ...collection('/v1/webhook_endpoints', endpoints),
    ...collection('/v1/products', products),
    ...Object.fromEntries(Object.entries(prices).map(([pattern, handler]) => [pattern, withUniqueKey(handler)])),
    ...collection('/v1/coupons', coupons),
  },
};
