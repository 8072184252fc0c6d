import { type Json, ok } from '../kit/message.ts';
import { bodiesIn, type Collection, collection, type FakeApi, omit, pageAfter } from './collection.ts';

export const turso: FakeApi = {
  host: /^api\.turso\.tech$/,
  routes: collection('/v1/organizations/:organization/databases', {
    key: 'Name',
    methods: ['GET', 'DELETE'],
    build: ({ name, group }, serial) => ({
      Name: name,
      DbId: `db-${serial}`,
      Hostname: `${name}.turso.example`,
      group,
    }),
    show: (database) => ({ database }),
    created: (database) => ok({ database: omit(database, 'group') }),
    deleted: ({ Name }) => ok({ database: Name }),
  }),
};

const withoutCredentials = (database: Json): Json => omit(database, 'password', 'rest_token');

export const upstash: FakeApi = {
  host: /^api\.upstash\.com$/,
  headers: { authorization: /^Basic \S/ },
  routes: {
    ...collection('/v2/redis/database', {
      key: 'database_id',
      methods: ['GET', 'DELETE'],
      build: (body, serial) => ({
        ...omit(body, 'platform', 'plan'),
        database_id: `redis-${serial}`,
        state: 'active',
        endpoint: `redis-${serial}`,
        port: 6379,
        password: `simulated-redis-password-${serial}`,
        rest_token: `simulated-rest-token-${serial}`,
      }),
      created: (database) => ok(withoutCredentials(database)),
      deleted: () => ok('OK'),
    }),
    'GET /v2/redis/databases': ({ path }, ctx) => ok(bodiesIn(ctx, path.slice(0, -1)).map(withoutCredentials)),
  },
};

const clusterObjects = (field: string): Collection => ({
  key: 'name',
  methods: ['DELETE'],
  build: ({ name }) => ({ name }),
  deleted: ok,
  list(objects, { query }) {
    const { data, next } = pageAfter(objects, query.get('pagination.page'), 'name');
    return ok({ [field]: data, pagination: next === null ? {} : { next_page: next } });
  },
});

export const cockroachdb: FakeApi = {
  host: /^cockroachlabs\.cloud$/,
  routes: {
    ...collection('/api/v1/clusters/:cluster/databases', clusterObjects('databases')),
    ...collection('/api/v1/clusters/:cluster/sql-users', clusterObjects('users')),
    'PUT /api/v1/clusters/:cluster/sql-users/:name/password': ({ params }) => ok({ name: params['name'] }),
  },
};
