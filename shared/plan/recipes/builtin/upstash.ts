import { optionalText, requiredText } from '../params.ts';
import type { Recipe } from '../schema.ts';

export const upstash: Recipe = {
  title: 'Upstash',
  source: 'https://github.com/upstash/docs/blob/ef0ce438/devops/developer-api/openapi.yml',
  api: {
    base_url: 'https://api.upstash.com/v2',
    auth: { basic: { user_env: 'UPSTASH_EMAIL', password_env: 'UPSTASH_API_KEY' } },
  },
  ops: {
    redis_database: {
      kind: 'resource',
      summary: 'Creates a Redis database. Its settings apply on create only. Destroy deletes its data.',
      params: {
        name: requiredText('Identifies the database.', 'cache-${ctx.slug}'),
        primary_region: requiredText('Region that takes writes.', 'eu-west-1'),
        platform: optionalText('Cloud provider.', 'aws', ['aws', 'gcp']),
        read_regions: { type: 'list', description: 'Regions with replicas.' },
        plan: optionalText('Pricing plan, such as `payg`.'),
        tls: { type: 'boolean', default: true, description: 'Requires TLS.' },
        eviction: { type: 'boolean', description: 'Evicts keys at the size limit.' },
      },
      http: {
        find: { path: '/redis/databases', match: { database_name: { param: 'name' } } },
        read: { path: '/redis/database/{id}' },
        create: {
          path: '/redis/database',
          locate: true,
          body: {
            primary_region: { param: 'primary_region' },
            platform: { param: 'platform' },
            read_regions: { param: 'read_regions' },
            plan: { param: 'plan' },
            tls: { param: 'tls' },
            eviction: { param: 'eviction' },
          },
        },
        id_path: '/database_id',
        outputs: {
          // The API may return a slug instead of the host name.
          endpoint: { path: '/endpoint', domain: 'upstash.io' },
          port: '/port',
          password: { path: '/password', sensitive: true },
          rest_token: { path: '/rest_token', sensitive: true },
        },
      },
    },
  },
};
