import { requiredText } from '../params.ts';
import type { Recipe, RecipeOp } from '../schema.ts';

const databases = '/clusters/{cluster_id}/databases';
const users = '/clusters/{cluster_id}/sql-users';
const named = {
  cluster_id: requiredText('ID of the cluster.', 'cluster-id'),
  name: requiredText('Name in the cluster.', 'shop-${ctx.slug}'),
};
const byName = (path: string, list: string): RecipeOp['http'] => ({
  find: {
    path,
    list_path: list,
    match: { name: { param: 'name' } },
    next: '/pagination/next_page',
    cursor_param: 'pagination.page',
  },
  delete: { path: `${path}/{id}` },
  id_path: '/name',
});

export const cockroachdb: Recipe = {
  title: 'CockroachDB Cloud',
  source: 'https://github.com/cockroachdb/cockroach-cloud-sdk-go/blob/4e99d0c/internal/spec/openapi.json',
  api: {
    base_url: 'https://cockroachlabs.cloud/api/v1',
    auth: { bearer_env: 'COCKROACH_API_KEY' },
    headers: { 'Cc-Version': '2024-09-16' },
  },
  ops: {
    database: {
      kind: 'resource',
      summary: 'Creates a database in an existing cluster. Destroy deletes its data.',
      params: named,
      http: { ...byName(databases, '/databases'), create: { path: databases } },
    },
    sql_user: {
      kind: 'resource',
      summary: 'Creates a SQL user in an existing cluster.',
      params: {
        ...named,
        password: { type: 'secret', required: true, description: 'Changes made in the cluster are not detected.' },
      },
      http: {
        ...byName(users, '/users'),
        create: { path: users, body: { password: { param: 'password' } } },
        update: {
          method: 'PUT',
          path: `${users}/{id}/password`,
          send_fields: false,
          body: { password: { param: 'password' } },
        },
      },
    },
  },
};
