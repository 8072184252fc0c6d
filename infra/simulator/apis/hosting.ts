import { sha256 } from '../../../shared/json/sha256.ts';
import { created, type Json, objectOf, ok, type SimRequest, type SimResponse } from '../kit/message.ts';
import { mergePatch, objectAt, put } from '../rest/objects.ts';
import type { Context } from '../rest/state.ts';
import { bodyOf, collection, existing, type FakeApi, matching, nextSerial, notFound, pageAfter } from './collection.ts';

const envelope = (result: unknown): Json => ({ success: true, errors: [], messages: [], result });

export const cloudflare: FakeApi = {
  host: /^api\.cloudflare\.com$/,
  parentGone: {
    status: 400,
    body: { ...envelope(null), success: false, errors: [{ code: 1001, message: 'Invalid zone identifier' }] },
  },
  routes: collection('/client/v4/zones/:zone/dns_records', {
    methods: ['GET', 'PATCH', 'DELETE'],
    build: (body, serial) => ({ ...body, id: String(serial).padStart(32, '0') }),
    show: (record) => envelope({ ...record, ...(record['proxied'] === true && { ttl: 1 }) }),
    list: (records, { query }) => ok(envelope(matching(records, query, ['type', 'name']))),
    deleted: ({ id }) => ok({ result: { id } }),
  }),
};

export const render: FakeApi = {
  host: /^api\.render\.com$/,
  routes: {
    ...collection('/v1/services', {
      methods: ['DELETE'],
      build: ({ serviceDetails, ...body }, serial) => ({
        ...body,
        id: `srv-${serial}`,
        serviceDetails: { ...objectOf(serviceDetails), url: `https://${body['name']}.onrender.com` },
      }),
      created: (service) => created({ service, deployId: 'dep-1' }),
      list(services, { query }) {
        const { data } = pageAfter(matching(services, query, ['ownerId', 'name']), query.get('cursor'));
        return ok(data.map((service) => ({ service, cursor: service['id'] })));
      },
    }),
    ...collection('/v1/services/:service/deploys', {
      methods: [],
      build: ({ commitId }, serial) => ({ id: `dep-${serial}`, commit: { id: commitId }, status: 'created' }),
      created,
    }),
    ...collection('/v1/services/:service/env-vars', { methods: ['GET', 'DELETE'] }),
    'PUT /v1/services/:service/env-vars/:key': (request, ctx) =>
      ok(put(ctx, request.path, { key: request.params['key'], value: bodyOf(request)['value'] }).body),
  },
};

function configVars(request: SimRequest, ctx: Context): SimResponse {
  const vars = existing(ctx, request.path, { LANG: 'en_US.UTF-8' });
  vars.body = mergePatch(vars.body, bodyOf(request)) as Json;
  return ok(vars.body);
}

function createHerokuApp(request: SimRequest, ctx: Context): SimResponse {
  const { name } = bodyOf(request);
  const path = request.path.replace(/\/teams\/apps$/, `/apps/${name}`);
  if (objectAt(ctx, path)) return { status: 422, body: { id: 'invalid_params', message: 'Name is already taken' } };
  const serial = String(nextSerial(ctx)).padStart(12, '0');
  const urls = { git_url: `https://git.heroku.com/${name}.git`, web_url: `https://${name}-${serial}.herokuapp.com/` };
  return created(put(ctx, path, { id: `00000000-0000-4000-8000-${serial}`, name, ...urls }).body);
}

export const heroku: FakeApi = {
  host: /^api\.heroku\.com$/,
  headers: { authorization: /^Bearer \S/, accept: /^application\/vnd\.heroku\+json; version=3$/ },
  routes: {
    ...collection('/apps', { methods: ['GET', 'DELETE'], deleted: ok }),
    'POST /teams/apps': createHerokuApp,
    'GET /apps/:app/config-vars': configVars,
    'PATCH /apps/:app/config-vars': configVars,
  },
};

/** The first read of a new app finds nothing. Reading an app of another organization is refused. */
function flyApp({ path }: SimRequest, ctx: Context): SimResponse {
  const app = objectAt(ctx, path);
  if (!app) return notFound();
  if (app.body['foreign']) return { status: 403, body: { error: 'unauthorized' } };
  const { unseen, ...body } = app.body;
  app.body = body;
  return unseen ? notFound() : ok(body);
}

export const fly: FakeApi = {
  host: /^api\.machines\.dev$/,
  headers: { authorization: /^(FlyV1 fm\w+_|Bearer (?!fm2_))\S+$/ },
  routes: {
    ...collection('/v1/apps', {
      key: 'name',
      methods: ['DELETE'],
      build: ({ name, org_slug: slug }, serial) => ({
        id: `app${serial}`,
        name,
        status: 'pending',
        organization: { slug },
        unseen: true,
      }),
      created: () => ({ status: 201 }),
      deleted: () => ({ status: 202 }),
    }),
    'GET /v1/apps/:name': flyApp,
    ...collection('/v1/apps/:app/secrets', { methods: ['GET', 'DELETE'], deleted: () => ok({ version: 1 }) }),
    'POST /v1/apps/:app/secrets/:name': ({ path, params, text }, ctx) =>
      created(put(ctx, path, { name: params['name'], digest: sha256(text).slice(0, 16) }).body),
  },
};

/** Recognizes the three variable operations by name, and expects their arguments as variables of the same names. */
function railwayGraphql(request: SimRequest, ctx: Context): SimResponse {
  const { query, variables } = bodyOf(request);
  const field = /\{\s*(variables|variableUpsert|variableDelete)\b/.exec(String(query))?.[1];
  const input = objectOf(objectOf(variables)?.['input'] ?? variables) ?? {};
  const { projectId, environmentId, serviceId = 'shared', name, value = null } = input;
  if (field === undefined || !projectId || !environmentId)
    return ok({ data: null, errors: [{ message: 'Problem processing request' }] });
  const stored = existing(ctx, `${request.path}/${projectId}/${environmentId}/${serviceId}`, { PORT: '8080' });
  if (field === 'variables') return ok({ data: { variables: stored.body } });
  // A sealed variable is listed as null, and stays sealed when it is written.
  if (field === 'variableDelete' || stored.body[String(name)] !== null)
    stored.body = mergePatch(stored.body, { [String(name)]: value }) as Json;
  return ok({ data: { [field]: true } });
}

export const railway: FakeApi = {
  host: /^backboard\.railway\.com$/,
  // Railway's schema declares no errors, so the text is not verified.
  parentGone: ok({ data: null, errors: [{ message: 'Project not found' }] }),
  routes: { 'POST /graphql/v2': railwayGraphql },
};
