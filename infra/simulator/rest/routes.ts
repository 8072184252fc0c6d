/**
 * A generic JSON API that follows common conventions. There is no spec to check against:
 *
 * - R1 Paths ending in `s` are collections, returned as `{items, next}` or arrays (setting `envelope`) and paged with `cursor`. Not verified.
 * - R2 POST returns 201 with a new id. A duplicate unique field returns a configurable status. Not verified.
 * - R3 PATCH merges (RFC 7396) with any media type. PUT replaces or creates. Not verified.
 * - R4 DELETE returns 204, or a configurable status if already deleted. Not verified.
 * - R5 A repeated `Idempotency-Key` returns the original object. Not verified.
 * - R6 New objects are `provisioning`, then `ready` or `failed`. Fields can be write-only or returned once. Not verified.
 * - R7 Bodies are JSON or forms. Any `Authorization` or `X-…-Key` credential is accepted. Not verified.
 */

import type { SimContext } from '../state/world.ts';
import type { Json, SimRequest, SimResponse } from '../wire/message.ts';
import { numberOf, objectOf } from '../wire/message.ts';
import type { Routes } from '../wire/router.ts';
import { formBody } from './form.ts';
import { issueToken, isTokenRequest } from './oauth.ts';
import { add, mergePatch, objectAt, objectsIn, put, shape, wasThere } from './objects.ts';

export const restError = (status: number, message: string, code = 'error'): SimResponse => ({
  status,
  body: { error: { code, message } },
});

export function refuseRest(request: SimRequest): SimResponse | undefined {
  if (isTokenRequest(request)) return undefined;
  const { headers } = request;
  const keyed = Object.entries(headers).some(([name, value]) => /^x-.*key$/.test(name) && value !== '');
  return keyed || /^[\w-]+ \S+$/.test(headers['authorization'] ?? '')
    ? undefined
    : restError(401, 'no credential', 'unauthorized');
}

export const restRoutes: Routes<SimContext> = {
  'GET /:path+': read,
  'POST /:path+': (request, context) => (isTokenRequest(request) ? issueToken(request) : create(request, context)),
  'PUT /:path+': replace,
  'PATCH /:path+': merge,
  'DELETE /:path+': remove,
};

const isList = (path: string): boolean => /s$/.test(path);
/** Segments stay encoded, so `a%2Fb` is one segment. */
const pathOf = ({ path }: SimRequest): string => path;
const bodyOf = ({ headers, text, body }: SimRequest): Json | undefined =>
  headers['content-type']?.startsWith('application/x-www-form-urlencoded') ? formBody(text) : objectOf(body);

function read(request: SimRequest, scene: SimContext): SimResponse {
  const path = pathOf(request);
  const found = objectAt(scene, path);
  if (found) return { status: 200, body: shape(scene, found) };
  if (!isList(path)) return absent(scene, path);
  const { pageSize, envelope } = scene.world.rest.settings;
  const start = numberOf(request.query, 'cursor', 0, 0, Number.MAX_SAFE_INTEGER);
  const every = objectsIn(scene, path);
  const items = every.slice(start, start + pageSize).map((each) => shape(scene, each));
  const next = start + pageSize < every.length ? String(start + pageSize) : null;
  return { status: 200, body: envelope ? { items, next } : items };
}

function create(request: SimRequest, scene: SimContext): SimResponse {
  const path = pathOf(request);
  const body = request.text === '' ? {} : bodyOf(request);
  if (body === undefined) return restError(400, 'a JSON object or a form is expected');
  const { unique, existsStatus } = scene.world.rest.settings;
  if (!isList(path)) return merge(request, scene);
  const key = request.headers['idempotency-key'];
  const before = key === undefined ? undefined : objectAt(scene, scene.world.rest.performed[key] ?? '');
  if (before) return { status: 201, body: shape(scene, before, true) };
  const taken = unique.find(
    (field) => body[field] !== undefined && objectsIn(scene, path).some((each) => each.body[field] === body[field]),
  );
  if (taken !== undefined) return restError(existsStatus, `the ${taken} is taken`, 'taken');
  const made = add(scene, path, body);
  if (key !== undefined) scene.world.rest.performed[key] = made.path;
  return { status: 201, body: shape(scene, made, true) };
}

function replace(request: SimRequest, scene: SimContext): SimResponse {
  const body = bodyOf(request);
  if (body === undefined) return restError(400, 'a JSON object or a form is expected');
  const before = objectAt(scene, pathOf(request));
  const own = before ? { id: before.body['id'], token: before.body['token'] } : {};
  return {
    status: before ? 200 : 201,
    body: shape(scene, put(scene, pathOf(request), { ...body, ...defined(own) }), true),
  };
}

function merge(request: SimRequest, scene: SimContext): SimResponse {
  const found = objectAt(scene, pathOf(request));
  const body = bodyOf(request);
  if (!found) return absent(scene, pathOf(request));
  if (body === undefined) return restError(400, 'a JSON object or a form is expected');
  scene.moment();
  found.body = mergePatch(found.body, body) as Json;
  return { status: 200, body: shape(scene, found) };
}

function remove(request: SimRequest, scene: SimContext): SimResponse {
  const found = objectAt(scene, pathOf(request));
  if (!found) return absent(scene, pathOf(request));
  found.deleted = true;
  return { status: 204 };
}

const absent = (scene: SimContext, path: string): SimResponse =>
  wasThere(scene, path)
    ? restError(scene.world.rest.settings.goneStatus, 'it is gone', 'gone')
    : restError(404, 'there is no such thing', 'not_found');

const defined = (map: Json): Json => Object.fromEntries(Object.entries(map).filter(([, value]) => value !== undefined));
