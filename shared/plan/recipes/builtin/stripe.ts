import { optionalText, requiredText } from '../params.ts';
import type { Recipe } from '../schema.ts';

const list = { list_path: '/data', has_more: '/has_more', next_item: '/id', cursor_param: 'starting_after' };
const archive = { method: 'POST', body: { active: false } };

/** Creates send no idempotency key: after a destroy, Stripe would replay the response for the deleted object. */
export const stripe: Recipe = {
  title: 'Stripe',
  source: 'https://github.com/stripe/openapi',
  api: { base_url: 'https://api.stripe.com/v1', auth: { bearer_env: 'STRIPE_SECRET_KEY' }, encoding: 'form' },
  ops: {
    webhook_endpoint: {
      kind: 'resource',
      summary: 'Creates a webhook endpoint. Its signing secret is available only to the run that creates it.',
      params: {
        name: requiredText('Identifies the endpoint, so that its URL can change. Stored in its metadata.', 'shop-${ctx.slug}'),
        url: requiredText('URL of the deployment, without a trailing slash.', 'https://${ctx.slug}.example.com', '^https?://\\S*[^/]$'),
        path: { ...optionalText('Appended to `url`.', '/api/webhooks/stripe'), pattern: '^(/\\S*)?$' },
        enabled_events: { type: 'list', default: ['*'], example: ['invoice.paid'], description: 'Event types to send.' },
        description: optionalText('Shown in the dashboard.'),
        api_version: optionalText('API version of the events. Create only.'),
      },
      http: {
        find: { path: '/webhook_endpoints?limit=100', match: { '/metadata/lockkeeper_name': { param: 'name' } }, ...list },
        read: { path: '/webhook_endpoints/{id}' },
        create: { path: '/webhook_endpoints', body: { api_version: { param: 'api_version' } } },
        update: { method: 'POST' },
        fields: { url: { join: [{ param: 'url' }, { param: 'path' }] }, enabled_events: { param: 'enabled_events' }, description: { param: 'description' } },
        outputs: { secret: { path: '/secret', sensitive: true, once: true } },
      },
    },
    product: {
      kind: 'resource',
      summary: 'Creates a product. Destroy archives it, so using its ID again needs `lockkeeper adopt`.',
      params: {
        product_id: requiredText('An ID of your choice.', 'team-${ctx.slug}'),
        name: requiredText('Name that customers see.', 'Team plan'),
        description: optionalText('Text that customers see.'),
      },
      http: {
        read: { path: '/products/{product_id}' },
        create: { path: '/products', body: { id: { param: 'product_id' } } },
        update: { method: 'POST' },
        delete: archive,
        fields: { name: { param: 'name' }, description: { param: 'description' }, active: true },
      },
    },
    price: {
      kind: 'resource',
      summary: 'Creates a price. A new amount creates a new price and moves the lookup key to it. Destroy archives it.',
      params: {
        lookup: requiredText('Lookup key.', 'team-monthly-${ctx.slug}'),
        product: requiredText('ID of the product.', 'prod_team'),
        currency: requiredText('ISO currency code.', 'eur', '^[a-z]{3}$'),
        unit_amount: { type: 'integer', required: true, min: 0, example: 900, description: 'Amount in minor units, such as cents.' },
        interval: optionalText('Billing period. Omit for a one-time price.', undefined, ['day', 'week', 'month', 'year']),
        nickname: optionalText('Internal label.'),
      },
      http: {
        // Matching on metadata keeps a replaced price findable after it has lost the lookup key.
        find: {
          path: '/prices?product={product}&active=true&limit=100',
          match: {
            '/metadata/lockkeeper_name': { param: 'lookup' },
            currency: { param: 'currency' },
            unit_amount: { param: 'unit_amount' },
            '/recurring/interval': { param: 'interval' },
          },
          ...list,
        },
        create: { path: '/prices', body: { product: { param: 'product' }, transfer_lookup_key: true } },
        update: { method: 'POST', path: '/prices/{id}', body: { transfer_lookup_key: true } },
        delete: { ...archive, path: '/prices/{id}' },
        fields: { lookup_key: { param: 'lookup' }, nickname: { param: 'nickname' } },
      },
    },
    coupon: {
      kind: 'resource',
      summary: 'Creates a coupon. Only its name can change afterwards.',
      params: {
        coupon_id: requiredText('An ID of your choice.', 'trial-${ctx.slug}'),
        name: optionalText('Name that customers see.'),
        percent_off: { type: 'number', min: 0, max: 100, example: 10, description: 'Relative discount.' },
        amount_off: { type: 'integer', min: 1, description: 'Fixed discount in minor units, instead of `percent_off`.' },
        currency: optionalText('Needed with `amount_off`.'),
        duration: optionalText('Which invoices get the discount.', 'once', ['once', 'repeating', 'forever']),
        duration_in_months: { type: 'integer', min: 1, description: 'Needed with `repeating`.' },
      },
      http: {
        read: { path: '/coupons/{coupon_id}' },
        create: {
          path: '/coupons',
          body: {
            id: { param: 'coupon_id' },
            percent_off: { param: 'percent_off' },
            amount_off: { param: 'amount_off' },
            currency: { param: 'currency' },
            duration: { param: 'duration' },
            duration_in_months: { param: 'duration_in_months' },
          },
        },
        update: { method: 'POST' },
        fields: { name: { param: 'name' } },
      },
    },
  },
};
