import { optionalText, previewUrl, requiredText, urlQuery } from '../params.ts';
import type { Recipe } from '../schema.ts';

const list = { list_path: '/data', has_more: '/has_more', next_item: '/id', cursor_param: 'after' };

export const resend: Recipe = {
  title: 'Resend',
  source: 'https://github.com/resend/resend-openapi/blob/fd6f395/resend.json',
  api: { base_url: 'https://api.resend.com', auth: { bearer_env: 'RESEND_API_KEY' } },
  ops: {
    api_key: {
      kind: 'resource',
      summary: 'Creates an API key. Its token is available only to the run that creates it.',
      params: {
        name: requiredText('Identifies the key.', 'shop-${ctx.slug}'),
        permission: optionalText('Access level. Create only.', 'sending_access', ['sending_access', 'full_access']),
        domain_id: optionalText('Limits sending to one domain. Create only.'),
      },
      http: {
        find: { path: '/api-keys?limit=100', match: { name: { param: 'name' } }, ...list },
        create: { path: '/api-keys', body: { permission: { param: 'permission' }, domain_id: { param: 'domain_id' } } },
        delete: { path: '/api-keys/{id}' },
        outputs: { token: { path: '/token', sensitive: true, once: true } },
      },
    },
    webhook: {
      kind: 'resource',
      summary: 'Creates a webhook.',
      params: {
        endpoint: previewUrl('Receiving URL. Identifies the webhook.', '/hooks/resend'),
        query: urlQuery,
        events: { type: 'list', required: true, example: ['email.bounced'], description: 'Event types to send.' },
      },
      http: {
        find: { path: '/webhooks?limit=100', match: { endpoint: { param: 'endpoint' } }, ...list },
        read: { path: '/webhooks/{id}' },
        create: { path: '/webhooks' },
        update: { method: 'PATCH' },
        url_query: { param: 'query' },
        url_field: 'endpoint',
        fields: { events: { param: 'events' } },
        outputs: { signing_secret: { path: '/signing_secret', sensitive: true } },
      },
    },
  },
};
