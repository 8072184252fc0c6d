import type { Json } from '../wire/message.ts';
import { type Collection, collection, type FakeApi, ok, omit, pageAfter } from './collection.ts';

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
    const matching = all.filter((stored) => ['active', 'product'].every((name) => !query.has(name) || query.get(name) === String(stored[name])));
    const { data, next } = pageAfter(matching, query.get('starting_after'));
    return ok({ object: 'list', data: data.map((stored) => omit(stored, 'secret')), has_more: next !== null });
  },
});

export const stripe: FakeApi = {
  host: /^api\.stripe\.com$/,
  routes: {
    ...collection(
      '/v1/webhook_endpoints',
      objects('webhook_endpoint', (serial) => ({ status: 'enabled', secret: `whsec_simulated_${serial}` })),
    ),
    ...collection(
      '/v1/products',
      objects('product', () => ({ active: true })),
    ),
    ...collection('/v1/prices', { ...objects('price', () => ({ active: true, recurring: null })), methods: ['GET', 'POST'] }),
    ...collection(
      '/v1/coupons',
      objects('coupon', () => ({ valid: true })),
    ),
  },
};
