import { optionalText, requiredText } from '../params.ts';
import type { Recipe } from '../schema.ts';

const seed = { type: 'database', name: { param: 'parent' }, timestamp: { param: 'timestamp' } };

export const turso: Recipe = {
  title: 'Turso',
  source: 'https://github.com/tursodatabase/turso-docs/blob/2558ade/api-reference/openapi.json',
  api: { base_url: 'https://api.turso.tech/v1', auth: { bearer_env: 'TURSO_API_TOKEN' } },
  ops: {
    database_branch: {
      kind: 'resource',
      summary: 'Creates a database as a copy of another. Destroy deletes its data.',
      params: {
        organization: requiredText('Organization slug.', 'shop'),
        name: requiredText('Name of the copy.', 'shop-${ctx.slug}', '^[a-z0-9-]{1,64}$'),
        parent: requiredText('Database to copy. Create only.', 'shop'),
        group: optionalText('An existing group. Create only.', 'default'),
        timestamp: optionalText('ISO 8601 time to copy from. Create only.'),
      },
      http: {
        create: {
          path: '/organizations/{organization}/databases',
          body: { name: { param: 'name' }, group: { param: 'group' }, seed },
        },
        read: { path: '/organizations/{organization}/databases/{name}' },
        item_path: 'database',
        // With the name as the id, destroy could not tell that someone had replaced the database.
        id_path: 'DbId',
        outputs: { name: 'Name', hostname: 'Hostname', db_id: 'DbId' },
      },
    },
  },
};
