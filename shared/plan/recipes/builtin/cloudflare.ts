import { optionalText, requiredText } from '../params.ts';
import type { Recipe } from '../schema.ts';

const records = '/zones/{zone_id}/dns_records';
const record = { type: 'CNAME', name: { param: 'name' } };
const hostName = '^[a-z0-9*_-]+(\\.[a-z0-9_-]+)+$';

export const cloudflare: Recipe = {
  title: 'Cloudflare DNS',
  source: 'https://github.com/cloudflare/api-schemas/blob/6cca83d2/openapi.yaml',
  api: { base_url: 'https://api.cloudflare.com/client/v4', auth: { bearer_env: 'CLOUDFLARE_API_TOKEN' } },
  ops: {
    dns_cname: {
      kind: 'resource',
      summary: 'Creates a CNAME record.',
      params: {
        zone_id: requiredText('ID of the zone.', '0123456789abcdef0123456789abcdef'),
        name: requiredText('Full lowercase name, including the zone.', '${ctx.slug}.example.com', hostName),
        target: requiredText('Lowercase host name to point to.', 'origin.example.net', hostName),
        proxied: { type: 'boolean', default: false, description: 'Routes traffic through Cloudflare.' },
        ttl: {
          type: 'integer',
          default: 1,
          min: 1,
          max: 86_400,
          description: 'Seconds. Use 1 (automatic) for a proxied record.',
        },
        comment: optionalText('Shown in the dashboard.'),
      },
      http: {
        find: { path: `${records}?type=CNAME&name={name}`, list_path: '/result', match: record },
        read: { path: `${records}/{id}` },
        create: { path: records },
        update: { body: record },
        item_path: '/result',
        fields: {
          content: { param: 'target' },
          proxied: { param: 'proxied' },
          ttl: { param: 'ttl' },
          comment: { param: 'comment' },
        },
        outputs: { hostname: '/name' },
      },
    },
  },
};
