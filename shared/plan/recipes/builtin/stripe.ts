import { optionalText, requiredText, urlQuery } from '../params.ts';
import type { Recipe } from '../schema.ts';

/** Request members that have the name of their parameter. */
const passed = (...names: string[]) => Object.fromEntries(names.map((name) => [name, { param: name }]));
const everyPage = { list_path: '/data', has_more: '/has_more', next_item: '/id', cursor_param: 'starting_after' };
/** Stripe deletes no price, and no product that has one. */
const deactivate = { method: 'POST', body: { active: false } };

/** Creates send no idempotency key: after a destroy, Stripe would replay the response for the deleted object. */
export const stripe: Recipe = {
  title: 'Stripe',
  source: 'https://github.com/stripe/openapi',
  api: { base_url: 'https://api.stripe.com/v1', auth: { bearer_env: 'STRIPE_SECRET_KEY' }, encoding: 'form' },
  ops: {
    webhook_endpoint: {
      kind: 'resource',
      summary:
        'Creates a webhook endpoint, of which an account may have 16. Its signing secret is available only to the run that creates it.',
      params: {
        name: requiredText(
          'Identifies the endpoint, so that its URL can change. Stored in its metadata.',
          'shop-${ctx.slug}',
        ),
        url: requiredText(
          'URL of the deployment, without a trailing slash.',
          'https://${ctx.slug}.example.com',
          '^https?://\\S*[^/]$',
        ),
        path: { ...optionalText('Appended to `url`.', '/api/webhooks/stripe'), pattern: '^(/\\S*)?$' },
        query: urlQuery,
        enabled_events: {
          type: 'list',
          default: ['*'],
          example: ['invoice.paid'],
          description: 'Event types to send.',
        },
        description: optionalText('Shown in the dashboard.'),
        api_version: optionalText('API version of the events. Create only.'),
      },
      http: {
        find: {
          path: '/webhook_endpoints?limit=100',
          ...everyPage,
          match: { '/metadata/lockkeeper_name': { param: 'name' } },
        },
        fields: { url: { join: [{ param: 'url' }, { param: 'path' }] }, ...passed('enabled_events', 'description') },
        url_query: { param: 'query' },
        create: { path: '/webhook_endpoints', body: passed('api_version') },
        update: { method: 'POST', path: '/webhook_endpoints/{id}' },
        delete: { path: '/webhook_endpoints/{id}' },
        outputs: { secret: { path: '/secret', sensitive: true, once: true } },
      },
    },
    product: {
      kind: 'resource',
      summary: 'Creates a product. Destroy archives it, so using its ID again needs the `resource adopt` command.',
      params: {
        product_id: requiredText('An ID of your choice.', 'team-${ctx.slug}'),
        name: requiredText('Name that customers see.', 'Team plan'),
        description: optionalText('Text that customers see.'),
      },
      http: {
        fields: { active: true, ...passed('name', 'description') },
        read: { path: '/products/{product_id}' },
        create: { path: '/products', body: { id: { param: 'product_id' } } },
        update: { method: 'POST' },
        delete: deactivate,
      },
    },
    price: {
      kind: 'resource',
      summary:
        'Creates a price. A new amount creates a new price and moves the lookup key to it. Destroy archives it and moves the key back.',
      params: {
        lookup: requiredText(
          'Lookup key. The line is blocked while an active price that it does not manage has the key.',
          'team-monthly-${ctx.slug}',
        ),
        product: requiredText('ID of the product.', 'prod_team'),
        currency: requiredText('ISO currency code.', 'eur', '^[a-z]{3}$'),
        unit_amount: {
          type: 'integer',
          required: true,
          min: 0,
          example: 900,
          description: 'Amount in minor units, such as cents.',
        },
        interval: optionalText('Billing period. Omit for a one-time price.', undefined, [
          'day',
          'week',
          'month',
          'year',
        ]),
        nickname: optionalText('Internal label.'),
      },
      http: {
        // Matching on metadata keeps a replaced price findable after it has lost the lookup key.
        find: {
          path: '/prices?product={product}&active=true&limit=100',
          ...everyPage,
          match: {
            '/metadata/lockkeeper_name': { param: 'lookup' },
            '/recurring/interval': { param: 'interval' },
            ...passed('currency', 'unit_amount'),
          },
        },
        fields: passed('nickname'),
        create: {
          path: '/prices',
          body: { ...passed('product'), lookup_key: { param: 'lookup' }, transfer_lookup_key: true },
        },
        update: { method: 'POST', path: '/prices/{id}' },
        delete: { ...deactivate, path: '/prices/{id}' },
        exclusive: {
          field: 'lookup_key',
          value: { param: 'lookup' },
          holder: { path: '/prices?lookup_keys[]={lookup}&active=true' },
          heirs: { path: '/prices?active=true&limit=100', match: { '/metadata/lockkeeper_name': { param: 'lookup' } } },
          transfer: { path: '/prices/{id}', body: { transfer_lookup_key: true } },
        },
      },
    },
    coupon: {
      kind: 'resource',
      summary: 'Creates a coupon. Only its name can change afterwards.',
      params: {
        coupon_id: requiredText('An ID of your choice.', 'trial-${ctx.slug}'),
        name: optionalText('Name that customers see.'),
        percent_off: { type: 'number', min: 0, max: 100, example: 10, description: 'Relative discount.' },
        amount_off: {
          type: 'integer',
          min: 1,
          description: 'Fixed discount in minor units, instead of `percent_off`.',
        },
        currency: optionalText('Needed with `amount_off`.'),
        duration: optionalText('Which invoices get the discount.', 'once', ['once', 'repeating', 'forever']),
        duration_in_months: { type: 'integer', min: 1, description: 'Needed with `repeating`.' },
      },
      http: {
        fields: passed('name'),
        read: { path: '/coupons/{coupon_id}' },
        // Stripe's update takes none of the discount's terms.
        create: {
          path: '/coupons',
          body: {
            id: { param: 'coupon_id' },
            ...passed('amount_off', 'currency', 'duration', 'duration_in_months', 'percent_off'),
          },
        },
        update: { method: 'POST' },
      },
    },
  },
};
