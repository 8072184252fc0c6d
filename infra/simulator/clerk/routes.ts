/**
 * Clerk's Backend API for redirect URLs, checked against its OpenAPI spec:
 *
 * - C1 Base path `/v1`, bearer authentication, errors as `{errors: [{message, long_message, code}], clerk_trace_id}`. Not verified.
 * - C2 The list takes `limit` (1 to 500, default 10) and `offset`, and returns an array, newest first. Parameters and array verified; order
 * and default not.
 * - C3 `paginated=true` may return `{data, total_count}` (setting `envelope`), although the spec shows an array. Parameter verified; response
 * not.
 * - C4 A duplicate URL returns 422 `duplicate_record`. Status verified; code not.
 * - C5 A relative URL returns 422 `form_param_format_invalid`. Not verified.
 * - C6 Delete returns 200 `{object, id, deleted}`, or 404 `resource_not_found`. Verified.
 * - C7 The list applies to sign-in from native apps. Verified.
 */

import type { SimContext } from '../state/world.ts';
import type { SimRequest, SimResponse } from '../wire/message.ts';
import { numberOf, stringOf } from '../wire/message.ts';
import type { Routes } from '../wire/router.ts';
import { clerkError } from './errors.ts';
import { addRedirect } from './redirects.ts';
import type { ClerkRedirect } from './state.ts';

export const clerkRoutes: Routes<SimContext> = {
  'GET /redirect_urls': list,
  'POST /redirect_urls': create,
  'GET /redirect_urls/:id': (request, scene) =>
    onRedirect(request, scene, (redirect) => ({ status: 200, body: redirectShape(redirect) })),
  'DELETE /redirect_urls/:id': (request, scene) =>
    onRedirect(request, scene, (redirect) => {
      const { redirects } = scene.world.clerk;
      redirects.splice(redirects.indexOf(redirect), 1);
      return { status: 200, body: { object: 'redirect_url', id: redirect.id, deleted: true } };
    }),
  'GET /instance': (_request, scene) => ({
    status: 200,
    body: {
      object: 'instance',
      id: scene.world.clerk.instance.id,
      environment_type: scene.world.clerk.instance.environment,
      allowed_origins: null,
      workspace_id: null,
    },
  }),
};

function redirectShape(redirect: ClerkRedirect): unknown {
  return {
    object: 'redirect_url',
    id: redirect.id,
    url: redirect.url,
    created_at: redirect.createdAt,
    updated_at: redirect.updatedAt,
  };
}

function list(request: SimRequest, scene: SimContext): SimResponse {
  const limit = numberOf(request.query, 'limit', 10, 1, 500);
  const offset = numberOf(request.query, 'offset', 0, 0, Number.MAX_SAFE_INTEGER);
  const newestFirst = scene.world.clerk.redirects.toReversed();
  const page = newestFirst
    .slice(offset, offset + Math.min(limit, scene.world.clerk.settings.pageSize))
    .map(redirectShape);
  const wrapped = scene.world.clerk.settings.envelope && request.query.get('paginated') === 'true';
  return { status: 200, body: wrapped ? { data: page, total_count: newestFirst.length } : page };
}

function create(request: SimRequest, scene: SimContext): SimResponse {
  const url = stringOf(request.body, 'url');
  if (url === undefined || url === '') return clerkError(422, 'form_param_missing', 'url must be included.');
  if (!URL.canParse(url)) return clerkError(422, 'form_param_format_invalid', 'url must be a valid url.');
  if (scene.world.clerk.redirects.some((each) => each.url === url))
    return clerkError(422, 'duplicate_record', 'That redirect url is on the list already.');
  return { status: 200, body: redirectShape(addRedirect(scene, url)) };
}

function onRedirect(
  request: SimRequest,
  scene: SimContext,
  then: (redirect: ClerkRedirect) => SimResponse,
): SimResponse {
  const found = scene.world.clerk.redirects.find((each) => each.id === request.params['id']);
  return found === undefined ? clerkError(404, 'resource_not_found', 'Resource not found.') : then(found);
}
